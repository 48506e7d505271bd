import { countWhile, type LogRecord } from "../../../core/kernel/index.js";
import type { FilePlace, LogReader } from "./reader.js";

/** A part of a log whose records are read together. */
export interface LogBlock {
  /** Index of its first record, from 0. */
  readonly first: number;
  /** The position before it. */
  readonly place: FilePlace;
}

/** Blocks that stay in memory. */
const BLOCKS_MAX = 16;

interface OpenBlock {
  readonly first: number;
  readonly records: LogRecord[];
  readonly rest: Iterator<LogRecord, unknown>;
}

/** A log that no longer has the lines that it had when it was indexed. */
export class LogChanged extends Error {}

/** Reads single records of a log by their index, and checks each line. */
export class BlockReader {
  readonly #reader: LogReader;
  readonly #blocks: readonly LogBlock[];
  /** The blocks that were used last, in this order. */
  readonly #open = new Map<number, OpenBlock>();
  #current: OpenBlock | null = null;

  constructor(reader: LogReader, blocks: readonly LogBlock[]) {
    this.#reader = reader;
    this.#blocks = blocks;
  }

  /** The record with an index. @throws LogChanged if it is not there any more */
  record(index: number): LogRecord {
    const position = index - (this.#current?.first ?? 0);
    const known = position < 0 ? undefined : this.#current?.records[position];
    if (known !== undefined) return known;
    const number = this.#numberOf(index);
    const block = this.#openBlock(number);
    this.#current = block;
    while (block.records.length <= index - block.first) {
      const next = block.rest.next();
      if (next.done === true) throw new LogChanged(`no record ${index}`);
      block.records.push(next.value);
    }
    const record = block.records[index - block.first];
    if (record === undefined) throw new RangeError(`no record ${index}`);
    return record;
  }

  /** True if the block of this record is in memory, at least up to it. */
  isNear(index: number): boolean {
    const block = this.#open.get(this.#numberOf(index));
    return block !== undefined && index - block.first < block.records.length;
  }

  #openBlock(number: number): OpenBlock {
    const block = this.#blocks[number];
    if (block === undefined) throw new RangeError(`no block ${number}`);
    const { first, place } = block;
    const known = this.#open.get(number);
    this.#open.delete(number);
    const open = known ?? { first, records: [], rest: this.#reader.records(place) };
    this.#open.set(number, open);
    if (this.#open.size > BLOCKS_MAX) {
      const [oldest = number] = this.#open.keys();
      this.#open.delete(oldest);
    }
    return open;
  }

  #numberOf(index: number): number {
    const blocks = this.#blocks;
    return countWhile(blocks.length, (i) => (blocks[i]?.first ?? 0) <= index) - 1;
  }
}
