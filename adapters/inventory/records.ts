import { remembered } from "../../core/kernel/index.js";
import { accessOf } from "./access.js";
import type { Field } from "./field.js";
import type { Problems, Spot } from "./problems.js";
import type { Flaw, Rows } from "./rows.js";
import {
  type ColumnChoice,
  checkColumns,
  findColumns,
  HOST_COLUMNS,
  hostOfRecord,
  RecordReader,
  type Sheet,
  unreadColumns,
} from "./table/index.js";

/** A host with variables of any name. */
export interface Described {
  readonly name: string;
  /** Present if the format itself has the address. Variables such as `port` then mean something else. */
  readonly address?: string;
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
  of: "hosts" | "variables" = "variables",
): Rows {
  const columns = { name: OWN_NAME, ...choice };
  if (Object.keys(choice).length > 0) {
    checkColumns(choice, [...new Set(hosts.flatMap(({ values }) => [...values.keys()]))], problems);
  }
  const isKnown = remembered((key: string) => {
    return findColumns([key], HOST_COLUMNS, columns).size > 0;
  }, 10_000);
  const readerOf = remembered((keys: string) => {
    return new RecordReader(findColumns(keys.split("\0"), HOST_COLUMNS, columns));
  }, 10_000);
  const warned = new Set<string>();
  const rows = hosts.map(({ address, name, values, spot, literal, unreadable = [] }) => {
    const keys = [OWN_NAME, ...[...values.keys()].filter(isKnown)];
    const flaws: Flaw[] = [];
    for (const [key, found] of unreadable) {
      const field = warned.has(key) || !isKnown(key) ? undefined : fieldAdded(key, keys, columns);
      if (field === undefined || /^(?:address|user|port)$/.test(field)) continue;
      warned.add(key);
      const advice = "The variable is left out. Write it as plain text.";
      flaws.push({
        field,
        header: key,
        spot: spot(key),
        found,
        expected: "a text or a number",
        advice,
        isMild: true,
      });
    }
    const cells = [name, ...keys.slice(1).map((key) => values.get(key) ?? "")];
    const record = {
      cells,
      spot: (index: number) => spot(keys[index] ?? ""),
      isLiteral: (index: number) => literal?.has(keys[index] ?? "") === true,
    };
    const row = hostOfRecord(record, readerOf(keys.join("\0")), "point");
    const access = address === undefined ? row.access : accessOf(address, row.group);
    return { ...row, access, flaws: [...flaws, ...(row.flaws ?? [])] };
  });
  const unread = unreadColumns(sheetsOf(hosts, of, choice), choice, problems.file);
  return { hosts: rows, pods: [], budgets: [], ...unread };
}

/** Ansible's own settings and facts, and what the reader of lists adds. Nobody expects a plan to read them. */
const INTERNAL = /^(?:ansible|orrery)_/;

/** Makes a table of the hosts that have the same variables. */
function sheetsOf(hosts: readonly Described[], of: Sheet["of"], choice: ColumnChoice): Sheet[] {
  const sheets = new Map<string, Sheet & { readonly records: { cells: string[] }[] }>();
  const isShown = remembered((key: string) => {
    return !INTERNAL.test(key) || findColumns([key], HOST_COLUMNS, choice).size > 0;
  }, 10_000);
  for (const { values } of hosts) {
    const headers = [...values.keys()].filter((key) => key !== "" && isShown(key));
    const id = headers.join("\0");
    const sheet = sheets.getOrInsertComputed(id, () => ({
      of,
      headers,
      columns: findColumns(headers, HOST_COLUMNS, choice),
      records: [],
    }));
    sheet.records.push({ cells: headers.map((key) => values.get(key) ?? "") });
  }
  return [...sheets.values()];
}

/** Aliases can make a document contain itself. */
const DEPTH_MAX = 6;

/** The texts and numbers of a record, also those in its maps and lists, by paths such as `resources.requests.cpu`. */
export function plainValues(
  field: Field,
  path: readonly string[] = [],
): [path: string, value: Field][] {
  if (typeof field.value !== "object" || field.isMissing) return [[path.join("."), field]];
  if (path.length === DEPTH_MAX) return [];
  const entries = Array.isArray(field.value) ? [...field.items().entries()] : field.entries();
  return entries.flatMap(([key, each]) => plainValues(each, [...path, String(key)]));
}

/** The field of a variable, unless the others have it. `ansible_memory_mb` is a map beside `ansible_memtotal_mb`. */
function fieldAdded(
  key: string,
  others: readonly string[],
  choice: ColumnChoice,
): string | undefined {
  const known = findColumns(others, HOST_COLUMNS, choice);
  return findColumns([...others, key], HOST_COLUMNS, choice)
    .keys()
    .find((field) => !known.has(field));
}
