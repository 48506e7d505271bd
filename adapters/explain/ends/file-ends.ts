import { fstatSync, readSync } from "node:fs";
import { openFile } from "../../../sim/cache/index.js";

/** Bytes at each end. They hold a few entries of a journal in JSON, or a screen of plain lines. */
const END_BYTES = 8_192;

/** The two ends of a file. */
export interface FileEnds {
  readonly bytes: number;
  /** Its first bytes. */
  readonly start: Buffer;
  /** Its first whole lines; none if `tail` has the whole file. */
  readonly head: readonly string[];
  /** Its last lines, without the one that the cut has split. */
  readonly tail: readonly string[];
}

/** @throws an error of the operating system */
export function readEnds(path: string): FileEnds {
  using file = openFile(path);
  const { size: bytes } = fstatSync(file.fd);
  const read = (from: number, length: number): Buffer => {
    const block = Buffer.alloc(length);
    return block.subarray(0, readSync(file.fd, block, 0, length, from));
  };
  const isWhole = bytes <= 2 * END_BYTES;
  const start = read(0, isWhole ? bytes : END_BYTES);
  if (isWhole) return { bytes, start, head: [], tail: linesOf(start) };
  const tail = linesOf(read(bytes - END_BYTES, END_BYTES)).slice(1);
  return { bytes, start, head: linesOf(start).slice(0, -1), tail };
}

const linesOf = (bytes: Buffer): string[] => bytes.toString().trimEnd().split(/\r?\n/);
