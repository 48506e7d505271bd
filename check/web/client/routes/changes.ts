/** The rows by which two snapshots differ. */
import { minus, type Snapshot, type Table } from "../stores/index.js";

/** The rows that a table has lost and got, as cells. An update does both. */
export interface Change {
  readonly key: string;
  readonly table: Table;
  readonly removed: readonly string[][];
  readonly added: readonly string[][];
}

/** Only whether a time is set counts, as for `deleted_at`. */
const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.]*(?: ?(?:Z|[+-]\d\d(?::?\d\d)?))?/g;
const CELL = /(?:[^,']+|'[^']*')+/g;
const NO_TABLE: Table = { name: "", columns: [], rows: [] };

const known = new WeakMap<Table, WeakMap<Table, Pick<Change, "removed" | "added">>>();

function rowsBetween(from: Table, to: Table): Pick<Change, "removed" | "added"> {
  const kept = known.get(from)?.get(to);
  if (kept !== undefined) return kept;
  const timeless = (rows: string[]): string[] => rows.map((row) => row.replace(TIME, "(time)"));
  const cellsOf = (row: string): string[] => row.match(CELL) ?? [];
  const [gone, come] = [timeless(minus(from.rows, to.rows)), timeless(minus(to.rows, from.rows))];
  const rows = { removed: minus(gone, come).map(cellsOf), added: minus(come, gone).map(cellsOf) };
  known.set(from, (known.get(from) ?? new WeakMap()).set(to, rows));
  return rows;
}

/** @param ignored - the keys of tables that do not count */
export function changesBetween(
  from: Snapshot,
  to: Snapshot,
  ignored: ReadonlySet<string> = new Set(),
): Change[] {
  return [...new Map([...from.tables, ...to.tables])].flatMap(([key, table]) => {
    const [one = NO_TABLE, other = NO_TABLE] = [from.tables.get(key), to.tables.get(key)];
    if (one === other || ignored.has(key)) return [];
    const rows = rowsBetween(one, other);
    return rows.removed.length + rows.added.length === 0 ? [] : { key, table, ...rows };
  });
}

export const unquoted = (cell: string): string => cell.replace(/^E?'(.*)'$/s, "$1");

/** Whether any row differs, if only in a time. */
export const differsAtAll = (from: Snapshot, to: Snapshot): boolean =>
  [...to.tables].some(
    ([key, { rows }]) => minus(rows, from.tables.get(key)?.rows ?? []).length > 0,
  );
