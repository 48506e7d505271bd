/** What changes without any request, such as the heartbeats of workers. It is not compared, so as little as possible counts as that. */
import { minus, type Snapshot } from "../stores/index.js";
import { type Change, changesBetween, unquoted } from "./changes.js";

/** Of a table that is not left out as a whole. */
interface Parts {
  readonly columns: Set<number>;
  /** Of Redis, as the first cell of their rows. */
  readonly keys: Set<string>;
}

const valuesOf = (rows: Change["added"], column: number): string =>
  `${rows.map((cells) => cells[column]).sort()}`;

/** Null if rows have come or gone. */
function changedColumns({ table, removed, added }: Change): number[] | null {
  if (removed.length !== added.length) return null;
  return [...table.columns.keys()].filter((i) => valuesOf(removed, i) !== valuesOf(added, i));
}

export class Restless {
  readonly #tables = new Set<string>();
  readonly #parts = new Map<string, Parts>();

  /** Takes a change that no request has caused. */
  learn(change: Change): void {
    const { key, table, added } = change;
    const columns = changedColumns(change);
    const isWhole = table.isOfKeys
      ? columns?.includes(0)
      : columns?.length === table.columns.length;
    if (columns === null || isWhole) {
      this.leaveOut(key);
      return;
    }
    const parts = this.#parts.getOrInsert(key, { columns: new Set(), keys: new Set() });
    if (table.isOfKeys) for (const [name = ""] of added) parts.keys.add(name);
    else for (const column of columns) parts.columns.add(column);
  }

  leaveOut(key: string): void {
    this.#tables.add(key);
  }

  /** The changes that are compared. */
  changesBetween(from: Snapshot, to: Snapshot): Change[] {
    return changesBetween(from, to, this.#tables).flatMap((change) => {
      const parts = this.#parts.get(change.key);
      if (parts === undefined) return change;
      const calm = (rows: Change["added"]): string[] =>
        rows
          .filter(([name = ""]) => !parts.keys.has(name))
          .map((cells) =>
            JSON.stringify(cells.map((cell, i) => (parts.columns.has(i) ? "*" : cell))),
          );
      const [gone, come] = [calm(change.removed), calm(change.added)];
      const onlyIn = (one: string[], other: string[]): string[][] =>
        minus(one, other).map((row) => JSON.parse(row));
      const [removed, added] = [onlyIn(gone, come), onlyIn(come, gone)];
      return removed.length + added.length === 0 ? [] : { ...change, removed, added };
    });
  }

  /**
   * Names what a request has changed, and what is not compared.
   *
   * @param writes - its statements, which tell it from a timer of the same moment. Null if they cannot be seen
   */
  hiddenBetween(from: Snapshot, to: Snapshot, writes: readonly string[] | null): string[] {
    const isWritten = (word: string): boolean =>
      writes?.some((text) => text.toLowerCase().includes(word.toLowerCase())) ?? true;
    return changesBetween(from, to).flatMap((change) => {
      const { key, table, removed, added } = change;
      const [isWhole, parts] = [this.#tables.has(key), this.#parts.get(key)];
      if (table.isOfKeys) {
        const names = [...removed, ...added]
          .map(([name = ""]) => name)
          .filter((name) => (isWhole || parts?.keys.has(name)) && isWritten(unquoted(name)));
        if (names.length === 0) return [];
        return isWhole ? `the keys ${table.name}` : [...new Set(names.map(unquoted))];
      }
      if (!isWritten(table.name)) return [];
      if (isWhole) return table.name;
      return (changedColumns(change) ?? [])
        .filter((column) => parts?.columns.has(column))
        .flatMap((column) => table.columns[column] ?? [])
        .filter(isWritten)
        .map((column) => `${table.name}.${column}`);
    });
  }
}
