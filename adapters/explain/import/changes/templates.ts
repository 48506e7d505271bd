import type { Entry } from "../entry.js";
import { quoted, TROUBLE, withError } from "../programs/said.js";
import { copied } from "../series.js";
import { Mentions, type WholeLine } from "./mentions.js";
import { type Life, type Run, Runs } from "./runs.js";
import { shapeOf, wordsOf } from "./shape.js";
import { entersBadState } from "./states.js";

/** A message as the table needs it. */
export interface Line extends WholeLine {
  readonly program: string;
  readonly pid: string;
  readonly text: string;
  /** False for a further line of the message before. */
  readonly hasTime: boolean;
  readonly isStack: boolean;
  /** Whether the table of a program knows it, and whether as harmless. */
  readonly known: "routine" | "yes" | "no";
  entry(): Entry;
}

/** The lines of one template, of one program on one host. */
export interface Series {
  readonly words: readonly string[];
  /** 1 unless they report trouble. */
  readonly weight: number;
  /** False if they take their time from the line before. */
  readonly hasTime: boolean;
  readonly runs: Runs;
  readonly mentions: Mentions;
  /** By their place in the line, the numbers that may be a status. Null for a place with too many values. */
  readonly codes: Map<number, Map<number, Runs> | null>;
}

/** All lines of a program on a host. */
export interface Writer {
  readonly all: Runs;
  readonly series: Map<number, Series>;
  /** Whether rules of its own judge it. */
  isKnown: boolean;
  /** Its last line, once the file has ended. */
  last?: Entry;
}

/** What one file has of one host, by program. */
export interface Writers {
  readonly all: Runs;
  readonly programs: ReadonlyMap<string, Writer>;
  /** Whether a program with rules has surely written there. Lines without a tag may match a row by chance. */
  readonly hasRules: boolean;
}

/** Of a host in a file, and of a whole import. Beyond the second, each host gets only a few. */
const TEMPLATES_MAX = { each: 3_000, all: 20_000, few: 20 };
const PROCESSES_MAX = 5_000;
const VALUES_MAX = 10;
const PLACES_MAX = 12;
const FURTHER_MAX = 8;

/** Rules of their own judge these, even if a log has none of their lines. */
export const OF_THE_SYSTEM = /^(?:kernel|systemd.*|audit.*)$/;

const WEIGHTS: Readonly<Record<string, number>> = { warning: 3, error: 4, fatal: 10 };

export const WEIGHT_OF_5XX = 4;

/** Words that are too vague for a complaint, but make a new line more telling. */
const HARM = /\b(?:err|timeout|lost|down|abort\w*|exceeded|dropping|hang)\b/i;

/** Words of a process that has died. */
export const CRASH =
  /\b(?:(?:terminated|killed|died|exited)\b.{0,24}\bsig(?:nal[ :=]*(?:4|6|7|9|11)\b|segv|abrt|bus|kill)|segmentation fault|segfault|core dumped)/i;

const BANNER = /^\W*Starting\b/;

const REQUEST = /\b(?:GET|HEAD|POST|PUT|PATCH|DELETE)\b/;

/** The status in a line about a request of HTTP; "" for other lines. */
const statusIn = (message: string): string =>
  (REQUEST.test(message) && / ([1-5]\d\d) /.exec(message)?.[1]) || "";

/** Equal for messages that differ only in their arguments. A status is no argument. */
export const templateOf = (message: string): string =>
  `${shapeOf(message, [])} ${statusIn(message)}`;

/** 1 unless a line reports trouble. */
export function weightOf({ level, message }: Entry): number {
  if (CRASH.test(message)) return 6;
  if (statusIn(message).startsWith("50")) return WEIGHT_OF_5XX;
  if (level === "debug") return 1;
  const hasWords = TROUBLE.test(message) || HARM.test(message) || entersBadState(message);
  return WEIGHTS[level] ?? (hasWords ? 2 : 1);
}

/** A copy that keeps no block of the file alive. */
function quoteOf(entry: Entry): Entry {
  return {
    ...entry,
    program: copied(entry.program),
    unit: copied(entry.unit),
    boot: copied(entry.boot),
    message: copied(quoted(withError(entry))),
    original: copied(quoted(entry.original)),
    fields: {},
  };
}

