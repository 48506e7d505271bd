import { fail, wordAt } from "../abi/index.js";
import type { Thread } from "../kernel/index.js";

/** The buffers of a program, as in `struct iovec`. */
export type Buffers = readonly (readonly [at: number, size: number])[];

const IOV_MAX = 1024;
/** Linux moves at most 2 GB in one call. */
const TRANSFER_BYTES_MAX = 2 ** 30;

export function buffersAt({ memory }: Thread, at: number, count: number): Buffers {
  if (count > IOV_MAX) fail("EINVAL");
  const bytes = memory.read(at, 16 * count);
  return Array.from({ length: count }, (_, i) => [
    wordAt(bytes, 16 * i),
    wordAt(bytes, 16 * i + 8),
  ]);
}

export function sizeOf(buffers: Buffers): number {
  const total = buffers.reduce((sum, [, size]) => (size < 0 ? fail("EINVAL") : sum + size), 0);
  return Math.min(total, TRANSFER_BYTES_MAX);
}

export function gather({ memory, kernel }: Thread, buffers: Buffers): Buffer {
  const bytes = Buffer.allocUnsafe(sizeOf(buffers));
  let done = 0;
  for (const [at, size] of buffers)
    done += memory.read(at, Math.min(size, bytes.length - done)).copy(bytes, done);
  kernel.witness(bytes);
  return bytes;
}

/** Writes as much as fits after the first `skipped` bytes of the buffers, and returns how much that is. */
export function scatter({ memory }: Thread, buffers: Buffers, bytes: Buffer, skipped = 0): number {
  let [done, toSkip] = [0, skipped];
  for (const [at, size] of buffers) {
    const start = Math.min(toSkip, size);
    const piece = bytes.subarray(done, done + size - start);
    memory.write(at + start, piece);
    toSkip -= start;
    done += piece.length;
  }
  return done;
}
