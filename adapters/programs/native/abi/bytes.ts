/** The fields of C structures. A word has 64 bits and a sign, and is exact up to 2^53, which covers addresses and sizes. */

export function setWord(bytes: Buffer, at: number, value: number): void {
  bytes.writeUInt32LE(value >>> 0, at);
  bytes.writeInt32LE(Math.floor(value / 2 ** 32) | 0, at + 4);
}

export const wordAt = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * 2 ** 32;

export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (const [i, value] of values.entries()) setWord(bytes, 8 * i, value);
  return bytes;
}

export function ints(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (const [i, value] of values.entries()) bytes.writeInt32LE(value | 0, 4 * i);
  return bytes;
}

export const shorts = (...values: readonly number[]): Buffer =>
  Buffer.from(Uint16Array.from(values).buffer);

/** A word of which all bits count, such as a set of signals. */
export const bigWord = (value: bigint): Buffer => Buffer.from(BigUint64Array.of(value).buffer);

export const cString = (text: string): Buffer => Buffer.from(`${text}\0`);

/** The fields in a row, cut or filled with zeros to a size. */
export const struct = (size: number, ...fields: readonly Buffer[]): Buffer =>
  Buffer.concat(fields, size);

export const aligned = (size: number, unit: number): number => Math.ceil(size / unit) * unit;

export const NO_BYTES: Buffer = Buffer.alloc(0);
