import type { JudgedProperty } from "../../../kernel/index.js";
import { forecastParts } from "../capacity-forecast.js";
import type { Cluster } from "../cluster.js";
import { batchesOf, type Harms, harmsOf, isWithin, type Judge, judgePart } from "../find/index.js";
import type { CapacityForecast, CapacityQuestion, Unplaced } from "../forecast.js";
import { groupsOf, poolName, sizedHosts } from "../groups.js";
import type { Inventory } from "../inventory.js";

/** A property that doesn't hold at rest, in one loss or in an update. */
export interface Shortage {
  readonly property: JudgedProperty;
  /** The pods without a place that a new host would take. Empty if the property is open, or if there is no such pod. */
  readonly pods: readonly string[];
  /** The zone or rack that is lost, in which new hosts don't help. */
  readonly lost?: { readonly domain: "zone" | "rack"; readonly name: string };
}

/** What is compared with a grown cluster. */
export interface Standard {
  readonly question: CapacityQuestion;
  readonly judge: Judge;
  /** The harms that ample nodes have today. */
  readonly allowed: Harms;
  /** The pods that have no place today. */
  readonly waiting: ReadonlySet<string>;
}

/** So many hosts of each pool and zone are lost and drained in the quick look, by each measure. */
const FULLEST = 2;

/**
 * Three looks at a cluster, each dearer than the one before: at rest, without its fullest hosts, and without each host. They
 * follow the likely course of each loss and drain. Trying other courses takes far longer, for pods whose places are a guess.
 */
export function* shortagesOf(inventory: Inventory, standard: Standard): Generator<Shortage[]> {
  const { allowed, judge, question } = standard;
  const parts = forecastParts(inventory, question, fullestHosts);
  yield shortagesAtRest(parts.next().value, standard);
  const inPart = (part: CapacityForecast): Shortage[] =>
    shortagesIn(part, judgePart(judge, part).filter(isAboutEvent), allowed);
  yield [...parts].flatMap(inPart);
  if (!question.lose.includes("host") && question.down === null) return;
  const ofHosts = { ...question, lose: question.lose.filter((domain) => domain === "host") };
  yield [...forecastParts(inventory, ofHosts, () => sizedHosts(inventory)).drop(1)].flatMap(inPart);
}

/** Pods that wait at rest would break this property in every part. */
const isAboutEvent = ({ name }: JudgedProperty): boolean => name !== "pending";

/** Those with the most pods, and those with the largest pod by each resource, which is the first to find no gap. */
function fullestHosts(cluster: Cluster): number[] {
  const { inventory, podsOn } = cluster;
  const keyOf = (host: number): string =>
    JSON.stringify([poolName(inventory, host), inventory.hosts[host]?.zone]);
  const largest = inventory.resources.map((_, i) =>
    podsOn.map((pods) => Math.max(0, ...pods.map((pod) => cluster.kindOf(pod).requests[i] ?? 0))),
  );
  const loads = [podsOn.map(({ length }) => length), ...largest];
  const fullest = groupsOf(sizedHosts(inventory), keyOf).flatMap((hosts) =>
    loads.flatMap((load) =>
      hosts.toSorted((a, b) => (load[b] ?? 0) - (load[a] ?? 0)).slice(0, FULLEST),
    ),
  );
  return [...new Set(fullest)];
}

/** The ordinary judge takes pods that wait at rest for a matter of today, and excuses them if there is an autoscaler. */
function shortagesAtRest(forecast: CapacityForecast, standard: Standard): Shortage[] {
  const { allowed, judge, question, waiting } = standard;
  const pods = forecast.waiting.pods.filter((pod) => !waiting.has(pod));
  const limit = question.limits?.find(({ kind }) => kind === "unplaced");
  if (pods.length <= (limit && "pods" in limit ? limit.pods : 0))
    return shortagesIn(forecast, judgePart(judge, forecast), allowed);
  const detail = "pods cannot be scheduled, even with all hosts";
  return [{ property: { name: "unplaced", state: "broken", detail }, pods }];
}

/** At most one. Harm that ample nodes have too doesn't count. */
function shortagesIn(
  part: CapacityForecast,
  properties: readonly JudgedProperty[],
  allowed: Harms,
): Shortage[] {
  const worse = properties.filter((each) => !isWithin(harmsOf(part, [each]), allowed));
  const property = worse.find(({ state }) => state === "broken") ?? worse[0];
  if (property === undefined) return [];
  if (property.state !== "broken") return [{ property, pods: [] }];
  const [{ domain = "host", losses = [] } = {}] = part.losses;
  const unplaced = [...losses, ...batchesOf(part)].map((event) => event.unplaced);
  const pods = [
    ...new Set((unplaced.length > 0 ? unplaced : [part.waiting]).flatMap(needingHosts)),
  ];
  const name = losses[0]?.name;
  return [{ property, pods, ...(domain !== "host" && name && { lost: { domain, name } }) }];
}

/** Pods that lack room come first, because the others may only wait for their own host or zone. */
function needingHosts({ crowded, pods, reasons }: Unplaced): readonly string[] {
  return crowded ?? (reasons.some(({ fitsNewNode }) => fitsNewNode !== false) ? pods : []);
}
