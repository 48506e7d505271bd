import {
  type CapacityForecast,
  type GrowingPool,
  type Growth,
  PERIOD_MONTHS,
} from "../../core/operate/capacity/index.js";
import { counted, labelled, printable } from "../../core/view/index.js";
import { nodeSizeText } from "./amount-text.js";
import { costText, eventsOf } from "./found-text.js";

type Row = readonly [label: string, text: string];

const total = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);

/** The nodes of a pool at the end of a period. Before period 0, they are those of the inventory. */
const nodesAt = ({ nodes, periods }: GrowingPool, at: number): readonly number[] =>
  periods[at]?.nodes ?? nodes;

export const nodeCount = (pools: readonly GrowingPool[], at: number): number =>
  total(pools.flatMap((pool) => nodesAt(pool, at)));

export const periodText = ({ dates, period }: Growth, at: number): string =>
  at === 0 ? "today" : `in ${period} ${at} (${dates[at - 1]} to ${dates[at]})`;

/** A node group with several instance types is one pool for each. */
export function poolTitle(pool: GrowingPool, { pools }: Growth): string {
  if (pool.name === null && pools.length === 1) return "the cluster";
  const namesakes = pools.filter(({ name }) => name === pool.name);
  const kind = pool.type.name ?? `kind ${namesakes.indexOf(pool) + 1}`;
  if (pool.name === null) return `the pool of ${kind}`;
  return `pool ${pool.name}${namesakes.length > 1 ? ` (${kind})` : ""}`;
}

/** What holds if no pool runs out. */
export function growthClaim({ buys, dates, pools }: Growth): string {
  const more = nodeCount(pools, dates.length - 1) - nodeCount(pools, -1);
  const nodes = `with ${counted(more, "more node")}${buys ? "" : " from autoscalers"}, `;
  return `${more > 0 ? nodes : ""}no pool runs out until ${dates.at(-1)}`;
}

/** The answer to `--growth`, below the verdict. */
export function growthText(forecast: CapacityForecast, growth: Growth): string {
  const rows = [
    ...outlookRows(growth),
    ...purchaseRows(forecast, growth),
    ...basisRows(forecast, growth),
  ];
  return labelled(rows.map(([label, text]) => [label, printable(text)])).join("\n");
}

/** When each pool runs out, the earliest first. */
export function outlookRows(growth: Growth): Row[] {
  const { dates, doubts, pools } = growth;
  const end = dates.length - 1;
  const sure = Math.max(0, Math.min(end, ...doubts.map(({ period }) => period - 1)));
  const byDate = pools.toSorted(
    (a, b) => (a.breaks?.period ?? end + 1) - (b.breaks?.period ?? end + 1),
  );
  const rows = byDate.map((pool): Row => {
    const { breaks } = pool;
    const [before, after] = [nodeCount([pool], -1), nodeCount([pool], end)];
    const nodes = after > before ? `${before} to ${after} nodes` : counted(before, "node");
    const head = `${poolTitle(pool, growth)}${breaks === null ? `, ${nodes},` : ""}`;
    if (breaks === null && doubts.length > 0)
      return ["may last", `${head} but that is unknown from ${dates[sure]}`];
    if (breaks === null) return ["lasts", `${head} until ${dates[end]}`];
    return ["runs out", `${head} ${periodText(growth, breaks.period)}: ${breaks.detail}`];
  });
  // The property names the first doubt, unless a pool runs out.
  const unnamed = doubts.slice(pools.some(({ breaks }) => breaks) ? 0 : 1);
  return [
    ...rows,
    ...unnamed.map(
      ({ detail, period }): Row => ["unsure", `${periodText(growth, period)}, ${detail}`],
    ),
  ];
}

/** The nodes that each pool gets for a period, such as "3 × m6i.xlarge for pool web (2 in a, 1 in b)". */
export function purchasesOf({ resources }: CapacityForecast, growth: Growth, at: number): string[] {
  return growth.pools.flatMap((pool) => {
    const added = nodesAt(pool, at).map((count, i) => count - (nodesAt(pool, at - 1)[i] ?? 0));
    if (total(added) === 0) return [];
    const type = pool.type.name ?? nodeSizeText(pool.type.size, resources);
    const zones = added.flatMap((count, i) =>
      count > 0 ? `${count} in ${pool.zones[i] ?? "no zone"}` : [],
    );
    const each = new Set(added).size === 1 ? `${added[0]} in each zone` : zones.join(", ");
    const where = added.length > 1 ? ` (${each})` : "";
    return `${total(added)} × ${type} for ${poolTitle(pool, growth)}${where}`;
  });
}

/** Nodes must be there when their period begins. */
function purchaseRows(forecast: CapacityForecast, growth: Growth): Row[] {
  const { buys, costs, dates, period, pools, prices } = growth;
  const rows = dates.flatMap((_, at): Row[] => {
    const purchases = buys ? purchasesOf(forecast, growth, at) : [];
    if (purchases.length === 0) return [];
    const when = at === 0 ? "now, for today's pods" : `by ${dates[at - 1]}, for ${period} ${at}`;
    const sum = `${counted(nodeCount(pools, at), "node")} in all, ${costText(costs[at] as number, prices)}`;
    return [`${when}: ${sum}`, ...purchases.map((text) => `  ${text}`)].map((text) => [
      "buy",
      text,
    ]);
  });
  if (buys ? rows.length > 0 : prices === null) return rows;
  const [first = 0, last = 0] = [costs[0], costs.at(-1)];
  const later = last === first ? "" : `, and ${costText(last, prices)} by ${dates.at(-1)}`;
  return [["cost", `${costText(first, prices)} today${later}`]];
}

/** What the dates rest on. */
export function basisRows(forecast: CapacityForecast, growth: Growth): Row[] {
  const { buys, period, pools } = growth;
  const byRate = Map.groupBy(pools, ({ rate }) => {
    if (rate === null) return "none, for lack of workloads with requests";
    const percent = Number((100 * (rate.monthly ** PERIOD_MONTHS[period] - 1)).toFixed(1));
    const source = rate.historyDays === undefined ? "" : `, from ${rate.historyDays} days of usage`;
    return `${percent} % per ${period}${source}`;
  });
  const events = ["a place for each pod", ...eventsOf(forecast)];
  const more = events.length === 1 ? "; add --lose host --down 1 to keep a reserve" : "";
  return [
    ...[...byRate].map(([rate, some]): Row => {
      const titles = some.map((pool) => poolTitle(pool, growth)).join(", ");
      return ["growth", byRate.size === 1 ? rate : `${titles}: ${rate}`];
    }),
    ["checked", `${events.join(", ")}${buys ? "; without new nodes from an autoscaler" : more}`],
    ["assumed", "workloads grow by replicas of today's size, which no quota limits"],
    ...(events.length > 1
      ? [["assumed", "future losses and drains take their likely course"] as const]
      : []),
    ...forecast.leftOut.map((text): Row => ["left out", text]),
  ];
}