/** Counts the lines of one host in one file by their templates. */
export class TemplateTable {
  readonly all = new Runs();
  readonly programs = new Map<string, Writer>();
  readonly #lastLines = new Map<Writer, Line>();
  #processes = new Map<string, Life>();
  #templates = 0;
  /** The system has written here. It knows better than any peer when a process ran. */
  #isSupervised = false;
  /** The last line, if it reports trouble: the run that it began, and how many further lines it may have. */
  #open: { readonly run: Run | null; left: number } | null = null;

  /** @param shared - counts for the whole import */
  constructor(readonly shared: { templates: number; mentions: number; isFull: boolean }) {}

  add(line: Line): void {
    if (this.#continues(line) || line.isStack) return;
    const { at, guess, text } = line;
    let copy: Entry | undefined;
    const quote = (): Entry => (copy ??= quoteOf(line.entry()));
    const process = this.#processOf(line);
    this.all.add(at, guess, process, quote);
    const writer = this.#writerOf(line.program);
    if (writer === null) return;
    writer.all.add(at, guess, process, quote);
    this.#lastLines.set(writer, line);
    writer.isKnown ||= line.known !== "no";
    const codes: number[] = [];
    const shape = shapeOf(text, codes);
    let series = writer.series.get(shape);
    if (series === undefined) {
      if (!this.#hasRoom()) return;
      const weight = line.known === "routine" ? 1 : weightOf(quote());
      series = {
        words: wordsOf(copied(text.slice(0, 300))),
        weight,
        hasTime: line.hasTime,
        runs: new Runs(),
        mentions: new Mentions(this.shared),
        codes: new Map(),
      };
      writer.series.set(shape, series);
    }
    const run = series.runs.add(at, guess, process, quote);
    if (!this.#isSupervised) series.mentions.add(line, run !== null, process, quote);
    this.#open = series.weight > 1 && line.hasTime ? { run, left: FURTHER_MAX } : null;
    for (let i = 0; i < codes.length; i += 2)
      runsOfCode(series, codes[i] as number, codes[i + 1] as number)?.add(
        at,
        guess,
        process,
        quote,
      );
  }

  /** After the last line. What it returns keeps nothing of the file alive. */
  end(hasRules: boolean): Writers {
    for (const [writer, line] of this.#lastLines) writer.last = quoteOf(line.entry());
    return { all: this.all, programs: this.programs, hasRules };
  }

  /** The reason of an error is often on a further line, which has no time. */
  #continues({ hasTime, isStack, text }: Line): boolean {
    const open = this.#open;
    if (hasTime || open === null || open.left === 0) return false;
    // The banner of the next process may follow the last error of a killed one.
    if (BANNER.test(text)) return false;
    if (isStack) return true;
    open.left--;
    const { run } = open;
    if (run !== null) {
      const message = copied(quoted(`${run.entry.message} ${text}`));
      run.entry = { ...run.entry, message };
    }
    return true;
  }

  #processOf({ pid, program, at }: Line): Life {
    const key = pid || program;
    let life = this.#processes.get(key);
    if (life === undefined) {
      if (this.#processes.size >= PROCESSES_MAX) this.#processes = new Map();
      life = { first: at, last: at };
      this.#processes.set(copied(key), life);
    }
    life.last = at;
    return life;
  }

  #writerOf(program: string): Writer | null {
    let writer = this.programs.get(program);
    if (writer === undefined) {
      if (!this.#hasRoom()) return null;
      writer = { all: new Runs(), series: new Map(), isKnown: false };
      this.programs.set(copied(program), writer);
      this.#isSupervised ||= OF_THE_SYSTEM.test(program);
    }
    return writer;
  }

  #hasRoom(): boolean {
    const { each, all, few } = TEMPLATES_MAX;
    const hasRoom = this.#templates < (this.shared.templates < all ? each : few);
    this.shared.isFull ||= !hasRoom;
    this.#templates += Number(hasRoom);
    this.shared.templates += Number(hasRoom);
    return hasRoom;
  }
}

function runsOfCode({ codes }: Series, place: number, value: number): Runs | undefined {
  if (!codes.has(place) && codes.size < PLACES_MAX) codes.set(place, new Map());
  const values = codes.get(place);
  if (values == null) return undefined;
  if (!values.has(value) && values.set(value, new Runs()).size > VALUES_MAX) codes.set(place, null);
  return values.get(value);
}
