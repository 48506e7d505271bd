/** Reads BSON (bsonspec.org) as values that JSON can show. Of a document whose end was skipped, it reads the start. */
import { Fields } from "./stream.js";

export type Document = Record<string, unknown>;

/** Deeper documents are left out. */
const DEPTH_MAX = 8;

const stringOf = (fields: Fields): string =>
  fields.bytes(fields.unsigned(4)).toString().replace(/\0$/, "");
const longOf = (fields: Fields): number => Number(fields.padded(8).readBigInt64LE());

/** By the byte of the type. */
const READERS: Readonly<Record<number, (fields: Fields, depth: number) => unknown>> = {
  1: (fields) => fields.padded(8).readDoubleLE(),
  2: stringOf,
  3: (fields, depth) => documentOf(fields, depth + 1),
  4: (fields, depth) => Object.values(documentOf(fields, depth + 1)),
  5: (fields) => `0x${fields.bytes(fields.unsigned(4) + 1).toString("hex", 1, 17)}`,
  6: () => null,
  7: (fields) => fields.bytes(12).toString("hex"),
  8: (fields) => fields.unsigned(1) !== 0,
  9: (fields) => new Date(longOf(fields)).toJSON(),
  10: () => null,
  11: (fields) => `/${fields.text()}/${fields.text()}`,
  13: stringOf,
  14: stringOf,
  16: (fields) => fields.padded(4).readInt32LE(),
  17: longOf,
  18: longOf,
  19: (fields) => `0x${fields.bytes(16).toString("hex")}`,
  127: () => "MaxKey",
  255: () => "MinKey",
};

/** It stops at an unknown type, and `outer` then goes on after the document. */
export function documentOf(outer: Fields, depth = 0): Document {
  const fields = new Fields(outer.bytes(outer.unsigned(4) - 4), "LE");
  const document: Document = Object.create(null);
  while (depth < DEPTH_MAX) {
    const read = READERS[fields.unsigned(1)];
    if (read === undefined) break;
    const name = fields.text();
    document[name] = read(fields, depth);
  }
  return document;
}
