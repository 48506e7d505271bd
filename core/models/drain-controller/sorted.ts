export interface Entry {
  readonly key: number;
  readonly id: number;
}

/** Entries by key, then by id, as plain data. They are kept in short runs, so that a change moves few of them. */
export type Sorted = Entry[][];

const RUN_LENGTH_MAX = 256;

const isBefore = (entry: Entry, key: number, id: number): boolean =>
  entry.key < key || (entry.key === key && entry.id < id);

/** The run and the index of the first entry that isn't before the given one, or the end of the last run. */
function locate(sorted: Sorted, key: number, id: number): [run: number, index: number] {
  let run = 0;
  for (let high = sorted.length - 1; run < high;) {
    const middle = (run + high) >> 1;
    if (isBefore(sorted[middle]?.at(-1) as Entry, key, id)) run = middle + 1;
    else high = middle;
  }
  const entries = sorted[run] ?? [];
  let index = 0;
  for (let high = entries.length; index < high;) {
    const middle = (index + high) >> 1;
    if (isBefore(entries[middle] as Entry, key, id)) index = middle + 1;
    else high = middle;
  }
  return [run, index];
}

export function insert(sorted: Sorted, key: number, id: number): void {
  const [run, index] = locate(sorted, key, id);
  const entries = sorted[run];
  if (entries === undefined) sorted.push([{ key, id }]);
  else {
    entries.splice(index, 0, { key, id });
    if (entries.length > RUN_LENGTH_MAX)
      sorted.splice(run + 1, 0, entries.splice(RUN_LENGTH_MAX / 2));
  }
}

/** The entry must be there. */
export function remove(sorted: Sorted, key: number, id: number): void {
  const [run, index] = locate(sorted, key, id);
  if (sorted[run]?.length === 1) sorted.splice(run, 1);
  else sorted[run]?.splice(index, 1);
}

export const first = (sorted: Sorted): Entry | undefined => sorted[0]?.[0];

/** The first entry with at least this key. */
export function firstFrom(sorted: Sorted, key: number): Entry | undefined {
  const [run, index] = locate(sorted, key, Number.NEGATIVE_INFINITY);
  return sorted[run]?.[index];
}
