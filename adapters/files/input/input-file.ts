import { closeSync, fstatSync, openSync, readSync } from "node:fs";

/** The limit for keys, certificates, known hosts, unit files and notes, which are all far smaller. */
const SMALL_BYTES_MAX = 32_000_000;
const PART_BYTES = 1 << 16;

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
 * @param limitOf - returns the limit, in bytes, for a file that begins with the given ones
 * @throws FileTooLarge, and the errors of the file system
 */
export function readInput(
  source: string | number,
  limitOf: (start: Uint8Array) => number = () => SMALL_BYTES_MAX,
): Buffer {
  const descriptor = typeof source === "number" ? source : openSync(source, "r");
  try {
    return readRest(descriptor, readStart(descriptor), limitOf);
  } finally {
    if (descriptor !== source) closeSync(descriptor);
  }
}

/** Reads the first bytes of a file, which tell its format. */
export const readStart = (descriptor: number): Buffer => readPart(descriptor, PART_BYTES);

/** Whether `readStart` has read the whole file. */
export const isWhole = (start: Buffer): boolean => start.length < PART_BYTES;

/** Goes on after `readStart`, and returns the whole file. */
export function readRest(
  descriptor: number,
  start: Buffer,
  limitOf: (start: Uint8Array) => number,
): Buffer {
  const { size } = fstatSync(descriptor);
  let part = start;
  const bytesMax = limitOf(part);
  if (size > bytesMax) throw new FileTooLarge(size, bytesMax);
  // A regular file is read into one buffer, which needs no copy.
  if (size > PART_BYTES) return readPart(descriptor, size, part);
  const parts = [part];
  for (let total = part.length; total <= bytesMax; total += part.length) {
    if (part.length < PART_BYTES) return Buffer.concat(parts);
    part = readPart(descriptor, PART_BYTES);
    parts.push(part);
  }
  throw new FileTooLarge(null, bytesMax);
}

/** Goes on after `readStart`, and yields the whole file in parts. */
export function* readParts(descriptor: number, start: Buffer): Generator<Buffer> {
  for (let part = start; part.length > 0; part = readPart(descriptor, 16 * PART_BYTES)) yield part;
}

/** Reads so many bytes, or fewer at the end. The first ones may have been read already. */
function readPart(descriptor: number, bytes: number, start?: Buffer): Buffer {
  const part = Buffer.allocUnsafe(bytes);
  let length = start?.copy(part) ?? 0;
  while (length < bytes) {
    const count = readSync(descriptor, part, length, bytes - length, null);
    if (count === 0) break;
    length += count;
  }
  return part.subarray(0, length);
}
