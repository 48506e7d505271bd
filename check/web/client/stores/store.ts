/** What all kinds of databases have in common. */

/** A table that has not changed is the same object in the next snapshot. */
export interface Table {
  /** As a statement would name it, without quotes and schema. */
  readonly name: string;
  readonly columns: readonly string[];
  /** Present if its rows are keys of Redis, which have nothing to do with each other. */
  readonly isOfKeys?: true;
  /** Each is a list of SQL literals, such as `'7',NULL`. */
  readonly rows: readonly string[];
}

/** The keys are unique among all stores. */
export interface Snapshot {
  readonly tables: ReadonlyMap<string, Table>;
  /** Sequences and the like. Each value begins with a number. */
  readonly counters: ReadonlyMap<string, string>;
}

/** One database. */
export interface Store {
  /** Reads the list of tables again. Returns a text that changes with it. */
  survey(): Promise<string>;
  read(): Promise<Snapshot>;
  /** @param now - as `read` has just returned it. Returns false if nothing was to do */
  rewind(now: Snapshot, to: Snapshot): Promise<boolean>;
}

/** A database cannot be read or rewound. */
export class StoreError extends Error {}

/** The server speaks the protocol, but has refused something. */
export class Refusal extends StoreError {}

/** Each execution of a request reads the tables that it has changed. */
const ROWS_MAX = 100_000;

export function expectFewRows(place: string, count: number, most = ROWS_MAX): void {
  if (count > most)
    throw new StoreError(
      `${place} has ${count} rows, and at most ${most} can be put back; start with less data`,
    );
}

export const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** The entries of one list that the other lacks, each as often as it does. */
export function minus(all: readonly string[], others: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const each of others) counts.set(each, (counts.get(each) ?? 0) + 1);
  return all.filter((each) => {
    const left = counts.get(each) ?? 0;
    if (left > 0) counts.set(each, left - 1);
    return left === 0;
  });
}
