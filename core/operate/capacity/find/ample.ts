import type { CapacityForecast, Unplaced } from "../forecast.js";
import type { PoolNodes } from "../found.js";
import { type Harms, isWithin } from "./harms.js";
import { type Plan, sum, type TypedPool, todayOf } from "./plan.js";
import type { Trials } from "./trials.js";

/** The largest cluster that Kubernetes supports, which is also the most that `--add` takes. */
export const NODES_MAX = 5_000;

/** A plan with so many nodes that its harms are those which no node mends. */
export interface Ample {
  readonly plan: Plan;
  /** Those of the likely course. */
  readonly harms: Harms;
}

/** Twice the nodes are enough for the loss of one of two zones. Two more make room for rules such as one replica on each node. */
export const doubled = ({ nodes, type }: PoolNodes): PoolNodes => ({
  type,
  nodes: nodes.map((count) => 2 * count + 2),
});

/** Adds nodes to each pool, and takes larger ones, for as long as that mends any harm. */
export function amplePlan(pools: readonly TypedPool[], trials: Trials): Ample {
  let plan: Plan = pools.map(todayOf).map(doubled);
  let { harmful, harms } = trials.likely(plan);
  for (let isBetter = true; isBetter;) {
    isBetter = false;
    for (const next of largerPlans(pools, plan, harmful, harms)) {
      const tried = trials.likely(next);
      isBetter = isWithin(tried.harms, harms) && !isWithin(harms, tried.harms);
      if (!isBetter) continue;
      plan = next;
      ({ harmful, harms } = tried);
      break;
    }
  }
  return { plan, harms };
}

/** The plans that may mend a harm. */
function largerPlans(
  pools: readonly TypedPool[],
  plan: Plan,
  harmful: readonly CapacityForecast[],
  harms: Harms,
): Plan[] {
  const reasons = harmful.flatMap(unplacedIn).flatMap((unplaced) => unplaced.reasons);
  const isShort = harms.has("fit: pods");
  const needsMore = isShort || reasons.some(({ fitsNewNode }) => fitsNewNode !== false);
  const needsLarger =
    isShort ||
    reasons.some(({ fitsNewNode, reason }) => !fitsNewNode && reason.kind === "resource");
  const more = plan.map(doubled);
  const plans = needsMore && sum(more.flatMap(({ nodes }) => nodes)) <= NODES_MAX ? [more] : [];
  for (const [i, { types }] of needsLarger ? pools.entries() : []) {
    const { nodes, type: present } = plan[i] as PoolNodes;
    const larger = types.filter(({ size }) =>
      Object.entries(size).some(([name, amount]) => amount > (present.size[name] ?? 0)),
    );
    plans.push(...larger.map((type) => plan.with(i, { type, nodes })));
  }
  return plans;
}

/** The pods without a place at rest, in each loss and in the worst batch. */
export const unplacedIn = ({ losses, rolling, waiting }: CapacityForecast): Unplaced[] => [
  waiting,
  ...losses.flatMap((domain) => domain.losses.map(({ unplaced }) => unplaced)),
  ...(rolling === null ? [] : [rolling.worst.unplaced]),
];
