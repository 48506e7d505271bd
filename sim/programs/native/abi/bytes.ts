/** The fields of C structures. A word has 64 bits and a sign, and is exact up to 2^53, which covers addresses and sizes. */

import { bytesOfName } from "./names.js";

/** The methods of `Buffer` check their arguments, which takes longer than the access. */
function setInt(bytes: Buffer, at: number, value: number): void {
  if (at + 4 > bytes.length) throw new RangeError(`no room for a field at ${at}`);
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
  bytes[at + 2] = value >> 16;
  bytes[at + 3] = value >> 24;
}

export function setWord(bytes: Buffer, at: number, value: number): void {
  setInt(bytes, at, value | 0);
  setInt(bytes, at + 4, Math.floor(value / 2 ** 32) | 0);
}

export const wordAt = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * 2 ** 32;

export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (let i = 0; i < values.length; i++) setWord(bytes, 8 * i, values[i] as number);
  return bytes;
}

export function ints(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (let i = 0; i < values.length; i++) setInt(bytes, 4 * i, values[i] as number);
  return bytes;
}

export function shorts(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(2 * values.length);
  for (const [i, value] of values.entries()) bytes.writeUInt16LE(value & 0xffff, 2 * i);
  return bytes;
}

/** A word of which all bits count, such as a set of signals. */
export const bigWord = (value: bigint): Buffer => Buffer.from(BigUint64Array.of(value).buffer);

export const cString = (text: string): Buffer => bytesOfName(`${text}\0`);

/** The fields in a row, cut or filled with zeros to a size. */
export const struct = (size: number, ...fields: readonly Buffer[]): Buffer =>
  Buffer.concat(fields, size);

export const aligned = (size: number, unit: number): number => Math.ceil(size / unit) * unit;

export const NO_BYTES: Buffer = Buffer.alloc(0);
