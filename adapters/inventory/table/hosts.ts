import { accessOf } from "../access.js";
import { quoted, type Spot } from "../problems.js";
import type { Flaw, HostRow } from "../rows.js";
import {
  type Cell,
  type Decimals,
  plausibleCpu,
  readCount,
  readCpu,
  readFlag,
  readMemory,
  readStatus,
} from "./cells.js";
import type { Columns, FoundColumn, HostColumn } from "./columns.js";

/** A host with its values, by the index of their column. */
export interface HostRecord {
  readonly cells: readonly string[];
  readonly spot: (column: number) => Spot;
  /** Whether a value is known to be no template, whatever it looks like. */
  readonly isLiteral?: (column: number) => boolean;
}

/** An expression or a statement of Jinja, or an action of Go's templates. */
const TEMPLATE = /\{\{.*\}\}|\{%.*%\}/s;
/** So much of a value is searched for a template. */
const SEARCHED_MAX = 1_000;

/** Reads one value of a record. */
export class RecordReader<Field extends string> {
  readonly #columns: Columns<Field>;
  /** What could not be read. Callers empty it. */
  readonly flaws: Flaw[] = [];

  constructor(columns: Columns<Field>) {
    this.#columns = columns;
  }

  /** The text of a field; "" if there is no such column. */
  text(record: HostRecord, field: Field): string {
    const { text, isRefused } = this.#cell(record, field);
    return isRefused && this.isInferred(field) ? "" : text;
  }

  isInferred(field: Field): boolean {
    return this.#columns.get(field)?.isInferred === true;
  }

  /** The same, also if it is a template. */
  raw(record: HostRecord, field: Field): string {
    return record.cells[this.#columns.get(field)?.index ?? -1] ?? "";
  }

  /** Refuses a template, which would count as one zone or version, whatever it stands for on each host. */
  #cell(record: HostRecord, field: Field): { text: string; isRefused: boolean } {
    const index = this.#columns.get(field)?.index ?? -1;
    const text = record.cells[index] ?? "";
    const isRefused =
      TEMPLATE.test(text.slice(0, SEARCHED_MAX)) && record.isLiteral?.(index) !== true;
    if (isRefused) {
      const found = `the template ${quoted(text)} as ${field}`;
      const advice = "Write the value itself. ansible-inventory doesn't render templates.";
      this.refuse(record, field, found, "its value", advice);
    }
    return { text, isRefused };
  }

  /** The value of a field; null if it is empty, has no column, or is refused. */
  value<T>(
    record: HostRecord,
    field: Field,
    read: (cell: string, column: FoundColumn) => Cell<T>,
  ): T | null {
    const column = this.#columns.get(field);
    const { text: cell, isRefused } = this.#cell(record, field);
    if (column === undefined || cell === "" || isRefused) return null;
    const result = read(cell, column);
    if (result.ok) return result.value;
    this.refuse(record, field, `${quoted(cell)} as ${field}`, result.expected);
    return null;
  }

  refuse(
    record: HostRecord,
    field: Field,
    found: string,
    expected: string,
    advice = "Correct the value, or leave it empty if it is unknown.",
  ): void {
    const { header = field, index = 0, isInferred = false } = this.#columns.get(field) ?? {};
    this.flaws.push({
      field,
      header,
      spot: record.spot(index),
      found,
      expected,
      advice,
      isInferred,
    });
  }
}

/** The group or role `etcd`, also in a list. */
const ETCD_GROUP = /(?:^|[\s,;/+])etcd(?:$|[\s,;/+])/i;

/** Makes the row of a host. `sharesGpus`: pods may use parts of a GPU. */
export function hostOfRecord(
  record: HostRecord,
  reader: RecordReader<HostColumn>,
  decimals: Decimals,
  sharesGpus = false,
): HostRow {
  const name = reader.text(record, "name");
  if (name === "") reader.refuse(record, "name", "a host without a name", "a name");
  const gpu = reader.value(record, "gpu", (cell) => readCount(cell, decimals)) ?? 0;
  const model = reader.text(record, "model");
  const group = reader.text(record, "group");
  const target = accessOf(reader.raw(record, "address") || name, group);
  const user = reader.raw(record, "user") || target.user;
  const port = reader.raw(record, "port") || target.port;
  const isUp = reader.value(record, "status", readStatus) ?? true;
  return {
    name,
    group,
    version: reader.text(record, "version") || null,
    zone: reader.text(record, "zone") || null,
    ...(reader.isInferred("zone") && { isZoneInferred: true }),
    rack: reader.text(record, "rack") || null,
    isMember:
      reader.value(record, "member", readFlag) ??
      ETCD_GROUP.test(`${group} ${reader.text(record, "role")}`),
    isOpen: isUp,
    ...(!isUp && { isDown: true }),
    labels: sharesGpus && model !== "" ? { model } : {},
    taints: [],
    sizes: sizesOf(reader, record, gpu, decimals),
    ...(sharesGpus ? { gpus: cards(reader, record, gpu) } : {}),
    spot: record.spot(0),
    access: { ...target, user, port },
    flaws: reader.flaws.splice(0),
  };
}

function sizesOf(
  reader: RecordReader<HostColumn>,
  record: HostRecord,
  gpu: number,
  decimals: Decimals,
): HostRow["sizes"] {
  const sizes = new Map<string, number>();
  const memory = reader.value(record, "memory", (cell, { unit }) => {
    return readMemory(cell, unit, decimals);
  });
  const cpu = reader.value(record, "cpu", (cell, { unit }) =>
    plausibleCpu(readCpu(cell, unit, decimals), memory || undefined),
  );
  if (cpu !== null) sizes.set("cpu", cpu);
  if (memory !== null) sizes.set("memory", memory);
  return sizes.size === 0 ? null : sizes.set("gpu", gpu);
}

const CARDS_MAX = 1_000;

function cards(reader: RecordReader<HostColumn>, record: HostRecord, gpu: number): number[] {
  if (gpu % 1_000 === 0 && gpu <= CARDS_MAX * 1_000) return Array<number>(gpu / 1_000).fill(1_000);
  reader.refuse(record, "gpu", `${gpu / 1_000} GPUs`, `a whole number up to ${CARDS_MAX}`);
  return [];
}
