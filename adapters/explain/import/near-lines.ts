import type { Micros } from "../../../core/kernel/index.js";
import { templateOf, weightOf } from "./changes/index.js";
import { readLogger } from "./containers/index.js";
import { type HostLog, isStack, type Timed } from "./host-log.js";
import { withError } from "./programs/said.js";

/** Lines on each side of the wanted one. */
const AROUND = 1_000;

/** Sorts the lines of all files. Equal times keep the order of their file. */
export interface Position {
  /** On the clock of the import. */
  readonly at: Micros;
  readonly file: string;
  readonly order: number;
}

/** A message with its secrets. */
export interface NearLine extends Position {
  readonly line: number;
  readonly host: string;
  readonly program: string;
  readonly text: string;
  /** The text without the time and the fields of its logger. Few lines need it, so it is read on demand. */
  message(): string;
  /** Whether its level, its words or its status report trouble. */
  isTrouble(): boolean;
  /** Equal for the lines of one program and level that differ only in their arguments, and for all lines of its stacks. */
  template(): string;
}

/** What the whole import has made of one host in one file. */
export interface SettledHost {
  readonly host: string;
  /** Turns the time of a line into one of the import, which may have corrected the host's clock. */
  readonly shift: Micros;
}

/** Equal for the lines of one program on one host. */
export const writerOf = ({ host, program }: NearLine): string => `${host}\n${program}`;

export const compare = (a: Position, b: Position): number =>
  a.at - b.at || (a.file === b.file ? a.order - b.order : a.file < b.file ? -1 : 1);

/** A message of a further reading, with the host and time that the first reading has settled. */
export function nearLineOf(timed: Timed, log: HostLog, settled: SettledHost): NearLine {
  const { line, program, text } = timed.message;
  return {
    at: timed.guess.corrected(timed.at) + settled.shift,
    file: log.file,
    order: timed.order,
    line,
    host: settled.host,
    program,
    text,
    message: () => withError(log.entryOf(timed)),
    isTrouble: () => weightOf(log.entryOf(timed)) > 1,
    template() {
      if (isStack(timed)) return `${program} stack`;
      const { message, level } = timed.logged ?? readLogger(text) ?? { message: text, level: "" };
      return `${program} ${level || timed.message.level} ${templateOf(message)}`;
    },
  };
}

/** Keeps the lines that are nearest to a position, of any number of them. */
export class NearLines {
  #before: NearLine[] = [];
  #after: NearLine[] = [];
  readonly #hasMore = { before: false, after: false };

  constructor(private readonly centre: Position) {}

  add(line: NearLine): void {
    const side = compare(line, this.centre) < 0 ? this.#before : this.#after;
    if (side.push(line) >= 3 * AROUND) this.#trim();
  }

  /** `index` is that of the first line that does not precede the position. */
  finish(): {
    readonly lines: NearLine[];
    readonly index: number;
    readonly hasMore: { readonly before: boolean; readonly after: boolean };
  } {
    this.#trim();
    const lines = [...this.#before, ...this.#after];
    return { lines, index: this.#before.length, hasMore: this.#hasMore };
  }

  #trim(): void {
    this.#hasMore.before ||= this.#before.length > AROUND;
    this.#hasMore.after ||= this.#after.length > AROUND;
    this.#before = this.#before.sort(compare).slice(-AROUND);
    this.#after = this.#after.sort(compare).slice(0, AROUND);
  }
}
