/** A second search for the cheapest nodes. It shares nothing with `findNodes` but the forecast and its verdict. */
import { readInventory, readPrices } from "../../../../adapters/inventory/index.js";
import { capacityProperties } from "../../../../check/plan/index.js";
import { judgeProperties } from "../../../../core/kernel/index.js";
import { forecastParts } from "../../../../core/operate/capacity/capacity-forecast.js";
import {
  type CapacityQuestion,
  capacityForecast,
  findNodes,
  type Inventory,
} from "../../../../core/operate/capacity/index.js";
import { accept } from "../../../terminal/refuse.js";
import { type CapacityFlags, readQuestion } from "../capacity-answer.js";
import { type GeneratedCluster, type Machine, pricesText } from "./generated-clusters.js";

/** The nodes of one pool in one zone. */
interface Group {
  readonly pool: number;
  readonly zone: number;
  readonly count: number;
  readonly machine: Machine;
}

/** Some nodes, as the flags that ask for them. */
interface Choice {
  readonly cost: number;
  readonly groups: readonly Group[];
  readonly without: readonly string[];
  readonly add: readonly string[];
}

export interface Comparison {
  /** Whether a forecast of its own confirms the nodes of `findNodes`. */
  readonly holds: boolean;
  readonly found: number;
  /** The lowest cost of any nodes that hold, with those that were found. */
  readonly cheapest: number;
}

/** Prices are sums of floating-point numbers. */
const ROUNDING = 1e-9;

/** Tries all nodes that are cheaper than those of `findNodes`: each type, and each number in each zone, for each pool. */
export function compareWithExhaustive(cluster: GeneratedCluster): Comparison {
  const { flags, machines, pools } = cluster;
  const inventory = inventoryOf(cluster);
  const { prices } = accept(readPrices(pricesText(machines), "prices.csv"));
  const ask = (all: CapacityFlags): CapacityQuestion => accept(readQuestion(inventory, all));
  const { found, question } = findNodes(
    inventory,
    ask(flags),
    (each) => capacityProperties(each, inventory),
    prices,
  );
  // This search knows only one placement of the pods.
  const cost = found.cost.after - found.spare;
  const limit = cost - ROUNDING;
  const cheaper = pools
    .map((pool, i) =>
      [
        none(pool.zones.flat()),
        ...machines.flatMap((machine) => choicesOf(cluster, i, machine, limit)),
      ].filter((choice) => hasRoom(cluster, choice, i)),
    )
    .reduce((all, choices) => combined(all, choices, limit), [none([])])
    .filter((choice) => choice.cost > 0 && hasRoom(cluster, choice, null))
    .sort((a, b) => a.cost - b.cost);
  const best = cheaper.find(({ add, without }) => {
    const other = ask({ ...flags, add, without });
    return !breaksInPart(inventory, other) && passes(inventory, other);
  });
  return {
    holds: passes(inventory, question),
    found: cost,
    cheapest: best?.cost ?? cost,
  };
}

/** Whether the likely course of some loss or drain breaks a property. That is much faster to see than whether the forecast passes. */
export function breaksInPart(inventory: Inventory, question: CapacityQuestion): boolean {
  for (const part of forecastParts(inventory, question, ({ podsOn }) => [...podsOn.keys()])) {
    if (capacityProperties(part, inventory).some(({ state }) => state === "broken")) return true;
  }
  return false;
}

export const inventoryOf = ({ items }: Pick<GeneratedCluster, "items">): Inventory =>
  accept(readInventory(JSON.stringify({ kind: "List", items }), { file: "cluster.json" }));

export const passes = (inventory: Inventory, question: CapacityQuestion): boolean =>
  judgeProperties(capacityProperties(capacityForecast(inventory, question), inventory)).verdict ===
  "passed";

/** Whether the sums of the resources are enough, after each loss, for the pods of one pool, or of any. No other choice can hold. */
function hasRoom(
  { flags, needs }: GeneratedCluster,
  { groups }: Choice,
  pool: number | null,
): boolean {
  return (["cpu", "memory"] as const).every((resource) => {
    const sizeOf = (some: readonly Group[]): number =>
      some.reduce((sum, { count, machine }) => sum + count * machine[resource], 0);
    const losses = groups.map(({ machine, zone }) =>
      flags.lose === "zone"
        ? sizeOf(groups.filter((each) => each.zone === zone))
        : machine[resource],
    );
    const needed = needs.reduce((sum, need) => sum + (need.pool === pool ? need[resource] : 0), 0);
    return sizeOf(groups) - Math.max(0, ...losses) >= needed;
  });
}

const none = (without: readonly string[]): Choice => ({ cost: 0, groups: [], without, add: [] });

const combined = (some: readonly Choice[], others: readonly Choice[], limit: number): Choice[] =>
  some.flatMap((a) =>
    others
      .filter((b) => a.cost + b.cost < limit)
      .map((b) => ({
        cost: a.cost + b.cost,
        groups: [...a.groups, ...b.groups],
        without: [...a.without, ...b.without],
        add: [...a.add, ...b.add],
      })),
  );

/** At least one node in each zone. */
function choicesOf(
  { pools }: GeneratedCluster,
  number: number,
  machine: Machine,
  limit: number,
): Choice[] {
  const pool = pools[number] as GeneratedCluster["pools"][number];
  const inZone = (names: readonly string[], zone: number): Choice[] =>
    Array.from({ length: Math.floor(limit / machine.price) }, (_, i) => {
      const count = i + 1;
      const kept = machine === pool.machine ? Math.min(count, names.length) : 0;
      const add =
        count > kept
          ? [`${count - kept}:cpu=${machine.cpu},memory=${machine.memory}Gi@${names[0]}`]
          : [];
      return {
        cost: count * machine.price,
        groups: [{ pool: number, zone, count, machine }],
        without: names.slice(kept),
        add,
      };
    });
  return pool.zones.map(inZone).reduce((all, choices) => combined(all, choices, limit));
}
