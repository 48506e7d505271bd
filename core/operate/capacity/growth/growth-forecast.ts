import { capacityForecast } from "../capacity-forecast.js";
import { Cluster } from "../cluster.js";
import {
  amplePlan,
  costOf,
  harmsOf,
  type Judge,
  type Pool,
  poolsOf,
  sum,
  Trials,
  type TypedPool,
  todayOf,
  typesOf,
} from "../find/index.js";
import type { CapacityForecast, CapacityQuestion } from "../forecast.js";
import type { PriceList } from "../found.js";
import { poolName } from "../groups.js";
import type { Inventory } from "../inventory.js";
import { resized } from "../resize.js";
import {
  type GrowingPool,
  type Growth,
  type GrowthQuestion,
  PERIOD_MONTHS,
  type PoolPeriod,
} from "../timeline.js";
import { Course } from "./course.js";
import { type Demand, demandsOf, replicasFor } from "./demand.js";
import type { Standard } from "./shortages.js";
import { type Site, Supply } from "./supply.js";

/** The most that Kubernetes supports. */
const PODS_MAX = 150_000;

/** The names by which a pool can be given a rate: its own, then those of its node groups. */
function namesOf(inventory: Inventory, { name, parts }: Pool): string[] {
  const groups = parts.map(({ models }) => poolName(inventory, models[0] as number));
  return [...new Set([name, ...groups])].filter((each) => each !== null);
}

/** All names that `GrowthQuestion.rateOf` may be asked for. */
export const poolNames = (inventory: Inventory, question: CapacityQuestion): string[] => [
  ...new Set(poolsOf(inventory, question).flatMap((pool) => namesOf(inventory, pool))),
];

/**
 * The forecast for today, with its `growth`. If nodes may be bought, it is about the cluster with those that are needed today.
 *
 * @param list - null to count cores
 * @throws RangeError if there are `unpricedTypes`
 */
export function growthForecast(
  before: Inventory,
  asked: CapacityQuestion,
  { buys, dates, period, rateOf }: GrowthQuestion,
  judge: Judge,
  list: PriceList | null,
): CapacityForecast & { readonly growth: Growth } {
  const { inventory } = resized(before, asked);
  const question = { ...asked, add: [], without: [] };
  const untyped = poolsOf(inventory, question);
  const types = typesOf(inventory, untyped, list?.prices ?? null);
  const pools = untyped.map(
    (pool, i): TypedPool => ({ ...pool, types: types[i]?.slice(0, 1) ?? [] }),
  );
  const cluster = new Cluster(inventory, question.packing, question.seed);
  const demands = demandsOf(cluster, pools);
  const rates = pools.map((pool, i) =>
    demands[i]?.workloads.length ? rateOf(namesOf(inventory, pool)) : null,
  );
  const factorOf = (pool: number, at: number): number =>
    (rates[pool]?.monthly ?? 1) ** (at * PERIOD_MONTHS[period]);
  let forecast = capacityForecast(before, asked);
  const supply = new Supply(cluster, pools);
  const standard = standardOf(inventory, question, pools, judge, forecast);
  const course = new Course(inventory, supply, standard, buys);
  const addedBy: Site[][] = [];
  for (const at of dates.keys()) {
    const growing = [...demands.entries()].filter(([pool]) => !course.breaks.has(pool));
    const pods = growing.map(
      ([pool, { workloads }]) => workloads.flat().length * factorOf(pool, at),
    );
    if (sum(pods) > PODS_MAX) {
      const detail = `the cluster outgrows ${PODS_MAX} pods, and is not simulated further`;
      course.doubts.getOrInsert("size", { period: at, name: "size", detail });
    } else {
      const replicas = growing.flatMap(([pool, demand]) => {
        const earlier = replicasFor(demand, pool, factorOf(pool, Math.max(0, at - 1)));
        return replicasFor(demand, pool, factorOf(pool, at)).slice(earlier.length);
      });
      if (at === 0 || replicas.length > 0) course.advance(at, replicas);
    }
    if (at === 0 && buys && course.added.length > 0)
      forecast = capacityForecast(course.inventory, question);
    addedBy.push([...course.added]);
  }
  const described = pools.map((pool, i): GrowingPool => {
    const demand = demands[i] as Demand;
    const sites = supply.sites.filter((site) => site.pool === i);
    return {
      name: pool.name,
      zones: pool.parts.map(({ zone }) => zone),
      ...todayOf(pool),
      rate: rates[i] ?? null,
      resource: inventory.resources[demand.resource]?.name ?? "",
      periods: addedBy.map((added, at) => periodOf(demand, factorOf(i, at), sites, added)),
      breaks: course.breaks.get(i) ?? null,
    };
  });
  const costs = dates.map(
    (_, at) =>
      costOf(described.map(({ periods, type }) => ({ type, nodes: periods[at]?.nodes ?? [] }))) /
      1e6,
  );
  const doubts = [...course.doubts.values()];
  const prices = list && { currency: list.currency, period: list.period };
  return { ...forecast, growth: { period, dates, buys, pools: described, costs, prices, doubts } };
}

/** Harm that ample nodes have too, such as that of a StatefulSet with one replica, has no date. */
function standardOf(
  inventory: Inventory,
  question: CapacityQuestion,
  pools: readonly TypedPool[],
  judge: Judge,
  today: CapacityForecast,
): Standard {
  const standard = { question, judge, waiting: new Set(today.waiting.pods) };
  const harms = harmsOf(today, judge(today));
  if (harms.size === 0) return { ...standard, allowed: harms };
  const trials = new Trials(inventory, question, pools, judge);
  return { ...standard, allowed: amplePlan(pools, trials).harms };
}

function periodOf(
  { capacity, fixed, growing }: Demand,
  factor: number,
  sites: readonly Site[],
  added: readonly Site[],
): PoolPeriod {
  const nodes = sites.map(
    (site) => site.hosts.length + added.filter((each) => each === site).length,
  );
  const size = sum(nodes) / sum(sites.map(({ hosts }) => hosts.length));
  return {
    nodes,
    requested: Math.round(growing * factor + fixed * size),
    capacity: Math.round(capacity * size),
  };
}
