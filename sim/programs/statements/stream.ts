/** Lets a decoder read as if all bytes were there. It is a generator that pauses for the next write, so cuts cannot change what it finds. */

export type Reading<Result> = Generator<void, Result, void>;

/** Of a longer message or line, only the start is kept. */
export const KEPT_BYTES = 64 << 10;

const EMPTY: Buffer = Buffer.alloc(0);
const LINE_FEED = 10;

/** One direction of a connection. */
export class Stream {
  #bytes = EMPTY;
  #at = 0;

  /** A decoder pauses only when it has read everything, so nothing is left of the write before. */
  feed(bytes: Buffer): void {
    this.#bytes = bytes;
    this.#at = 0;
  }

  /** The rest of the present write. */
  get unread(): Buffer {
    return this.#bytes.subarray(this.#at);
  }

  /** Reads `size` bytes, and returns the first `kept` of them. The result may share the memory of a write, so don't keep it. */
  *take(size: number, kept: number = KEPT_BYTES): Reading<Buffer> {
    if (!(size >= 0)) throw new RangeError(`${size} is no length`);
    const wanted = Math.min(size, kept);
    if (this.#at + size <= this.#bytes.length) {
      const from = this.#at;
      this.#at += size;
      return this.#bytes.subarray(from, from + wanted);
    }
    const start = Buffer.allocUnsafe(wanted);
    for (let read = 0; read < size;) {
      while (this.#at === this.#bytes.length) yield;
      const count = Math.min(size - read, this.#bytes.length - this.#at);
      if (read < wanted) this.#bytes.copy(start, read, this.#at, this.#at + count);
      this.#at += count;
      read += count;
    }
    return start;
  }

  /** Reads a line as Latin-1, and returns it without its end. */
  *line(): Reading<string> {
    for (let line = ""; ; yield) {
      const found = this.#bytes.indexOf(LINE_FEED, this.#at);
      const end = found < 0 ? this.#bytes.length : found;
      const keptEnd = Math.min(end, this.#at + KEPT_BYTES - line.length);
      line += this.#bytes.toString("latin1", this.#at, keptEnd);
      this.#at = found < 0 ? end : end + 1;
      if (found >= 0) return line.endsWith("\r") ? line.slice(0, -1) : line;
    }
  }
}

/** Reads the fields of one message. Its end may have been skipped, so fields beyond the end are empty or zero. */
export class Fields {
  #at = 0;

  constructor(
    private readonly message: Buffer,
    private readonly order: "BE" | "LE",
  ) {}

  get isAtEnd(): boolean {
    return this.#at >= this.message.length;
  }

  bytes(size: number = this.message.length): Buffer {
    const from = this.#at;
    this.#at += Math.max(size, 0);
    return this.message.subarray(from, this.#at);
  }

  /** @param size - at most 6 bytes */
  unsigned(size: number): number {
    const from = this.#at;
    this.#at += size;
    if (this.#at > this.message.length) return 0;
    return this.order === "BE"
      ? this.message.readUIntBE(from, size)
      : this.message.readUIntLE(from, size);
  }

  /** Exactly `size` bytes, for the methods of `Buffer` that read a number. */
  padded(size: number): Buffer {
    return Buffer.concat([this.bytes(size), EMPTY], size);
  }

  /** A text that ends with a zero byte. */
  text(): string {
    const found = this.message.indexOf(0, this.#at);
    const from = this.#at;
    const end = found < 0 ? Math.max(this.message.length, from) : found;
    this.#at = end + 1;
    return this.message.toString("utf8", from, end);
  }
}
