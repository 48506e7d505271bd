import { readQuantity } from "../../../core/models/kubernetes/index.js";

/** The value of a cell, or what should be there instead. */
export type Cell<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly expected: string };

/** How numbers are written: in files with commas between cells, a point is always the decimal mark. */
export type Decimals = "point" | "point or comma";

const NUMBER = /^\+?(\d[\d.,'\s]*|[.,]\d+)(e[+-]?\d{1,2})?/i;

/** Splits a cell into a number, as Kubernetes writes it, and its unit. Null if it has no number. */
function numberIn(
  cell: string,
  decimals: Decimals,
): { number: string; unit: string } | "ambiguous" | null {
  const text = cell.normalize("NFKC").trim();
  const [whole = "", digits = "", exponent = ""] = NUMBER.exec(text) ?? [];
  const number = inPoints(digits.trim(), decimals);
  if (number === null || number === "ambiguous") return number;
  return { number: number + exponent.toLowerCase(), unit: text.slice(whole.length).trim() };
}

/** Thousands with a mark between them, and perhaps decimals behind another one: 1.234.567 or 1'234,5. */
const THOUSANDS = /^\d{1,3}([.,'\s])\d{3}(?:\1\d{3})*(?:(?!\1)[.,]\d+)?$/;

/** Writes a number with a decimal point and no other marks. 1,234 could be two numbers. */
function inPoints(number: string, decimals: Decimals): string | "ambiguous" | null {
  if (/^\d*[.,]?\d+$/.test(number)) {
    const isPoint = decimals === "point" && !number.includes(",");
    if (!isPoint && /^[1-9]\d{0,2}[.,]\d{3}$/.test(number)) return "ambiguous";
    return number.replace(",", ".");
  }
  const mark = THOUSANDS.exec(number)?.[1];
  return mark === undefined ? null : number.replaceAll(mark, "").replace(",", ".");
}

const AMBIGUOUS = "a number without a separator of thousands, as it could be a decimal mark";

/** Reads a number of cores, in thousandths: `4`, `2.5`, `2,5`, `500m`, `4 cores`. */
export function readCpu(cell: string, headerUnit: string, decimals: Decimals): Cell<number> {
  const found = numberIn(cell, decimals);
  const expected = "a number of cores, such as 4, 2.5 or 500m";
  if (found === "ambiguous") return { ok: false, expected: AMBIGUOUS };
  if (found === null) return { ok: false, expected };
  const unit = found.unit.toLowerCase().replace(/^(?:v?cpus?|v?cores?|threads)$/, "");
  if (unit !== "" && unit !== "m") return { ok: false, expected };
  const isMilli = unit === "m" || /^m(?:illi.*|cpu|cores?)?$/.test(headerUnit);
  return valueOr(readQuantity(found.number, isMilli ? "whole" : "milli"), expected);
}

/** Reads a size in bytes. It needs a unit, in the cell or in the header, because people write bytes, MiB and GiB. */
export function readMemory(cell: string, headerUnit: string, decimals: Decimals): Cell<number> {
  const found = numberIn(cell, decimals);
  const expected = "a size with its unit, such as 16Gi, or a column such as memory_gib";
  if (found === "ambiguous") return { ok: false, expected: AMBIGUOUS };
  if (found === null) return { ok: false, expected };
  const unit = (found.unit || headerUnit).toLowerCase();
  if (Number(found.number) === 0) return { ok: true, value: 0 };
  const factor = FACTORS.get(unit.replace(/^(.+)[boб]$/, "$1"));
  // Kubernetes reads a lower-case m as thousandths, and people mean megabytes.
  if (factor === undefined || found.unit === "m") return { ok: false, expected };
  return valueOr(times(found.number, factor), expected);
}

const FACTORS: ReadonlyMap<string, string> = new Map([
  ["b", ""],
  ["bytes", ""],
  ["k", "k"],
  ["m", "M"],
  ["g", "G"],
  ["t", "T"],
  ["м", "M"],
  ["г", "G"],
  ["ki", "Ki"],
  ["mi", "Mi"],
  ["gi", "Gi"],
  ["ti", "Ti"],
]);

/** Kubernetes has no numbers with both an exponent and a suffix, as spreadsheets can write them. */
function times(number: string, suffix: string): number | null {
  if (!number.includes("e")) return readQuantity(number + suffix, "whole");
  const one = readQuantity(`1${suffix}`, "whole");
  const amount = Math.ceil(Number(number) * (one ?? 0));
  return Number.isSafeInteger(amount) ? amount : null;
}

/** Reads a number of cards or of thousandths. */
export function readCount(cell: string, decimals: Decimals): Cell<number> {
  const found = numberIn(cell, decimals);
  const expected = "a number";
  if (found === "ambiguous") return { ok: false, expected: AMBIGUOUS };
  if (found === null || found.unit !== "") return { ok: false, expected };
  return valueOr(readQuantity(found.number, "milli"), expected);
}

/** Reads an amount of money without its currency, in millionths. */
export function readMillionths(cell: string, decimals: Decimals): Cell<number> {
  const found = numberIn(cell, decimals);
  if (found === "ambiguous") return { ok: false, expected: AMBIGUOUS };
  const amount = found?.unit === "" ? Math.round(Number(found.number) * 1e6) : 0;
  const isValid = amount > 0 && Number.isSafeInteger(amount);
  return valueOr(isValid ? amount : null, "a price above 0, such as 0.428 or $312");
}

/** Reads how many pods a row stands for: `3`, `3x`, `×3`. */
export function readReplicas(cell: string, decimals: Decimals): Cell<number> {
  const count = readCount(cell.replace(/^[x×]|[x×]$/i, ""), decimals);
  if (!count.ok && count.expected === AMBIGUOUS) return count;
  return valueOr(
    count.ok && count.value % 1_000 === 0 ? count.value / 1_000 : null,
    "a whole number",
  );
}

const valueOr = (value: number | null, expected: string): Cell<number> =>
  value === null ? { ok: false, expected } : { ok: true, value };

/** Yes and no as people write them, and as spreadsheets do in some languages. */
const YES = /^(?:true|yes|y|1|x|✓|✔|wahr|ja|vrai|oui|verdadero|sí|si|vero|sì|waar|verdadeiro|sim)$/;
const NO = /^(?:|false|no|n|0|-|falsch|nein|faux|non|falso|onwaar|nee|não)$/;

export function readFlag(cell: string): Cell<boolean> {
  const text = cell.normalize("NFKC").trim().toLowerCase();
  if (YES.test(text)) return { ok: true, value: true };
  return NO.test(text) ? { ok: true, value: false } : { ok: false, expected: "true or false" };
}

const UP =
  /^(?:up|ok|active|ready|running|on(?:line)?|powered ?on|enabled|healthy|live|present|in (?:service|use)|prod(?:uction)?|aktiv)$/;
const DOWN =
  /^(?:down|off(?:line)?|powered ?off|shut ?off|stopped|not ?ready|inactive|disabled|dead|failed|broken|maintenance|decommission(?:ed|ing)|retired|planned|defekt)$/;

/** Whether a host is in service. */
export function readStatus(cell: string): Cell<boolean> {
  const text = cell.normalize("NFKC").trim().toLowerCase();
  if (UP.test(text) || YES.test(text)) return { ok: true, value: true };
  if (DOWN.test(text) || NO.test(text)) return { ok: true, value: false };
  return { ok: false, expected: "up or down, or ignore the column with --columns ignore=NAME" };
}

/** The smallest instances have four times as much. Millicores that are read as cores leave less even to the largest ones. */
const BYTES_PER_CORE_MIN = 64 * 2 ** 20;

/** Refuses more cores than a machine with that memory can have. */
export function plausibleCpu(cpu: Cell<number>, memoryBytes: number | undefined): Cell<number> {
  if (!cpu.ok || memoryBytes === undefined) return cpu;
  const cores = cpu.value / 1_000;
  if (memoryBytes >= cores * BYTES_PER_CORE_MIN) return cpu;
  return {
    ok: false,
    expected: `cores, but ${cores} are too many for the memory of this row. For millicores, write ${cores}m, or name the column cpu_milli`,
  };
}
