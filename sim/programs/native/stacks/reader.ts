import fs from "node:fs";
import { NO_BYTES, wordAt } from "../abi/index.js";

const BLOCK_BYTES = 16_384;
const CACHED_BLOCKS_MAX = 512;
const LEB = { MORE: 0x80, SIGN: 0x40, DIGIT: 0x7f, BYTES_MAX: 10 } as const;

/** Returns the block that begins at a multiple of `BLOCK_BYTES`. */
type Blocks = (start: number) => Buffer;

/** It keeps no descriptor, because nothing would close it. */
function blocksOf(path: string): Blocks {
  const blocks = new Map<number, Buffer>();
  return (start) => {
    if (blocks.size > CACHED_BLOCKS_MAX) blocks.clear();
    const known = blocks.get(start);
    if (known !== undefined) return known;
    const [fd, room] = [fs.openSync(path, "r"), Buffer.allocUnsafe(BLOCK_BYTES)];
    try {
      const block = room.subarray(0, fs.readSync(fd, room, 0, BLOCK_BYTES, start));
      blocks.set(start, block);
      return block;
    } finally {
      fs.closeSync(fd);
    }
  };
}

/** A position in little-endian data, which is loaded on demand. Reading outside of it throws, and that ends loops over damaged tables. */
export class Reader {
  #block = NO_BYTES;
  #blockStart = 0;

  private constructor(
    private readonly blocks: Blocks,
    private readonly start: number,
    readonly size: number,
    public offset = 0,
  ) {}

  static ofFile(path: string): Reader {
    return new Reader(blocksOf(path), 0, fs.statSync(path).size);
  }

  static of(bytes: Buffer): Reader {
    return new Reader((start) => bytes.subarray(start, start + BLOCK_BYTES), 0, bytes.length);
  }

  get hasMore(): boolean {
    return this.offset < this.size;
  }

  /** Another position in the same data. */
  at(offset: number): Reader {
    return new Reader(this.blocks, this.start, this.size, offset);
  }

  skip(size: number): this {
    if (!(size >= 0 && this.offset >= 0 && this.offset + size <= this.size))
      throw new RangeError("a field is outside of its table");
    this.offset += size;
    return this;
  }

  /** The next bytes, with offsets that begin at 0. */
  take(size: number): Reader {
    this.skip(size);
    return new Reader(this.blocks, this.start + this.offset - size, size);
  }

  bytes(size: number): Buffer {
    const [part, bytes] = [this.take(size), Buffer.allocUnsafe(size)];
    while (part.hasMore) {
      const index = part.#load();
      part.offset += part.#block.copy(bytes, part.offset, index);
    }
    return bytes;
  }

  u8(): number {
    const index = this.#load();
    this.skip(1);
    return this.#block[index] ?? 0;
  }

  u16(): number {
    return this.unsigned(2);
  }

  u32(): number {
    return this.unsigned(4);
  }

  u64(): number {
    return this.unsigned(8);
  }

  unsigned(size: number): number {
    let value = 0;
    for (let i = 0, scale = 1; i < size; i++, scale *= 256) value += this.u8() * scale;
    return value;
  }

  signed(size: number): number {
    return size === 8 ? wordAt(this.bytes(size), 0) : this.bytes(size).readIntLE(0, size);
  }

  /** LEB128: see DWARF 5, section 7.6. */
  uleb(): number {
    return this.#leb(false);
  }

  sleb(): number {
    return this.#leb(true);
  }

  /** A string of C. */
  text(): string {
    const start = this.at(this.offset);
    while (this.u8() !== 0);
    return start.bytes(this.offset - start.offset - 1).toString();
  }

  /** The offsets at which a pattern occurs. */
  *find(pattern: Buffer): Generator<number> {
    for (let from = 0; from < this.size; from += BLOCK_BYTES) {
      const piece = this.at(from).bytes(
        Math.min(BLOCK_BYTES + pattern.length - 1, this.size - from),
      );
      for (let i = piece.indexOf(pattern); i >= 0; i = piece.indexOf(pattern, i + 1))
        yield from + i;
    }
  }

  #leb(hasSign: boolean): number {
    for (let i = 0, value = 0, scale = 1; i < LEB.BYTES_MAX; i++) {
      const byte = this.u8();
      value += (byte & LEB.DIGIT) * scale;
      scale *= LEB.MORE;
      if (byte < LEB.MORE) return hasSign && byte & LEB.SIGN ? value - scale : value;
    }
    throw new RangeError("a number has no end");
  }

  /** Returns the index of the next byte in its block. */
  #load(): number {
    const position = this.start + this.offset;
    if (position < this.#blockStart || position >= this.#blockStart + this.#block.length) {
      this.#blockStart = position - (position % BLOCK_BYTES);
      this.#block = this.blocks(this.#blockStart);
      if (position >= this.#blockStart + this.#block.length)
        throw new RangeError("the file is cut off");
    }
    return position - this.#blockStart;
  }
}
