import { readSync } from "node:fs";

/** Limit of a line in bytes. Headers with a large scenario are the longest. */
export const LINE_BYTES_MAX = 64 * 1024 * 1024;
const READ_BYTES = 256 * 1024;
const NEWLINE = 0x0a;

/** The descriptor of an open file, or its content. */
export type LogSource = number | Buffer;

/** Reads the lines of a file from an offset on, without their newlines. Each byte becomes a character. */
export class LineReader {
  readonly #source: LogSource;
  #buffer = Buffer.allocUnsafe(READ_BYTES);
  /** The part of the buffer that was not returned yet. */
  #from = 0;
  #until = 0;
  /** File offset of `#buffer[#until]`. */
  #filled: number;

  constructor(source: LogSource, offset: number) {
    this.#source = source;
    this.#filled = offset;
  }

  /** File offset of the next line. */
  get offset(): number {
    return this.#filled - (this.#until - this.#from);
  }

  /** The text after the last newline, once `next` has returned null. */
  get tail(): string {
    return this.#buffer.toString("latin1", this.#from, this.#until);
  }

  /** The next line; null if there are no more newlines, or none within `LINE_BYTES_MAX`. */
  next(): string | null {
    let searched = this.#from;
    for (;;) {
      const end = this.#buffer.subarray(0, this.#until).indexOf(NEWLINE, searched);
      if (end >= 0) {
        const line = this.#buffer.toString("latin1", this.#from, end);
        this.#from = end + 1;
        return line;
      }
      const behind = this.#until - this.#from;
      if (behind > LINE_BYTES_MAX || !this.#fill()) return null;
      searched = this.#from + behind;
    }
  }

  #fill(): boolean {
    if (this.#from > 0) {
      this.#buffer.copyWithin(0, this.#from, this.#until);
      this.#until -= this.#from;
      this.#from = 0;
    }
    if (this.#buffer.length - this.#until < READ_BYTES / 2) {
      const larger = Buffer.allocUnsafe(this.#buffer.length * 2);
      this.#buffer.copy(larger, 0, 0, this.#until);
      this.#buffer = larger;
    }
    const space = this.#buffer.length - this.#until;
    const count =
      typeof this.#source === "number"
        ? readSync(this.#source, this.#buffer, this.#until, space, this.#filled)
        : this.#source.copy(this.#buffer, this.#until, this.#filled);
    this.#until += count;
    this.#filled += count;
    return count > 0;
  }
}
