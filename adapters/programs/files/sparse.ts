/**
 * Buffers that end in zeros, such as the 64 MB that etcd allocates for its log. The zeros take neither memory nor time as long as
 * nothing touches them.
 */

/** From where on a buffer is known to be zero. */
const holes = new WeakMap<Buffer, number>();

/** Notes that a buffer has only zeros after `filledBytes`. */
export function withHole(buffer: Buffer, filledBytes: number): Buffer {
  holes.set(buffer, filledBytes);
  return buffer;
}

const ZEROS = Buffer.alloc(1 << 20);

/** Looks for the zeros at the end of a buffer, in steps of a megabyte. */
export function withFoundHole(buffer: Buffer): Buffer {
  let end = buffer.length;
  while (end >= ZEROS.length && buffer.subarray(end - ZEROS.length, end).equals(ZEROS))
    end -= ZEROS.length;
  return withHole(buffer, end);
}

/** The part before the known zeros. */
export const filled = (buffer: Buffer): Buffer => buffer.subarray(0, holes.get(buffer));

/** A copy that is cut, or extended with zeros. */
export function resized(buffer: Buffer, size: number): Buffer {
  // V8 collects all garbage after each 64 MB of ordinary buffers, even if they are never touched.
  const isSparse = size > 16 * Math.max(filled(buffer).length, 1 << 19);
  const copy = isSparse ? Buffer.from(new SharedArrayBuffer(size)) : Buffer.alloc(size);
  const source = filled(buffer).subarray(0, size);
  // ZooKeeper allocates its log by writing a zero at 64 MB. Comparing takes a fraction of the time of copying to new pages.
  for (let at = 0; at < source.length; at += ZEROS.length) {
    const part = source.subarray(at, at + ZEROS.length);
    if (!part.equals(ZEROS)) part.copy(copy, at);
  }
  return withHole(copy, source.length);
}

export function areEqual(one: Buffer, other: Buffer): boolean {
  const end = Math.max(filled(one).length, filled(other).length);
  return one.length === other.length && one.subarray(0, end).equals(other.subarray(0, end));
}
