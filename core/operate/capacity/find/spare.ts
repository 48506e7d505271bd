/** The search ends at the fewest nodes for one placement of the pods, often a lucky one. This adds the nodes that others need. */
import type { PoolNodes } from "../found.js";
import type { Inventory } from "../inventory.js";
import { doubled, unplacedIn } from "./ample.js";
import { type Harms, HOST_IN_DOUBT, isWithin } from "./harms.js";
import { type Plan, sum, type TypedPool } from "./plan.js";
import type { Trials, Tried } from "./trials.js";

/** A plan with the nodes that other placements need. */
export interface Spared {
  readonly plan: Plan;
  /** So many placements in a row had room, apart from `cramped`. */
  readonly placements: number;
  /** The numbers of the pools that lack room in some placement even with twice the nodes. They get no spare nodes. */
  readonly cramped: readonly number[];
}

/** Placements times pods, so that each machine gives the same answer. */
const WORK_MAX = 24_000;
const PLACEMENTS = { min: 4, max: 30 } as const;

/** A pool that lacks room grows by this share in each zone, and by at least one node in the zones of the pods that lack it. */
export const STEP = 1 / 15;

/** A few placements miss a rare lack of room, so a pool that has grown ends with one more node in each zone that has so many. */
const MARGIN_FROM = 8;

/** @param allowed - the harms that no nodes mend */
export function addSpareNodes(
  inventory: Inventory,
  pools: readonly TypedPool[],
  trials: Trials,
  start: Plan,
  allowed: Harms,
): Spared {
  const affordable = Math.floor(WORK_MAX / inventory.pods.length);
  const placements = Math.max(PLACEMENTS.min, Math.min(PLACEMENTS.max, affordable));
  const cramped = new Set<number>();
  let plan = start;
  for (let seed = 1, passed = 0; passed < placements; seed++) {
    const tried = trials.whole(plan, seed);
    const short = isWithin(tried.harms, allowed) ? [] : shortHosts(inventory, tried, allowed);
    // The nodes of a lost zone don't help, so then all zones grow.
    const isZonal = tried.forecast.losses.every(({ domain }) => domain === "host");
    const needy = new Set(short.flatMap((host) => poolsFor(host, pools, plan)));
    passed = needy.isSubsetOf(cramped) ? passed + 1 : 0;
    for (const pool of needy.difference(cramped)) {
      const { parts } = pools[pool] as TypedPool;
      const isShort = parts.map(({ hosts }) => hosts.some((host) => short.includes(host)));
      const grown = withMore(plan[pool] as PoolNodes, (count, part) =>
        Math.max(
          Math.floor(count * STEP),
          Number(!isZonal || isShort[part] || !isShort.includes(true)),
        ),
      );
      const first = start[pool] as PoolNodes;
      if (sum(grown.nodes) > sum(doubled(first).nodes)) cramped.add(pool);
      plan = plan.with(pool, cramped.has(pool) ? first : grown);
    }
  }
  plan = plan.map((nodes, pool) => (nodes === start[pool] ? nodes : withMore(nodes, marginOf)));
  return { plan, placements, cramped: [...cramped] };
}

const marginOf = (count: number): number => Number(count >= MARGIN_FROM);

const withMore = (
  { nodes, type }: PoolNodes,
  more: (count: number, part: number) => number,
): PoolNodes => ({ type, nodes: nodes.map((count, part) => count + more(count, part)) });

/** The pool of a host, or those that take its pods if the plan removes it. */
function poolsFor(host: number, pools: readonly TypedPool[], plan: Plan): number[] {
  const own = pools.findIndex(({ parts }) => parts.some(({ hosts }) => hosts.includes(host)));
  const hasNodes = (pool: number): boolean => sum(plan[pool]?.nodes ?? []) > 0;
  return hasNodes(own) ? [own] : [...(pools[own]?.rivals ?? pools.keys())].filter(hasNodes);
}

/**
 * Today's hosts of the pods that lack room or may lack it, and -1 if the lack has no host. Other harm of a placement, such as two
 * replicas on one node, is left out, because its fix is a rule of the workload.
 */
function shortHosts({ kubernetes, pods }: Inventory, tried: Tried, allowed: Harms): number[] {
  const isNew = (harm: string): boolean => (tried.harms.get(harm) ?? 0) > (allowed.get(harm) ?? 0);
  // A doubt begins with the name of its pod.
  const doubted = tried.harms
    .keys()
    .filter(isNew)
    .map((harm) => harm.split(": ")[0]);
  const crowded = unplacedIn(tried.forecast).flatMap((each) =>
    kubernetes === undefined ? each.pods : (each.crowded ?? []),
  );
  const names = new Set([...doubted, ...crowded]);
  const short = pods.filter(({ name }) => names.has(name)).map(({ host }) => host ?? -1);
  return isNew("fit: pods") || isNew(HOST_IN_DOUBT) ? [...short, -1] : short;
}
