/** What `--growth` and `--horizon` say. */
import { existsSync } from "node:fs";
import { readUsage, wholeFile } from "../../../adapters/inventory/index.js";
import {
  type GrowthQuestion,
  type GrowthRate,
  HISTORY_DAYS_MIN,
  PERIOD_MONTHS,
  trendOf,
} from "../../../core/operate/capacity/index.js";
import { namesText } from "../../../core/view/index.js";
import { invalid } from "../../flags/option-table.js";
import { keepInput } from "../../output/index.js";
import { accept, orRefuse, refuseIn } from "../../terminal/refuse.js";

const UNITS: readonly (readonly [name: RegExp, months: number])[] = [
  [/^(?:w|wk|week(?:s|ly)?)$/i, 12 / 52.1775],
  [/^(?:m|mo|month(?:s|ly)?)$/i, 1],
  [/^(?:q|qtr|quarter(?:s|ly)?)$/i, 3],
  [/^(?:y|yr|year(?:s|ly)?|annually)$/i, 12],
];

const monthsIn = (unit = ""): number | undefined => UNITS.find(([name]) => name.test(unit))?.[1];

const HORIZON_MONTHS = { usual: 24, most: 120 } as const;

/** Reads a time such as `2y` or `18 months`, in months. */
export function readHorizon(text: string): number {
  const [, count = "", unit] = /^\s*(\d+(?:[.,]\d+)?)\s*([a-z]+)\s*$/i.exec(text) ?? [];
  const months = Number(count.replace(",", ".")) * (monthsIn(unit) ?? 0);
  return months > 0 && months <= HORIZON_MONTHS.most
    ? months
    : invalid("expected a time of up to ten years, such as 2y, 6q or 18mo.");
}

const RATE = /^(?:(.+?)\s*=\s*)?\+?(\d+(?:[.,]\d+)?)\s*%\s*(?:\/|per |an? )?\s*([a-z]+)$/i;

/** By the name of a pool, or by null for all others. */
type Rates = Map<string | null, GrowthRate>;

/**
 * Ends the program if a value is neither a rate nor a history, or later if a pool has no rate.
 *
 * @param pools - the names of the cluster's pools and node groups
 */
export function readGrowth(
  values: readonly string[],
  horizonMonths: number = HORIZON_MONTHS.usual,
  pools: readonly string[],
): Omit<GrowthQuestion, "buys"> {
  const typed: Rates = new Map();
  const measured: Rates = new Map();
  let period: GrowthQuestion["period"] = "quarter";
  for (const text of values) {
    const [, pool = null, percent = "", unit] = RATE.exec(text.normalize("NFKC").trim()) ?? [];
    const months = monthsIn(unit);
    if (months === undefined) {
      addHistory(measured, text, pools);
      continue;
    }
    if (pool !== null) refuseUnknown("--growth", pool, pools);
    if (typed.has(pool))
      refuseIn("--growth", `a second rate, "${text}"`, "one for each pool", "Leave one out.");
    typed.set(pool, { monthly: (1 + Number(percent.replace(",", ".")) / 100) ** (1 / months) });
    if (months < PERIOD_MONTHS.quarter) period = "month";
  }
  const rateOf = (names: readonly string[]): GrowthRate =>
    fastest(names.map((name) => typed.get(name))) ??
    fastest(names.map((name) => measured.get(name))) ??
    measured.get(null) ??
    typed.get(null) ??
    refuseIn(
      "--growth",
      `no rate for ${names[0] === undefined ? "the hosts without a pool" : `the pool ${names[0]}`}`,
      "a rate for each pool",
      "Add one for all other pools, such as --growth 0%/year.",
    );
  const step = PERIOD_MONTHS[period];
  const today = Temporal.PlainDate.from(new Date().toISOString().slice(0, 10));
  const dates = Array.from({ length: Math.ceil(horizonMonths / step) + 1 }, (_, i) =>
    today.add({ months: i * step }).toString(),
  );
  return { rateOf, period, dates };
}

const fastest = (rates: readonly (GrowthRate | undefined)[]): GrowthRate | undefined =>
  rates.filter((rate) => rate !== undefined).sort((a, b) => b.monthly - a.monthly)[0];

function refuseUnknown(where: string, pool: string, pools: readonly string[]): void {
  if (pools.includes(pool)) return;
  const advice = pools.length === 0 ? "Leave it out." : `Known: ${namesText(pools, 20)}.`;
  refuseIn(where, `the pool "${pool}"`, "a pool of the cluster", advice);
}

/** Of several series for one pool, such as its CPU and its memory, the fastest counts. */
function addHistory(rates: Rates, path: string, pools: readonly string[]): void {
  if (!existsSync(path)) {
    const expected = "a rate such as 30%/quarter or web=5%/month, or a file with past usage";
    refuseIn("--growth", `"${path}"`, expected, "Give a percentage from 0, and its period.");
  }
  const { content, file } = orRefuse(() => wholeFile(path));
  keepInput(path);
  for (const { labels, pool, samples } of accept(readUsage(content, file))) {
    if (pool !== null) refuseUnknown(file, pool, pools);
    const name = pool ?? labels.find((label) => pools.includes(label)) ?? null;
    const rate =
      trendOf(samples) ??
      refuseIn(
        file,
        `too short a history of ${name ?? labels[0] ?? "usage"}`,
        `amounts above 0 over at least ${HISTORY_DAYS_MIN} days`,
        "Export a longer time, or give a rate such as --growth 30%/quarter.",
      );
    rates.set(name, fastest([rate, rates.get(name)]) ?? rate);
  }
}
