import { capacityForecast } from "../capacity-forecast.js";
import type { CapacityForecast, CapacityQuestion } from "../forecast.js";
import type { FoundNodes, PoolNodes, Price } from "../found.js";
import type { Inventory } from "../inventory.js";
import { roomTest } from "./alternatives.js";
import { type Ample, amplePlan } from "./ample.js";
import { isWithin } from "./harms.js";
import { typesOf } from "./node-types.js";
import { costOf, type Plan, type TypedPool, todayOf } from "./plan.js";
import { poolsOf } from "./pools.js";
import { Search } from "./search.js";
import { addSpareNodes, type Spared } from "./spare.js";
import { type Judge, Trials } from "./trials.js";

/** The nodes that were found, and the evidence for them. */
export interface NodesAnswer {
  readonly found: FoundNodes;
  /** The question that was asked, with the hosts to remove and to add. */
  readonly question: CapacityQuestion;
  /** What `capacityForecast` answers to that question. */
  readonly forecast: CapacityForecast;
}

/** Trades and lists of alternatives end after this many trials times pods. It counts work and not time, so that each machine gives the same answer. */
const TRADE_WORK_MAX = 250_000;

/** So many trials are allowed for trades in any cluster. */
const TRADE_TRIALS_MIN = 20;

/** With more pods, a whole forecast takes too long to try the trades again with it. */
const RETRADED_PODS_MAX = 300;

/**
 * Finds cheap nodes under which the properties of `judge` hold. A property that ample nodes break too gets no further harm.
 * Autoscalers add nodes as in any forecast, so most callers pass `withFixedPools(inventory)`.
 *
 * @param prices - null to count cores, and to use only the types of the cluster
 * @throws RangeError if there are `unpricedTypes`
 */
export function findNodes(
  inventory: Inventory,
  question: CapacityQuestion,
  judge: Judge,
  prices: readonly Price[] | null,
): NodesAnswer {
  const untyped = poolsOf(inventory, question);
  const types = typesOf(inventory, untyped, prices);
  const pools = untyped.map((pool, i): TypedPool => ({ ...pool, types: types[i] ?? [] }));
  const trials = new Trials(inventory, question, pools, judge);
  const ample = amplePlan(pools, trials);
  const spared = (start: Plan): Spared =>
    addSpareNodes(inventory, pools, trials, start, ample.harms);
  const { isComplete, plan: least } = cheapestPlan(
    inventory,
    question,
    pools,
    trials,
    ample,
    spared,
  );
  const { cramped, placements, plan: roomy } = spared(least);
  // More nodes are not always better for the scheduler.
  const plan =
    [roomy, ...grownPlans(roomy, ample.plan)].find((each) => isSure(each, trials, ample)) ??
    ample.plan;
  const forecast = capacityForecast(inventory, trials.questionFor(plan));
  const offered = new Set(types.flat().map(({ name }) => name?.toLowerCase()));
  const found: FoundNodes = {
    pools: pools.map((pool, i) => ({
      name: pool.name,
      zones: pool.parts.map(({ zone }) => zone),
      before: todayOf(pool),
      after: plan[i] as PoolNodes,
    })),
    cost: { before: costOf(pools.map(todayOf)) / 1e6, after: costOf(plan) / 1e6 },
    placements,
    spare: (costOf(plan) - costOf(least)) / 1e6,
    unmended: judge(forecast).flatMap(({ name, state }) => (state === "held" ? [] : name)),
    untried: (prices ?? []).flatMap(({ type }) => (offered.has(type.toLowerCase()) ? [] : type)),
    trials: trials.count,
    ...(!isComplete && { isCutShort: true }),
  };
  const doubts = [
    ...(forecast.doubts ?? []),
    ...cramped.map((pool) => crampedDoubt(pools[pool]?.name)),
  ];
  return {
    found,
    question: trials.questionFor(plan),
    forecast: { ...forecast, ...(doubts.length > 0 && { doubts }) },
  };
}

const crampedDoubt = (pool?: string | null): string =>
  `after a deploy, pods${pool ? ` of the pool ${pool}` : ""} may lack room even on twice as many nodes`;

/** Whether the whole forecast has no harm beyond that of ample nodes. */
function isSure(plan: Plan, trials: Trials, ample: Ample): boolean {
  const { harms } = trials.whole(plan);
  // The whole forecast of ample nodes is the dearest of all, and seldom needed.
  return isWithin(harms, ample.harms) || isWithin(harms, trials.whole(ample.plan).harms);
}

/** Searches on the likely course, which is fast. Only the whole forecast decides, so its further harm makes the plan grow again. */
function cheapestPlan(
  inventory: Inventory,
  question: CapacityQuestion,
  pools: readonly TypedPool[],
  trials: Trials,
  ample: Ample,
  spared: (plan: Plan) => Spared,
): { readonly plan: Plan; readonly isComplete: boolean } {
  const isLarge = inventory.pods.length > RETRADED_PODS_MAX;
  const tradesMax = Math.max(
    TRADE_TRIALS_MIN,
    TRADE_WORK_MAX / Math.max(100, inventory.pods.length),
  );
  const isLikely = (plan: Plan, affected: Iterable<number>): boolean =>
    trials.isLikelyWithin(plan, ample.harms, affected);
  const improve = (search: Search, trialsMax: number): boolean => {
    search.shrink();
    const end = trials.count + trialsMax;
    const isComplete = search.trade(() => trials.count < end);
    // In a large cluster, lists mostly find lucky placements, whose gain the spare nodes take back.
    if (isLarge) return isComplete;
    search.tryAlternatives(
      () => end - trials.count,
      (some) => roomTest(inventory, question, some),
    );
    search.shrink();
    return isComplete;
  };
  const quick = new Search(pools, ample.plan, isLikely);
  quick.approach();
  const isComplete = improve(quick, tradesMax);
  // Spare nodes mostly mend that harm too, which saves a large cluster the second search.
  if (isSure(isLarge ? spared(quick.plan).plan : quick.plan, trials, ample))
    return { plan: quick.plan, isComplete };
  const holds = (plan: Plan, affected: Iterable<number>): boolean =>
    isLikely(plan, affected) && isSure(plan, trials, ample);
  const start = [...grownPlans(quick.plan, ample.plan)].find((plan) => holds(plan, pools.keys()));
  const careful = new Search(pools, start ?? ample.plan, holds);
  if (start === undefined) careful.approach();
  if (isLarge) {
    careful.shrink();
    return { plan: careful.plan, isComplete: false };
  }
  const isStillComplete = improve(careful, tradesMax / 2);
  return { plan: careful.plan, isComplete: isStillComplete };
}

/** The plan with 1, 2, 4 and more further nodes in each zone of each pool, while it is cheaper than ample nodes. */
function* grownPlans(plan: Plan, ample: Plan): Generator<Plan> {
  for (let more = 1; ; more *= 2) {
    const grown = plan.map(({ nodes, type }) => ({
      type,
      nodes: nodes.map((count) => count + more),
    }));
    if (costOf(grown) >= costOf(ample)) return;
    yield grown;
  }
}
