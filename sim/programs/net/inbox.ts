import { type Generator, nextBelow } from "../../../core/kernel/index.js";

/** The payload of a full segment on Ethernet, with timestamps. */
const SEGMENT_BYTES = 1_448;

/** Node reads at most so much at a time. */
const READ_BYTES = 65_536;

/** The bytes of a connection that have arrived, and that its process has not read. */
export class Inbox {
  #chunks: Uint8Array[] = [];
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /**
   * Takes the bytes of one read. It ignores how they were written, as TCP does.
   *
   * @param random - lets half of the reads end after some segments, as if the others were still on their way. Null on loopback
   * @param room - how much the reader can take
   */
  read(random: Generator | null, room = READ_BYTES): Buffer {
    const most = Math.min(this.#bytes, READ_BYTES, room);
    const segments = Math.ceil(most / SEGMENT_BYTES);
    const isCut = random !== null && segments > 1 && nextBelow(random, 2) === 0;
    const size = isCut ? (1 + nextBelow(random, segments - 1)) * SEGMENT_BYTES : most;
    let count = 0;
    let taken = 0;
    while (taken < size) taken += this.#chunks[count++]?.length ?? size;
    const parts = this.#chunks.splice(0, count);
    const last = parts.at(-1);
    if (last !== undefined && taken > size) this.#chunks.unshift(last.subarray(size - taken));
    this.#bytes -= size;
    return Buffer.concat(parts, size);
  }
}
