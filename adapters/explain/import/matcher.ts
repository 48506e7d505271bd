import { codeUnitsOf, UNITS_MAX } from "./code-units.js";
import { LITERAL_MIN, literalsOf } from "./literals.js";
import type { Message, Program } from "./program.js";

/** The row that matches a message. */
export interface Match {
  readonly program: Program;
  readonly row: Message;
  readonly groups: Readonly<Record<string, string>>;
}

/** Patterns see only this much of a message, which limits the time that one of them can take. */
const MATCHED_MAX = UNITS_MAX;

const NO_GROUPS = {};

/** The number of places in the filter of literals, as a power of two. */
const FILTER_BITS = 14;

const SMALL_TABLE = 16;
const REPEATED_MAX = 64;

/**
 * Finds the first row that matches a message, in the tables of several programs. Trying hundreds of rows on each line would take most of
 * the time. So each row is indexed by four characters that it needs, and one pass over a message finds the few rows that can match.
 */
export class Matcher {
  readonly #rows: readonly Match[];
  /** The rows by four characters that they need. */
  readonly #indexed = new Map<number, number[]>();
  /** By the hash of four characters, 1 if `#indexed` may have them. */
  readonly #filter = new Uint8Array(2 ** FILTER_BITS);
  /** The rows without a literal. */
  readonly #always: number[] = [];
  /** Finds any literal of a small table, faster than the index does. */
  readonly #any: RegExp | null;
  /** The rows of the last short messages. Structured loggers repeat the same few. */
  readonly #recent: (readonly [message: string, match: Match | null] | undefined)[] = Array.from({
    length: 256,
  });

  constructor(readonly programs: readonly Program[]) {
    this.#rows = programs.flatMap((program) =>
      program.messages.map((row) => ({ program, row, groups: NO_GROUPS })),
    );
    for (const [number, { row }] of this.#rows.entries()) {
      const literals = literalsOf(row.match);
      if (literals === null) this.#always.push(number);
      for (const literal of literals ?? []) {
        const gram = rarestPart(literal).reduce((all, each) => shifted(all, each.charCodeAt(0)), 0);
        this.#filter[placeOf(gram)] = 1;
        this.#indexed.getOrInsert(gram, []).push(number);
      }
    }
    const all = this.#rows.flatMap(({ row }) => literalsOf(row.match) ?? []);
    const isSmall = this.#always.length === 0 && all.length <= SMALL_TABLE;
    this.#any = isSmall ? new RegExp(all.map(RegExp.escape).join("|"), "i") : null;
  }

  match(message: string): Match | null {
    const { length } = message;
    if (length === 0 || length > REPEATED_MAX)
      return this.#search(length > MATCHED_MAX ? message.slice(0, MATCHED_MAX) : message);
    const place = (length * 7 + message.charCodeAt(0)) & 255;
    const recent = this.#recent[place];
    if (recent?.[0] === message) return recent[1];
    const match = this.#search(message);
    this.#recent[place] = [message, match];
    return match;
  }

  #search(text: string): Match | null {
    if (this.#any?.test(text) === false) return null;
    const filter = this.#filter;
    const numbers = this.#always.slice();
    const units = codeUnitsOf(text);
    for (let i = 0, gram = 0, { length } = text; i < length; i++) {
      gram = shifted(gram, units[i] as number);
      if (filter[placeOf(gram)] === 1) this.#addRows(gram, numbers);
    }
    let first: Match | null = null;
    let firstNumber = this.#rows.length;
    for (const number of numbers) {
      const candidate = number < firstNumber ? this.#rows[number] : undefined;
      const match = candidate === undefined ? null : attempt(candidate, text);
      if (match === null) continue;
      first = match;
      firstNumber = number;
    }
    return first;
  }

  #addRows(gram: number, numbers: number[]): void {
    const rows = this.#indexed.get(gram);
    if (rows === undefined) return;
    for (const number of rows) if (!numbers.includes(number)) numbers.push(number);
  }
}

/** Appends a character to the last four. Capitals count as small letters. */
const shifted = (gram: number, code: number): number => (gram << 8) | ((code | 32) & 255);

const placeOf = (gram: number): number => Math.imul(gram, 0x9e3779b1) >>> (32 - FILTER_BITS);

/** The characters of messages, the most frequent first. */
const FREQUENT = " etraoisndlcmup:-./0123456789fhgbvywk";

function rarestPart(literal: string): string[] {
  const rarity = (part: readonly string[]): number =>
    part.reduce((sum, each) => sum + ((FREQUENT.indexOf(each.toLowerCase()) + 40) % 40), 0);
  const characters = literal.split("");
  const parts = characters
    .slice(LITERAL_MIN - 1)
    .map((_, i) => characters.slice(i, i + LITERAL_MIN));
  return parts.reduce((best, part) => (rarity(part) > rarity(best) ? part : best));
}

function attempt(candidate: Match, text: string): Match | null {
  const { program, row } = candidate;
  if (typeof row.match === "string") return text.includes(row.match) ? candidate : null;
  const found = row.match.exec(text);
  if (found === null) return null;
  return found.groups === undefined ? candidate : { program, row, groups: found.groups };
}

/** Tags under which other programs log: wrappers, shells, and containers by their ID. */
const WRAPPER =
  /^(?:|docker|dockerd-current|journal|podman|rkt|runc|conmon|env|(?:ba|da)?sh|hyperkube|.*[-_]wrapper|.*\.sh|(?:docker\/)?[0-9a-f]{12,64})$/;

/** The tables for each tag. */
export class Matchers {
  /** The programs that want to know of boots. */
  readonly booting: readonly Program[];
  readonly #programs: readonly Program[];
  readonly #byTag = new Map<string, Matcher | null>();
  readonly #byNames = new Map<string, Matcher>();

  constructor(programs: readonly Program[]) {
    this.#programs = programs;
    this.booting = programs.filter(({ boots }) => boots !== undefined);
  }

  /** Null if no table has this tag. */
  of(tag: string): Matcher | null {
    let matcher = this.#byTag.get(tag);
    if (matcher === undefined) {
      if (this.#byTag.size > 1_000) this.#byTag.clear();
      matcher = this.#create(tag);
      this.#byTag.set(structuredClone(tag), matcher);
    }
    return matcher;
  }

  /** The name of a container need not be that of its program, so it counts only if a table has it. */
  ofContainer(name: string): Matcher | null {
    const matcher = this.of(name);
    return matcher === this.of("an unknown tag") ? this.of("") : matcher;
  }

  #create(tag: string): Matcher | null {
    const programs = this.#programs.filter(({ tags }) => WRAPPER.test(tag) || tags.test(tag));
    if (programs.length === 0) return null;
    const key = programs.map((program) => this.#programs.indexOf(program)).join();
    return this.#byNames.getOrInsertComputed(key, () => new Matcher(programs));
  }
}

const built = new WeakMap<readonly Program[], Matchers>();

/** The matchers of a list of programs, which are built once. */
export function matchersOf(programs: readonly Program[]): Matchers {
  return built.getOrInsertComputed(programs, () => new Matchers(programs));
}
