import type { LogRecord } from "../../../core/kernel/index.js";

/** Numbers of the records of one block of a log, by position from 0. */
export interface Columns {
  readonly seq: Float64Array;
  readonly at: Float64Array;
  /** `seq` of the event that caused the record; -1 for none. */
  readonly cause: Float64Array;
  /** Sorted `seq` of the events that only the `causes` of these records have. */
  readonly chained: Float64Array;
  /** The position of the record that has each of them. */
  readonly chainedIn: Uint16Array;
}

/** The columns of some records, at most 65,536. */
export function columnsOf(records: readonly LogRecord[]): Columns {
  const chained = records.flatMap(({ causes = [] }, position) =>
    causes.flatMap((item) => (typeof item === "number" ? [] : [[item[0], position] as const])),
  );
  chained.sort(([left], [right]) => left - right);
  return {
    seq: Float64Array.from(records, ({ seq }) => seq),
    at: Float64Array.from(records, ({ at }) => at),
    cause: Float64Array.from(records, ({ cause }) => cause ?? -1),
    chained: Float64Array.from(chained, ([seq]) => seq),
    chainedIn: Uint16Array.from(chained, ([, position]) => position),
  };
}

/** The same columns with small numbers, which take a fifth of the space once they are compressed. */
export function packed(columns: Columns): Columns {
  const { seq, at, cause, chained } = columns;
  const step = (value: number, i: number, column: Float64Array) => value - (column[i - 1] ?? 0);
  return {
    ...columns,
    seq: seq.map(step),
    at: at.map(step),
    cause: cause.map((from, i) => (from < 0 ? 0 : (seq[i] ?? 0) - from)),
    chained: chained.map(step),
  };
}

/** Reverses `packed`, in place. */
export function unpacked(columns: Columns): Columns {
  const { seq, at, cause, chained } = columns;
  for (const column of [seq, at, chained]) {
    for (let i = 1; i < column.length; i++) column[i] = (column[i] ?? 0) + (column[i - 1] ?? 0);
  }
  for (let i = 0; i < seq.length; i++) {
    cause[i] = cause[i] === 0 ? -1 : (seq[i] ?? 0) - (cause[i] ?? 0);
  }
  return columns;
}

/** Position of the first of `length` sorted numbers that is at least this value; `length` if there is none. */
export function firstAtLeast(
  numbers: ArrayLike<number>,
  value: number,
  length = numbers.length,
): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((numbers[middle] ?? 0) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
