import type { CapacityForecast, FoundNodes, PriceList } from "../../core/operate/capacity/index.js";
import { counted, labelled, namesText, printable } from "../../core/view/index.js";
import { nodeSizeText } from "./amount-text.js";

type Row = readonly [label: string, text: string];
type FoundPool = FoundNodes["pools"][number];
type PoolNodes = FoundPool["after"];

const countOf = ({ nodes }: PoolNodes): number => nodes.reduce((sum, count) => sum + count, 0);

const isChanged = ({ after, before }: FoundPool): boolean =>
  after.type !== before.type || after.nodes.join() !== before.nodes.join();

/**
 * The answer to `--find nodes`, below the verdict.
 *
 * @param prices - null if cores were counted
 */
export function foundText(
  forecast: CapacityForecast,
  found: NonNullable<CapacityForecast["found"]>,
  prices: PriceList | null,
): string {
  const { command, isCutShort, placements, pools, spare, unmended, untried } = found;
  const estimated = pools.flatMap(({ after }) =>
    after.type.isEstimated && countOf(after) > 0
      ? `pods may use ${nodeSizeText(after.type.size, forecast.resources)} of a ${after.type.name}, and their images run on it`
      : [],
  );
  const isRetyped = pools.some(
    ({ after, before }) => after.type !== before.type && countOf(after) > 0,
  );
  const unpriced =
    prices === null &&
    isRetyped &&
    "a core costs the same in every type. Give --prices to compare them";
  const rows = [
    ...pools.map((pool): Row => ["pool", poolText(pool, forecast)]),
    ...rowsOf("checked", [
      `${eventsOf(forecast).join(", ")}; without new nodes from an autoscaler`,
      `room in ${placements} other placements of the pods${spare > 0 ? `, which adds ${costText(spare, prices)}` : ""}`,
    ]),
    ...rowsOf("no help", [
      unmended.length > 0 &&
        `more nodes don't mend ${unmended.join(" and ")}, and these add no harm`,
    ]),
    ...rowsOf("assumed", [...new Set(estimated), unpriced]),
    ...rowsOf("not tried", [
      untried.length > 0 && `${namesText(untried)}, which no pool can take`,
      isCutShort && "some other types and trades between pools, which may be cheaper",
    ]),
    ...rowsOf("left out", forecast.leftOut),
  ];
  return [headline(found, prices), ...labelled([...rows, ["repeat", command]])].join("\n");
}

/** The pools that a search without prices changes, and then its sum. Empty if it changes none. */
export function changedPoolsText(found: FoundNodes, forecast: CapacityForecast): string[] {
  const pools = found.pools.filter(isChanged).map((pool) => poolText(pool, forecast));
  return pools.length === 0 ? [] : [...pools, headline(found, null)];
}

const rowsOf = (label: string, texts: readonly (string | false | undefined)[]): Row[] =>
  texts.flatMap((text): Row[] => (text ? [[label, printable(text)]] : []));

/** The currency and the period of prices; null if cores were counted. */
type CostUnit = Omit<PriceList, "prices"> | null;

const costNumber = (cost: number, unit: CostUnit): string =>
  unit === null ? String(cost) : cost.toFixed(cost < 10 ? 3 : 2);

/** Such as "USD per hour". Empty if the prices name neither. */
export function costUnitText(unit: CostUnit): string {
  if (unit === null) return "cores";
  return printable(`${unit.currency ?? ""} ${unit.period ? `per ${unit.period}` : ""}`.trim());
}

export const costText = (cost: number, unit: CostUnit): string =>
  `${costNumber(cost, unit)} ${costUnitText(unit)}`.trimEnd();

function headline({ cost, pools }: FoundNodes, prices: PriceList | null): string {
  const total = (side: "before" | "after"): number =>
    pools.reduce((sum, pool) => sum + countOf(pool[side]), 0);
  const costs = `${prices === null ? "with" : "for"} ${costText(cost.after, prices)}`;
  if (!pools.some(isChanged))
    return `Keep the ${counted(total("before"), "node")}, ${costs}: no cheaper set was found`;
  const percent = Math.round((100 * Math.abs(cost.after - cost.before)) / cost.before);
  const change =
    percent === 0 ? "" : ` (${percent} % ${cost.after < cost.before ? "less" : "more"})`;
  return `That takes ${counted(total("after"), "node")} ${costs}, in place of today's ${total("before")} ${prices === null ? "with" : "for"} ${costNumber(cost.before, prices)}${change}`;
}

function poolText(pool: FoundPool, { resources }: CapacityForecast): string {
  const { after, before, name, zones } = pool;
  const typed = (nodes: PoolNodes): string =>
    `${countOf(nodes)} × ${nodes.type.name ?? nodeSizeText(nodes.type.size, resources)}`;
  const head = name === null ? "" : `${name}: `;
  if (!isChanged(pool)) return printable(`${head}keep ${typed(before)}`);
  if (countOf(after) === 0) return printable(`${head}remove all ${typed(before)}`);
  const former = after.type === before.type ? String(countOf(before)) : typed(before);
  const each =
    new Set(after.nodes).size === 1
      ? `${after.nodes[0]} in each zone`
      : after.nodes.map((count, i) => `${count} in ${zones[i] ?? "no zone"}`).join(", ");
  return printable(
    `${head}${typed(after)} in place of ${former}${zones.length > 1 ? ` (${each})` : ""}`,
  );
}

/** The losses and the update that a forecast has simulated. */
export function eventsOf({ losses, rolling }: CapacityForecast): string[] {
  return [
    ...losses.map(({ domain }) => `the loss of any ${domain}`),
    ...(rolling === null ? [] : [`an update of ${counted(rolling.asked, "node")} at a time`]),
  ];
}
