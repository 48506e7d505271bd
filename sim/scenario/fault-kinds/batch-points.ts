/**
 * How a batch of the sweep names its points, as in `points: [3f2a9c01d4e7@2s]`. The number of a point holds only in runs that are
 * equal up to it, so a batch has a hash of the call and its callers instead.
 */
import { createHash, hashHex, hashText, type Micros, SECOND } from "../../../core/kernel/index.js";

export interface BatchPoint {
  readonly id: string;
  /** How long a process ran before it reached the point, when the points were listed. */
  readonly age: Micros;
}

export const BATCH_POINT = /^([\da-f]{12})@(\d{1,4})s$/;

function digits(text: string, count: number): string {
  const hash = createHash();
  hashText(hash, text);
  return hashHex(hash).slice(-count);
}

/** The ids of all points with this name begin with it, so other calls need no stack. */
export const idPrefixOf = (name: string): string => digits(name, 4);

/** @param key - tells the point from others of its name */
export const pointIdOf = (name: string, key: string): string => idPrefixOf(name) + digits(key, 8);

export const writeBatchPoint = ({ id, age }: BatchPoint): string =>
  `${id}@${Math.floor(age / SECOND)}s`;

/** @param text - one that matches `BATCH_POINT` */
export function readBatchPoint(text: string): BatchPoint {
  const [, id, seconds] = BATCH_POINT.exec(text) ?? [];
  if (id === undefined) throw new RangeError(`${text} is no point of a batch`);
  return { id, age: Number(seconds) * SECOND };
}
