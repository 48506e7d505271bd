import { quoted } from "../problems.js";
import type { ColumnDoubt } from "../rows.js";
import { type ColumnChoice, type Columns, isIgnored, listed } from "./columns.js";
import { partsOf, UNIT } from "./headers.js";

/** Rows with the same columns. */
export interface Sheet {
  /** `variables` of hosts configure any software, so most of their numbers are no amounts of the host. */
  readonly of: "hosts" | "variables" | "pods";
  readonly headers: readonly string[];
  readonly columns: Columns<string>;
  readonly records: readonly { readonly cells: readonly string[] }[];
}

/** What the words of a header suggest. The first match counts, so `CPU count` is about CPU. */
const SUGGESTED: readonly (readonly [field: string, words: RegExp])[] = [
  ["other", /\b(?:dis[ck]|disque|storage|ssd|hdd|nvme|volume|festplatte|iops|bandwidth|vram)/],
  ["gpu", /gpu|\b(?:accelerator|cards?\b)/],
  ["cpu", /cpu|\b(?:v?cores?|threads?|procs?)\b|\b(?:proces|prozessor|kern(?:e|en)\b)/],
  ["memory", /\b(?:mem|ram)\b|\bmemo[ri]|speicher|\bheap\b/],
  ["replicas", /\b(?:repli[ck]|instan[cz](?:es|en|ias)\b|(?:count|copies|qty|quantity|scale)\b)/],
];

/** Numbers that are no amounts. */
const HARMLESS =
  /\b(?:ports?|u?id|gid|serial|tag|asset|ticket|phone|tel|year|jahr|baujahr|date|since|purchased|bought|warranty|age|uptime|price|preis|prix|costs?|kosten|eur|usd|version|release|os|kernel|image|model|generation|priority|prio|tier|sl[ao]|vlan|mtu|row|room|floor|slot|u|position|timeout|time|seconds|ghz|owner|team|contact|notes?|comments?|description|remarks?|env|environment|labels|annotations)\b/;

/** Columns that only add up or cap an amount. The scheduler places pods by their requests. */
const LIMIT = /\b(?:limits?|lim)\b/;
const TOTAL = /\b(?:total|sum|gesamt|summe)/;
/** What pods cannot use of a host. */
const TAKEN = /\b(?:reserved|used)\b/;
const PLACE = /\b(?:site|location|region|room|standort|ort|hall|building|facility|zones?|az)\b/;

/** Words by which a table of pods says where they may run. */
const RULE =
  /affinit|\b(?:anti|spread|constraints?|selector|placement|pin(?:ned)?|pools?|racks?|dc|data ?cent(?:er|re)s?|tolerations?|dedicated|exclusive|per (?:host|node)|hosts|nodes)\b/;
const NO_RULE = /^(?:|-|no|none|false|any|all|n\/a)$/i;

