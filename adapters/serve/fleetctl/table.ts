import type { ApiMachine, ApiUnit, RegisteredState } from "../../../core/models/fleet/index.js";
import { printable } from "../../../core/view/index.js";
import { isGlobalFile } from "./names.js";

/** Machines by ID, for columns that show a machine. */
export type MachinesById = ReadonlyMap<string, ApiMachine>;

type Cell<Item> = (item: Item, full: boolean, machines: MachinesById) => string;

/** The columns of a list by their names in `--fields`. */
export type Columns<Item> = Readonly<Record<string, Cell<Item>>>;

/** Values of columns in JSON, if they differ from the text in the table. */
export type JsonCells<Item> = Readonly<Record<string, (item: Item) => unknown>>;

/** JSON values of `list-units`. */
export const UNIT_JSON: JsonCells<RegisteredState> = {
  machine: ({ machine }) => machine || null,
  hash: ({ hash }) => hash || null,
};

const target = ({ file, machine }: ApiUnit) => (isGlobalFile(file) ? "global" : machine || null);

/** JSON values of `list-unit-files`. */
export const UNIT_FILE_JSON: JsonCells<ApiUnit> = {
  global: ({ file }) => isGlobalFile(file),
  dstate: ({ desiredState }) => desiredState || null,
  state: ({ file, currentState }) => (isGlobalFile(file) ? null : currentState || null),
  target,
  tmachine: target,
};

/** JSON values of `list-machines`. */
export const MACHINE_JSON: JsonCells<ApiMachine> = {
  ip: ({ publicIp }) => publicIp || null,
  metadata: ({ metadata }) => metadata,
};

/** Columns of `list-units`. */
export const UNIT_COLUMNS: Columns<RegisteredState> = {
  unit: ({ unit }) => unit,
  load: ({ load }) => load,
  active: ({ active }) => active,
  sub: ({ sub }) => sub,
  machine: ({ machine }, full, machines) =>
    machine === "" ? "-" : machineFullLegend(machine, full, machines),
  hash: ({ hash }, full) => (hash === "" ? "-" : full ? hash : hash.slice(0, 7)),
};

/** Columns of `list-unit-files`. */
export const UNIT_FILE_COLUMNS: Columns<ApiUnit> = {
  unit: ({ name }) => name,
  global: ({ file }) => String(isGlobalFile(file)),
  dstate: ({ desiredState }) => desiredState || "-",
  target: targetCell,
  tmachine: targetCell,
  state: ({ file, currentState }) => (isGlobalFile(file) ? "-" : currentState || "-"),
  hash: ({ file }, full) => (full ? file.hash : file.hash.slice(0, 7)),
  desc: ({ file }) =>
    file.options.find(({ section, name }) => section === "Unit" && name === "Description")?.value ||
    "-",
};

/** Columns of `list-machines`. */
export const MACHINE_COLUMNS: Columns<ApiMachine> = {
  machine: ({ id }, full) => idLegend(id, full),
  ip: ({ publicIp }) => publicIp || "-",
  metadata: ({ metadata }) =>
    Object.keys(metadata)
      .sort()
      .map((key) => `${key}=${metadata[key] ?? ""}`)
      .join(",") || "-",
};

function targetCell({ file, machine }: ApiUnit, full: boolean, machines: MachinesById): string {
  if (isGlobalFile(file)) return "global";
  return machine === "" ? "-" : machineFullLegend(machine, full, machines);
}

/** A machine as `abcd1234.../10.0.0.1`: the start of its ID, and its address if known. */
export function machineFullLegend(id: string, full: boolean, machines: MachinesById): string {
  const address = machines.get(id)?.publicIp ?? "";
  return address === "" ? idLegend(id, full) : `${idLegend(id, full)}/${address}`;
}

function idLegend(id: string, full: boolean): string {
  return full ? id : `${id.slice(0, 8)}...`;
}

const TAB = 8;

/** Aligns cells in columns with tabs, like Go's tabwriter with a width of 8 and a padding of 1. */
export function tabbed(cells: readonly (readonly string[])[]): string {
  // A line break or a tab in a cell would forge a row or a column.
  const rows = cells.map((row) => row.map(printable));
  const widths = (rows[0] ?? []).map((_, column) => {
    const longest = Math.max(...rows.map((row) => [...(row[column] ?? "")].length));
    return Math.ceil((longest + 1) / TAB) * TAB;
  });
  const line = (row: readonly string[]): string =>
    row
      .map((cell, column) => {
        if (column === row.length - 1) return cell;
        const missing = (widths[column] ?? 0) - [...cell].length;
        return cell + "\t".repeat(Math.ceil(missing / TAB));
      })
      .join("");
  return rows.map((row) => `${line(row)}\n`).join("");
}
