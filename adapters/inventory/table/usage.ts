import type { Parsed } from "../../../core/kernel/index.js";
import type { Sample } from "../../../core/operate/capacity/index.js";
import { Problems, quoted, START } from "../problems.js";
import { decodeInput } from "../text.js";
import { type Cell, type Decimals, readCpu, readMemory } from "./cells.js";
import { decimalsOf, findHeader, recordsBelow, tableIn } from "./table.js";

/** The samples of one quantity. */
interface UsageSeries {
  /** The cell of the column "pool"; null if there is none, or if it is empty. */
  readonly pool: string | null;
  /** The header of its column, or the values of its labels. One of them may be the name of a pool. */
  readonly labels: readonly string[];
  readonly samples: Sample[];
}

const COLUMNS = {
  name: "date time timestamp day week month",
  pool: "pool nodepool node_pool nodegroup node_group",
} as const;

const DATES = [
  /^(?<year>\d{4})[-/](?<month>\d\d?)(?:[-/](?<day>\d\d?))?(?:$|[T ])/,
  /^(?<day>\d\d?)\. ?(?<month>\d\d?)\. ?(?<year>\d{4})(?:$| )/,
  /^(?:(?<day>\d\d?)[ -])?(?<month>[a-z]{3})[a-z]*[ -](?<year>\d{4})(?:$| )/i,
  /^(?<month>[a-z]{3})[a-z]* (?<day>\d\d?), (?<year>\d{4})(?:$|[, ])/i,
];
const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");

const ROWS_MAX = 1_000_000;
const DAY_MS = 86_400_000;

/** Reads the history of usage: a table with a row for each date, or the reply of Prometheus to `/api/v1/query_range`. */
export function readUsage(content: string | Uint8Array, file: string): Parsed<UsageSeries[]> {
  const problems = new Problems(file);
  const text = decodeInput(content, problems) ?? "";
  const series = text.trimStart().startsWith("{") ? inMatrix(text) : inTable(text, problems);
  if (series.length === 0 && problems.errors.length === 0) {
    const advice =
      "Name the column of the dates, as in date,pool,cpu, or save a range query of Prometheus.";
    problems.refuse(START, "E_INVENTORY_MISSING", "no usage", "amounts with their dates", advice);
  }
  if (problems.errors.length > 0) return { ok: false, diagnostics: problems.errors };
  return { ok: true, value: series, warnings: problems.warnings };
}

/** See "Range vectors" in the HTTP API of Prometheus. */
interface Matrix {
  readonly data: {
    readonly result: readonly {
      readonly metric: Readonly<Record<string, string>>;
      readonly values: readonly (readonly [seconds: number, amount: string])[];
    }[];
  };
}

/** Empty if the text has another shape. */
function inMatrix(text: string): UsageSeries[] {
  try {
    return (JSON.parse(text) as Matrix).data.result.map(({ metric, values }) => ({
      pool: null,
      labels: Object.values(metric).map(String),
      samples: values
        .map(([seconds, amount]): Sample => [(seconds * 1_000) / DAY_MS, Number(amount)])
        .filter((sample) => sample.every(Number.isFinite)),
    }));
  } catch {
    return [];
  }
}

function inTable(whole: string, problems: Problems): UsageSeries[] {
  const text = tableIn(whole, COLUMNS);
  const header = findHeader(text, COLUMNS);
  if (header === null) return [];
  const [dateAt = 0, poolAt = -1] = (["name", "pool"] as const).map(
    (field) => header.columns.get(field)?.index,
  );
  const all = new Map<string, UsageSeries>();
  for (const { cells, spot } of recordsBelow(text, header, ROWS_MAX, problems)) {
    const refuse = (index: number, expected: string): void => {
      const found = quoted(cells[index] ?? "");
      const advice = "Correct the cell, or remove its row or its column.";
      problems.refuse(spot(index), "E_INVENTORY_VALUE", found, expected, advice);
    };
    const day = dayIn(cells[dateAt] ?? "");
    if (Number.isNaN(day)) refuse(dateAt, "a date such as 2026-10-31");
    const pool = cells[poolAt] || null;
    for (const [i, title] of header.row.cells.entries()) {
      const cell = cells[i];
      if (i === dateAt || i === poolAt || !cell) continue;
      const amount = amountIn(cell, decimalsOf(header));
      const series = all.getOrInsert(`${i} ${pool}`, { pool, labels: [title], samples: [] });
      if (amount.ok) series.samples.push([day, amount.value]);
      else refuse(i, amount.expected);
    }
  }
  return [...all.values()];
}

/** NaN for a form such as 03/04/2026, whose month is in doubt. A time of day hardly changes a trend, so it is skipped. */
function dayIn(cell: string): number {
  if (/^\d{10}$/.test(cell)) return (Number(cell) * 1_000) / DAY_MS;
  if (/^\d{13}$/.test(cell)) return Number(cell) / DAY_MS;
  const {
    day = "1",
    month = "",
    year,
  } = DATES.map((form) => form.exec(cell)).find(Boolean)?.groups ?? {};
  const number = Number(month) || MONTHS.indexOf(month.toLowerCase()) + 1;
  const date = new Date(Date.UTC(Number(year), number - 1, Number(day)));
  return date.getUTCMonth() === number - 1 ? date.getTime() / DAY_MS : Number.NaN;
}

/** Only the ratios within a column count, so a bare number may be of anything. */
function amountIn(cell: string, decimals: Decimals): Cell<number> {
  const number = readCpu(cell.replace(/%$/, ""), "", decimals);
  const amount = number.ok ? number : readMemory(cell, "b", decimals);
  return amount.ok ? amount : { ok: false, expected: "an amount such as 41.5, 500m or 16Gi" };
}
