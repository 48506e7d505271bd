import { createGenerator, type JudgedProperty } from "../../../kernel/index.js";
import { capacityForecast, forecastParts } from "../capacity-forecast.js";
import type { Cluster } from "../cluster.js";
import type { CapacityForecast, CapacityQuestion } from "../forecast.js";
import type { Inventory } from "../inventory.js";
import { type Harms, harmsOf, isWithin, worstOf } from "./harms.js";
import { changeOf, keyOf, type Plan, type TypedPool } from "./plan.js";

/** Judges a forecast by the properties that decide the verdict. */
export type Judge = (forecast: CapacityForecast) => readonly JudgedProperty[];

/** A limit on the update or the quorum is open in a part that has no loss or no batch, and is judged in the others. */
export const judgePart = (judge: Judge, part: CapacityForecast): JudgedProperty[] =>
  judge(part).filter(
    ({ name }) => name !== "quorum" && (name !== "update" || part.rolling !== null),
  );

/** A plan with its whole forecast. */
export interface Tried {
  readonly forecast: CapacityForecast;
  readonly harms: Harms;
}

/** Simulates plans, and remembers the results. */
export class Trials {
  /** The number of simulations. */
  count = 0;
  readonly #inventory: Inventory;
  readonly #question: CapacityQuestion;
  readonly #pools: readonly TypedPool[];
  readonly #judge: Judge;
  readonly #whole = new Map<string, Tried>();

  constructor(
    inventory: Inventory,
    question: CapacityQuestion,
    pools: readonly TypedPool[],
    judge: Judge,
  ) {
    this.#inventory = inventory;
    this.#question = question;
    this.#pools = pools;
    this.#judge = judge;
  }

  /** @param placement - a seed. With it other hosts go, and mostly all workloads are then deployed again */
  questionFor(plan: Plan, placement?: number): CapacityQuestion {
    if (placement === undefined) return { ...this.#question, ...changeOf(this.#pools, plan) };
    const change = changeOf(this.#pools, plan, createGenerator(placement, "packing"));
    const isDeployed = placement % 3 > 0 || change.without.length === 0;
    return { ...this.#question, ...change, ...(isDeployed && { deploySeed: placement }) };
  }

  /** The forecast with the verdict that the command would give for a plan. For another placement, it only looks for room. */
  whole(plan: Plan, placement?: number): Tried {
    const key = `${keyOf(plan)} ${placement}`;
    let tried = this.#whole.get(key);
    if (tried === undefined) {
      this.count++;
      const depth = placement === undefined ? "verdict" : "room";
      const forecast = capacityForecast(this.#inventory, this.questionFor(plan, placement), depth);
      tried = { forecast, harms: harmsOf(forecast, this.#judge(forecast)) };
      this.#whole.set(key, tried);
    }
    return tried;
  }

  /** The harms on the likely course of all losses and drains, and the parts of the forecast that have any. */
  likely(plan: Plan): { readonly harms: Harms; readonly harmful: readonly CapacityForecast[] } {
    const parts = [...this.#parts(plan, this.#pools.keys())].filter(({ harms }) => harms.size > 0);
    return {
      harms: worstOf(parts.flatMap(({ harms }) => [...harms])),
      harmful: parts.map(({ forecast }) => forecast),
    };
  }

  /** Whether the likely course has only allowed harms. Of single hosts, it loses and drains only those of these pools. */
  isLikelyWithin(plan: Plan, allowed: Harms, pools: Iterable<number>): boolean {
    for (const { harms } of this.#parts(plan, pools)) if (!isWithin(harms, allowed)) return false;
    return true;
  }

  *#parts(plan: Plan, pools: Iterable<number>): Generator<Tried> {
    this.count++;
    const question = this.questionFor(plan);
    const watched = new Set(
      [...pools].flatMap((pool) => this.#pools[pool]?.parts.flatMap(({ hosts }) => hosts) ?? []),
    );
    const without = new Set(question.without);
    // The hosts of the changed cluster are those that are kept, and then the copies.
    const origins = [
      ...[...this.#inventory.hosts.keys()].filter((host) => !without.has(host)),
      ...(question.add ?? []).flatMap(({ count, like = [] }) =>
        Array<number>(count).fill(like[0] ?? -1),
      ),
    ];
    const fullestFirst = ({ podsOn }: Cluster): number[] =>
      origins
        .flatMap((origin, host) => (watched.has(origin) ? host : []))
        .sort((a, b) => (podsOn[b]?.length ?? 0) - (podsOn[a]?.length ?? 0));
    for (const forecast of forecastParts(this.#inventory, question, fullestFirst)) {
      yield { forecast, harms: harmsOf(forecast, judgePart(this.#judge, forecast)) };
    }
  }
}