/** A number, a range or a product, perhaps with a unit: `4`, `2-6`, `~3`, `x2`, `16 GB`. A date or an address is none. */
const AMOUNT =
  /^[~≈<>≤≥x×]? ?(?:\d{1,3}(?:[ ',]\d{3})+|\d+)(?:[.,]\d+)?(?:e[+-]?\d+)?(?: ?(?:[-–x×*/]|\.\.|to) ?\d{1,3})? ?[\p{L}×+]{0,10}\.?$/iu;
const SIZE = /\d ?[kmgt]i?[bo]?$/i;
const CELL_MAX = 40;

const isPlace = (header: string, { of }: Sheet): boolean =>
  of !== "pods" && PLACE.test(partsOf(header).words.join(" "));

/** The field that an unread column may be; null if it changes no answer. */
function suspectedField(sheet: Sheet, index: number): string | null {
  const { columns, headers, of, records } = sheet;
  const { words } = partsOf(headers[index] ?? "");
  const text = words.join(" ");
  const cells = records.map(({ cells }) => cells[index] ?? "").filter((cell) => cell !== "");
  const amounts = cells.filter((cell) => cell.length <= CELL_MAX && AMOUNT.test(cell));
  const [named] = SUGGESTED.find(([, form]) => form.test(text)) ?? [];
  const isRule = of === "pods" && (RULE.test(text) || PLACE.test(text));
  if (isRule && !cells.every((cell) => NO_RULE.test(cell))) return "placement";
  if (cells.length === 0 || (named !== "replicas" && amounts.length === 0)) return null;
  const lacking = ["cpu", "memory"].find((field) => !columns.has(field));
  // A host's disk limits nothing unless pods ask for one, and then their column has the doubt.
  if (named === "other") return of === "pods" ? named : null;
  if (named !== undefined && columns.has(named)) {
    if (of === "variables") return TAKEN.test(text) ? named : null;
    const isDerived = LIMIT.test(text) || (TOTAL.test(text) && columns.has("replicas"));
    return isDerived || HARMLESS.test(text) || amounts.length === 0 ? null : named;
  }
  if (named !== undefined && named !== "replicas") return named;
  if (named === "replicas" && of !== "variables") return named;
  const isRowNumber =
    /^(?:|no|nr|pos|index)$/.test(text) &&
    cells.every((cell, i) => +cell === +(cells[0] ?? "") + i);
  if (
    HARMLESS.test(text) ||
    isRowNumber ||
    isPlace(text, sheet) ||
    2 * amounts.length < cells.length
  )
    return null;
  const isSize = words.some((word) => UNIT.test(word)) || amounts.some((cell) => SIZE.test(cell));
  if (isSize && !columns.has("memory")) return "memory";
  if (of === "variables") return lacking ?? null;
  if (of === "hosts") return lacking ?? (isSize ? null : "other");
  return isSize || columns.has("replicas") ? (lacking ?? "other") : "replicas";
}

/** How `--columns` names a header. It needs no quotes in a shell. */
const flagName = (header: string): string => partsOf(header).name || "-";

const MEANINGS: Readonly<Record<string, string>> = {
  other: "a count or a resource",
  replicas: "a count",
  placement: "a rule for where pods run",
};

function doubtAbout(
  header: string,
  field: string,
  { columns, of }: Sheet,
  file: string,
): ColumnDoubt {
  const name = flagName(header);
  const ignore = `--columns ignore=${name}`;
  const meaning = MEANINGS[field] ?? field;
  let advice = `Pass --columns ${of === "pods" ? "workload." : ""}${field}=${name}, or ${ignore}`;
  if (field === "other" || field === "placement") advice = `If it limits nothing, pass ${ignore}`;
  else if (field === "replicas" && of !== "pods")
    advice = `Write a row for each host, or pass ${ignore}`;
  else if (columns.has(field)) {
    const read = flagName(columns.get(field)?.header ?? "");
    advice =
      read === name
        ? "Remove one of the two columns of that name"
        : `Pass --columns ignore=${read},${of === "pods" ? "workload." : ""}${field}=${name} to read it instead, or ${ignore}`;
  }
  const what = `the ${of === "variables" ? "variable" : "column"} ${quoted(header)} of ${file}`;
  return { about: "pods", field, reason: `${what} was not read, and may be ${meaning}. ${advice}` };
}

/** Names the columns that were not read. Those that may be a count, a resource or a rule for placement also get a doubt. */
export function unreadColumns(
  sheets: readonly Sheet[],
  choice: ColumnChoice,
  file: string,
): { readonly leftOut: string[]; readonly doubts: ColumnDoubt[] } {
  const unread = new Set<string>();
  const places = new Set<string>();
  const doubts = new Map<string, ColumnDoubt>();
  for (const sheet of sheets) {
    const used = new Set([...sheet.columns.values()].map(({ index }) => index));
    for (const [index, header] of sheet.headers.entries()) {
      if (used.has(index)) continue;
      if (header !== "") unread.add(header);
      if (isIgnored(header, choice) || doubts.has(header)) continue;
      const field = suspectedField(sheet, index);
      if (field === null && !sheet.columns.has("zone") && isPlace(header, sheet))
        places.add(header);
      if (field !== null) doubts.set(header, doubtAbout(header, field, sheet, file));
    }
  }
  const noun = sheets[0]?.of === "variables" ? "variables" : "columns";
  const hints = [...places].map(
    (header) => `${quoted(header)}: if it is the zone, pass --columns zone=${flagName(header)}`,
  );
  const leftOut = unread.size === 0 ? [] : [`${noun}: ${listed([...unread])}`, ...hints];
  return { leftOut, doubts: [...doubts.values()] };
}
