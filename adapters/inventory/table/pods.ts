import { judgeFlaw } from "../flaws.js";
import { type Problems, quoted } from "../problems.js";
import { type ColumnDoubt, PODS_MAX, type PodRow } from "../rows.js";
import { type Decimals, readCount, readCpu, readMemory, readReplicas } from "./cells.js";
import type { ColumnChoice, Columns, PodColumn } from "./columns.js";
import { type HostRecord, RecordReader } from "./hosts.js";
import { type Sheet, unreadColumns } from "./unread.js";

export interface PodTable {
  readonly pods: readonly PodRow[];
  /** Whether pods may use parts of a GPU. */
  readonly sharesGpus: boolean;
  readonly leftOut: readonly string[];
  readonly doubts: readonly ColumnDoubt[];
}

export const NO_PODS: PodTable = { pods: [], sharesGpus: false, leftOut: [], doubts: [] };

export interface PodSheet extends Sheet {
  readonly columns: Columns<PodColumn>;
  readonly records: readonly HostRecord[];
}

/** Makes a pod for each replica of each record. */
export function podsOf(
  sheets: readonly PodSheet[],
  choice: ColumnChoice,
  decimals: Decimals,
  problems: Problems,
): PodTable {
  const pods: PodRow[] = [];
  const { doubts, leftOut } = unreadColumns(sheets, choice, problems.file);
  for (const { columns, records } of sheets) {
    const reader = new RecordReader(columns);
    for (const record of records) {
      const pod = podOfRecord(record, reader, decimals);
      const replicas =
        reader.value(record, "replicas", (cell) => readReplicas(cell, decimals)) ?? 1;
      if (pods.length + replicas > PODS_MAX) {
        const found = `${pods.length + replicas} pods`;
        problems.refuse(
          pod.spot,
          "E_FILE_TOO_LARGE",
          found,
          `at most ${PODS_MAX}`,
          "Read a part of the workload.",
        );
      } else if (replicas === 1) pods.push(pod);
      else for (let i = 1; i <= replicas; i++) pods.push({ ...pod, name: `${pod.name}-${i}` });
    }
    doubts.push(...emptyCells({ columns, records }, problems.file));
    for (const flaw of reader.flaws) judgeFlaw(flaw, doubts, problems);
  }
  const has = (field: PodColumn): boolean => sheets.some(({ columns }) => columns.has(field));
  if (
    pods[0] !== undefined &&
    doubts.length === 0 &&
    !has("cpu") &&
    !has("memory") &&
    !has("gpu")
  ) {
    const reason = `${problems.file} doesn't say what ${quoted(pods[0].name)} needs. Add the columns cpu and memory, or pass --columns workload.cpu=COLUMN`;
    doubts.push({ about: "pods", field: "cpu", reason });
  }
  return { pods, sharesGpus: has("share"), leftOut, doubts };
}

/** An empty cell counts as one replica, or as no request. Whoever left it empty may not have known the amount. */
function emptyCells(
  { columns, records }: Pick<PodSheet, "columns" | "records">,
  file: string,
): ColumnDoubt[] {
  return (["replicas", "cpu", "memory"] as const).flatMap((field) => {
    const column = columns.get(field);
    const empty = column && records.find(({ cells }) => !cells[column.index]);
    if (column === undefined || empty === undefined) return [];
    const where = `the column ${quoted(column.header)} of ${file} has an empty cell in line ${empty.spot(column.index)().line}`;
    return { about: "pods", field, reason: `${where}. Write the amount, or 0` };
  });
}

function podOfRecord(
  record: HostRecord,
  reader: RecordReader<PodColumn>,
  decimals: Decimals,
): PodRow {
  const gpu = reader.value(record, "gpu", (cell) => readCount(cell, decimals)) ?? 0;
  const share = reader.value(record, "share", (cell) => readCount(cell, decimals)) ?? 1_000_000;
  const models = reader
    .text(record, "models")
    .split("|")
    .filter((model) => model !== "");
  const sizes = new Map([
    ["cpu", reader.value(record, "cpu", (cell, { unit }) => readCpu(cell, unit, decimals)) ?? 0],
    [
      "memory",
      reader.value(record, "memory", (cell, { unit }) => readMemory(cell, unit, decimals)) ?? 0,
    ],
    ["gpu", Math.ceil((gpu * share) / 1_000_000)],
  ]);
  const labels = models.length === 0 ? [] : [{ key: "model", values: models }];
  const name = reader.text(record, "name");
  if (name === "") reader.refuse(record, "name", "a pod without a name", "a name");
  return {
    name,
    host: reader.text(record, "host") || null,
    sizes,
    isBound: false,
    budgets: [],
    rules: { labels, tolerates: [], apart: [] },
    spot: record.spot(0),
  };
}
