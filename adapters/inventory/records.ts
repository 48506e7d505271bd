import { remembered } from "../../core/kernel/index.js";
import type { Problems, Spot } from "./problems.js";
import type { HostRow } from "./rows.js";
import {
  type ColumnChoice,
  checkColumns,
  findColumns,
  HOST_COLUMNS,
  hostOfRecord,
  RecordReader,
} from "./table/index.js";

/** A host with variables of any name. */
export interface Described {
  readonly name: string;
  readonly values: ReadonlyMap<string, string>;
  readonly spot: (key: string) => Spot;
  /** The variables that are known to be no templates. */
  readonly literal?: ReadonlySet<string>;
  /** The variables that have no plain value, with what they are instead. */
  readonly unreadable?: ReadonlyMap<string, string>;
}

/** The column with the names by which the input knows its hosts. */
const OWN_NAME = "own name";

/** Reads hosts whose variables are named like the columns of a table. Each host may have others. */
export function describedHosts(
  hosts: readonly Described[],
  choice: ColumnChoice,
  problems: Problems,
): HostRow[] {
  const columns = { name: OWN_NAME, ...choice };
  if (Object.keys(choice).length > 0) {
    checkColumns(choice, [...new Set(hosts.flatMap(({ values }) => [...values.keys()]))], problems);
  }
  const isKnown = remembered((key: string) => {
    return findColumns([key], HOST_COLUMNS, columns).size > 0;
  }, 10_000);
  const readerOf = remembered((keys: string) => {
    return new RecordReader(findColumns(keys.split("\0"), HOST_COLUMNS, columns), problems);
  }, 10_000);
  const warned = new Set<string>();
  return hosts.map(({ name, values, spot, literal, unreadable = [] }) => {
    const keys = [OWN_NAME, ...[...values.keys()].filter(isKnown)];
    for (const [key, what] of unreadable) {
      if (warned.has(key) || !isKnown(key) || !addsField(key, keys, columns)) continue;
      warned.add(key);
      const advice = "The variable is left out. Write it as plain text.";
      problems.warn(spot(key), "E_INVENTORY_VALUE", what, "a text or a number", advice);
    }
    const cells = [name, ...keys.slice(1).map((key) => values.get(key) ?? "")];
    const record = {
      cells,
      spot: (index: number) => spot(keys[index] ?? ""),
      isLiteral: (index: number) => literal?.has(keys[index] ?? "") === true,
    };
    return hostOfRecord(record, readerOf(keys.join("\0")), "point");
  });
}

/** Whether a variable says something that the others don't. `ansible_memory_mb` is a map beside `ansible_memtotal_mb`. */
function addsField(key: string, others: readonly string[], choice: ColumnChoice): boolean {
  const fields = (keys: readonly string[]) => findColumns(keys, HOST_COLUMNS, choice).size;
  return fields([...others, key]) > fields(others);
}
