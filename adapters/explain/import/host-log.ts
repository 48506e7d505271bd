import type { Micros } from "../../../core/kernel/index.js";
import type { Line, TemplateTable } from "./changes/index.js";
import type { Complaints, LineRole } from "./complaints.js";
import { type Collected, type Guess, type Logged, readLogger } from "./containers/index.js";
import type { Entry } from "./entry.js";
import { FailedUnits } from "./failed-units.js";
import type { Context, Program } from "./program.js";
import { TROUBLE } from "./programs/said.js";
import type { Kept } from "./series.js";

/** A message with its time. It becomes an `Entry` only if a table wants it. */
export interface Timed {
  readonly message: Collected;
  readonly logged: Logged | null;
  readonly at: Micros;
  readonly guess: Guess;
  /** Counts the messages of a file, oldest first. */
  readonly order: number;
}

/** Enough to reach the first line of a short stack trace. */
const LAST_WORDS = 12;
const PROCESSES_MAX = 64;
const PROGRAMS_MAX = 10_000;
const MEMORY_MAX = 5_000;

/** A crash is followed by its stack, which must not push it out of the last words. */
const STACK =
  /^(?:goroutine \d+ |created by |\s|[\w./*()[\]-]{1,200}\.[\w*().[\]]{1,200}\(.{0,400}\)$|\/\S{1,400}\.(?:go|s):\d|$)/;

/** Whether a message has a time of its own, and not that of the one before. */
export const hasTime = ({ logged, message }: Timed): boolean =>
  Boolean(message.stamp ?? logged?.stamp);

/** Whether a message is a line of a stack trace. */
export const isStack = ({ logged, message }: Timed): boolean =>
  logged === null && STACK.test(message.text);

/** What one file has of one host. */
export class HostLog {
  lines = 0;
  understood = 0;
  /** The programs whose tables know some of its lines. */
  readonly programs = new Set<string>();
  readonly failed = new FailedUnits();
  first: Timed;
  last: Timed;
  previous: Timed | null = null;
  readonly #contexts = new Map<Program, Context>();
  /** The last words by process. */
  #processes = new Map<string, Timed[]>();

  #latestEntry: { readonly timed: Timed; readonly entry: Entry } | null = null;
  readonly #complaints: Complaints;
  /** By program, the place of its last line that reports no trouble. */
  readonly #calm = new Map<string, number>();

  constructor(
    readonly file: string,
    readonly host: string,
    readonly hostFrom: Entry["hostFrom"],
    first: Timed,
    complaints: Complaints,
    readonly templates: TemplateTable,
  ) {
    this.#complaints = complaints;
    this.first = first;
    this.last = first;
  }

  /** Counts a message, after the tables have seen it. */
  add(timed: Timed, standing: LineRole): void {
    const { message } = timed;
    this.lines += message.lines;
    // The message that opened this log may be later than the time that was asked for.
    if (this.previous === null) [this.first, this.last] = [timed, timed];
    this.previous = timed;
    if (timed.guess === this.first.guess && timed.at < this.first.at) this.first = timed;
    if (timed.guess !== this.last.guess || timed.at >= this.last.at) this.last = timed;
    const line: Line = {
      program: message.program,
      pid: message.pid,
      text: timed.logged?.message ?? message.text,
      original: message.text,
      level: timed.logged?.level || message.level,
      at: timed.at,
      guess: timed.guess,
      hasTime: hasTime(timed) || timed.logged !== null,
      isStack: isStack(timed),
      known: standing === "" ? "no" : standing === "routine" ? standing : "yes",
      entry: () => this.entryOf(timed),
    };
    this.templates.add(line);
    if (line.isStack) {
      this.#complaints.addFrame(message.text, timed.order);
      return;
    }
    if (reportsTrouble(timed, standing))
      this.#complaints.add(this.entryOf(timed), timed.guess, timed.order, standing);
    else if (this.#calm.size < PROGRAMS_MAX) this.#calm.set(message.program, timed.order);
    const key = message.pid || message.program;
    const words = this.#processes.get(key);
    if (words === undefined) {
      if (this.#processes.size >= 2 * PROCESSES_MAX) this.#forget();
      this.#processes.set(key, [timed]);
    } else if (words.push(timed) >= 2 * LAST_WORDS) words.splice(0, LAST_WORDS);
  }

  complaints(): Kept[] {
    return this.#complaints.facts(this.#calm);
  }

  /** A table and the complaints mostly ask for the same line, whose fields are then parsed once. */
  entryOf(timed: Timed): Entry {
    if (this.#latestEntry?.timed !== timed)
      this.#latestEntry = { timed, entry: this.#entry(timed) };
    return this.#latestEntry.entry;
  }

  #entry({ message, logged: known, at }: Timed): Entry {
    const logged = known ?? readLogger(message.text);
    const own = logged?.fields?.();
    return {
      file: this.file,
      line: message.line,
      at,
      host: this.host,
      hostFrom: this.hostFrom,
      program: message.program,
      pid: message.pid,
      unit: message.unit,
      boot: message.boot,
      level: logged?.level || message.level,
      message: logged?.message ?? message.text,
      original: message.text,
      fields: message.fields === null ? (own ?? {}) : { ...message.fields, ...own },
    };
  }

  contextOf(program: Program): Context {
    let context = this.#contexts.get(program);
    if (context === undefined) {
      context = {
        memory: new Map(),
        previous: () => this.previous && this.entryOf(this.previous),
        lastWords: (of) => this.#lastWords(of ?? {}),
      };
      this.#contexts.set(program, context);
    }
    if (context.memory.size > MEMORY_MAX) {
      for (const key of [...context.memory.keys()].slice(0, MEMORY_MAX / 2))
        context.memory.delete(key);
    }
    return context;
  }

  #lastWords({ pid, unit, program }: NonNullable<Parameters<Context["lastWords"]>[0]>): Entry[] {
    const isAny = !pid && !unit && !program;
    const words =
      (pid ? this.#processes.get(pid) : undefined) ??
      (unit ? this.#latest((last) => last.unit === unit) : undefined) ??
      (program ? this.#latest((last) => last.program === program) : undefined) ??
      (isAny ? this.#latest((last) => !/^(?:systemd|kernel)$/.test(last.program)) : undefined);
    return (words ?? []).slice(-LAST_WORDS).map((timed) => this.entryOf(timed));
  }

  #latest(fits: (last: Collected) => boolean): Timed[] | undefined {
    let latest: Timed[] | undefined;
    for (const words of this.#processes.values()) {
      const last = words.at(-1);
      if (
        last !== undefined &&
        fits(last.message) &&
        (latest === undefined || orderOf(words) > orderOf(latest))
      )
        latest = words;
    }
    return latest;
  }

  /**
   * Replaces the map, because V8 links each table of a map to its successor. One old table would keep all later ones until a full
   * collection, and with them every block of the file.
   */
  #forget(): void {
    const orders = Uint32Array.from([...this.#processes.values()].map(orderOf)).sort();
    const kept = orders[PROCESSES_MAX] as number;
    this.#processes = new Map([...this.#processes].filter(([, words]) => orderOf(words) >= kept));
  }
}

/** Below warning, or without a level, only the words tell. The table of a program knows better than they do. */
export function reportsTrouble({ message, logged }: Timed, standing: LineRole): boolean {
  const level = logged?.level || message.level;
  if (level === "warning" || level === "error" || level === "fatal") return true;
  // The facts of systemd say all that its lines do.
  const isTold = standing === "routine" || (standing === "facts" && message.program === "systemd");
  return level !== "debug" && !isTold && TROUBLE.test(message.text.slice(0, 1_000));
}

/** The place of the last words of a process among the messages of its file. */
const orderOf = (words: readonly Timed[]): number => words.at(-1)?.order ?? 0;
