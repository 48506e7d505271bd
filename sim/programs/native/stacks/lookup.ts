/** Lookups in tables that may be large, and damaged in any way. */

import { countWhile } from "../../../../core/kernel/index.js";

/** Null if reading fails. */
export function tried<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch {
    return null;
  }
}

/** Tries to read once for each key, or just once if there is no key. */
export function triedOnce<Value, Key = void>(
  read: (key: Key) => Value,
): (key: Key) => Value | null {
  const values = new Map<Key, Value | null>();
  return (key) => {
    if (!values.has(key))
      values.set(
        key,
        tried(() => read(key)),
      );
    return values.get(key) ?? null;
  };
}

/** The index of the last of some ascending keys that is at most `wanted`, or -1. */
export function lastAtMost(
  count: number,
  keyAt: (index: number) => number,
  wanted: number,
): number {
  return countWhile(count, (index) => keyAt(index) <= wanted) - 1;
}

/** Addresses, without `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export const covers = ({ from, to }: Range, address: number): boolean =>
  from <= address && address < to;

/** Ranges that are equal or don't overlap. Of equal ones, the first counts, as it does for a linker. */
export class Ranges<Each extends Range> {
  readonly #sorted: readonly Each[];

  constructor(ranges: Iterable<Each>) {
    // Linkers move the code that they discard to address 0.
    const kept = [...ranges].filter(({ from, to }) => from > 0 && to > from);
    this.#sorted = kept.reverse().sort((one, other) => one.from - other.from);
  }

  at(address: number): Each | undefined {
    const sorted = this.#sorted;
    const range = sorted[lastAtMost(sorted.length, (i) => sorted[i]?.from ?? 0, address)];
    return range && covers(range, address) ? range : undefined;
  }
}
