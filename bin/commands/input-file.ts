import { closeSync, fstatSync, openSync, readSync } from "node:fs";

/** The limit for keys, certificates, known hosts, unit files and notes, which are all far smaller. */
const SMALL_BYTES_MAX = 32_000_000;
const PART_BYTES = 1 << 20;

/** A file that exceeds its limit. */
export class FileTooLarge extends Error {
  readonly found: string;
  readonly expected: string;

  /** @param sizeBytes - null for a pipe or a device, which has no size */
  constructor(sizeBytes: number | null, bytesMax: number) {
    const found = sizeBytes === null ? `more than ${megabytes(bytesMax)}` : megabytes(sizeBytes);
    const expected = `at most ${megabytes(bytesMax)}`;
    super(`the file has ${found}, and may have ${expected}`);
    this.found = found;
    this.expected = expected;
  }
}

const megabytes = (bytes: number): string => `${Math.ceil(bytes / 1e6)} MB`;

/**
 * Reads a whole file, pipe or device. A file over the limit is refused by its size, and anything else as soon as it has
 * delivered too much.
 *
 * @param source - a path or an open descriptor
 * @throws FileTooLarge, and the errors of the file system
 */
export function readInput(source: string | number, bytesMax = SMALL_BYTES_MAX): Buffer {
  const descriptor = typeof source === "number" ? source : openSync(source, "r");
  try {
    const { size } = fstatSync(descriptor);
    if (size > bytesMax) throw new FileTooLarge(size, bytesMax);
    const parts: Buffer[] = [];
    // One byte more shows the end, so that a regular file needs no copy.
    for (let total = 0, room = size + 1; ; room = PART_BYTES) {
      const part = readPart(descriptor, room);
      total += part.length;
      if (total > bytesMax) throw new FileTooLarge(null, bytesMax);
      if (part.length < room) return parts.length === 0 ? part : Buffer.concat([...parts, part]);
      parts.push(part);
    }
  } finally {
    if (descriptor !== source) closeSync(descriptor);
  }
}

/** Reads so many bytes, or fewer at the end. */
function readPart(descriptor: number, bytes: number): Buffer {
  const part = Buffer.allocUnsafe(bytes);
  let length = 0;
  while (length < bytes) {
    const count = readSync(descriptor, part, length, bytes - length, null);
    if (count === 0) break;
    length += count;
  }
  return part.subarray(0, length);
}
