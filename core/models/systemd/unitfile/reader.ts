import type { Micros } from "../../../kernel/index.js";
import { checkValue } from "./check-value.js";
import { type Command, parseCommands } from "./command.js";
import { directivesOf, type ValueKind } from "./directives.js";
import type { UnitName } from "./names.js";
import { show, type UnitOption } from "./parse.js";
import { expandSpecifiers, type SpecifierContext } from "./specifiers.js";
import { type Escapes, FOREVER, parseBoolean, parseCount, parseSpan, splitWords } from "./value.js";

/** An assignment that systemd ignores because its value is invalid. */
export interface IgnoredLine {
  readonly file: string;
  readonly line: number;
  readonly found: string;
}

/** An assignment and the file that contains it. */
export interface Assignment extends UnitOption {
  readonly file: string;
}

/** The context for reading assignments. */
export interface Reader {
  readonly name: UnitName;
  readonly context: SpecifierContext;
  readonly timeoutStart: Micros;
  readonly timeoutStop: Micros;
  readonly unsupported: string[];
  readonly ignored: IgnoredLine[];
  /** The first assignment for which systemd refuses the unit. */
  refused?: string;
}

/** Values that are lists of words. */
const LISTS: ReadonlySet<ValueKind> = new Set<ValueKind>([
  "command",
  "documentation",
  "environment",
  "obsoleteUnits",
  "statuses",
  "units",
]);

/** Reads values of assignments. An invalid value leaves the previous one unchanged. */
export class Values {
  readonly #reader: Reader;

  constructor(reader: Reader) {
    this.#reader = reader;
  }

  ignore(at: Assignment): void {
    this.#reader.ignored.push({
      file: at.file,
      line: at.line,
      found: `${at.key}=${show(at.value)}`,
    });
  }

  boolean(at: Assignment, before: boolean): boolean {
    return this.#or(at, parseBoolean(at.value), before);
  }

  span(at: Assignment, before: Micros): Micros {
    return this.#or(at, parseSpan(at.value), before);
  }

  /** Reads a time span in which 0 means no limit. */
  limit(at: Assignment, before: Micros): Micros {
    const span = this.span(at, before);
    return span === 0 ? FOREVER : span;
  }

  count(at: Assignment, before: number): number {
    return this.#or(at, parseCount(at.value), before);
  }

  oneOf<T extends string>(at: Assignment, values: readonly T[], before: T): T {
    return this.#or(at, values.find((value) => value === at.value) ?? null, before);
  }

  /**
   * Whether systemd uses the assignment. Invalid values are ignored, and some of them make it refuse
   * the unit. Lists are accepted here, because systemd ignores only their invalid words.
   */
  accepts(at: Assignment): boolean {
    const kind = directivesOf(at.section).get(at.key);
    if (kind === undefined || LISTS.has(kind)) return true;
    const expand = (text: string) => this.#expand(text);
    const problem = checkValue(kind, at.value, { key: at.key, expand }).find(
      ({ effect }) => effect !== "obsolete" && effect !== "none",
    );
    if (problem === undefined) return true;
    if (problem.effect === "ignored") this.ignore(at);
    else this.#reader.refused ??= `${at.key}=${show(at.value)}`;
    return false;
  }

  /** The value with specifiers expanded. */
  text(at: Assignment): string {
    return this.#expand(at.value) ?? at.value;
  }

  #expand(text: string): string | null {
    return expandSpecifiers(text, this.#reader.name, this.#reader.context);
  }

  /** The words of a value, with specifiers expanded. Null if a quote is not closed. */
  words(at: Assignment, escapes: Escapes = "undo"): string[] | null {
    const words = splitWords(at.value, escapes);
    if (words === null) {
      this.ignore(at);
      return null;
    }
    return words.flatMap((word) => {
      const expanded = this.#expand(word);
      if (expanded === null) this.ignore(at);
      return expanded ?? [];
    });
  }

  /**
   * Appends commands to a list. An empty value clears it.
   *
   * @returns false if the line makes the unit unusable
   */
  commands(at: Assignment, list: Command[]): boolean {
    if (at.value === "") list.length = 0;
    const read = parseCommands(at.value, this.#reader.name, this.#reader.context);
    if (read.problems.length > 0) this.ignore(at);
    if (!read.refused) for (const command of read.commands) list.push(command);
    return !read.refused;
  }

  #or<T>(at: Assignment, value: T | null, before: T): T {
    if (value === null) this.ignore(at);
    return value ?? before;
  }
}

/**
 * Reads StartLimit…= settings. Names with `Interval=`, and the settings in [Service], are older
 * spellings.
 */
export function readStartLimit(
  draft: { startLimitInterval: Micros; startLimitBurst: number },
  at: Assignment,
  values: Values,
): boolean {
  switch (at.key) {
    case "StartLimitIntervalSec":
    case "StartLimitInterval":
      draft.startLimitInterval = values.span(at, draft.startLimitInterval);
      return true;
    case "StartLimitBurst":
      draft.startLimitBurst = values.count(at, draft.startLimitBurst);
      return true;
    default:
      return false;
  }
}
