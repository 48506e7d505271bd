import type { Micros } from "../../../core/kernel/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import type { Problem } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Budget } from "./budget.js";
import { execute, sameProblems } from "./execute.js";

/** When a problem became certain: from then on, it happens with other random numbers, too. */
export interface Certainty {
  /** 0 if it is certain from the start. */
  readonly at: Micros;
  /** In how many of the runs it happens whose random numbers change a step earlier; null if `at` is 0. */
  readonly before: number | null;
  /** Number of runs at each time. */
  readonly seeds: number;
}

/** Runs at each time. */
const SEEDS = 5;

/** Halvings of the time until the problem. */
const STEPS = 5;

/** Finds out from when on a problem was certain. Null if the budget ran out, or if it never was. */
export function certaintyOf(
  origin: RunOrigin,
  { store }: Timeline,
  problem: Problem,
  budget: Budget,
): Certainty | null {
  const count = (at: Micros): number | null => {
    let found = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const timeline = execute(origin, budget, { at, seed });
      if (timeline === null) return null;
      if (sameProblems(timeline, problem).length > 0) found++;
    }
    return found;
  };
  const first = count(0);
  if (first === null) return null;
  if (first === SEEDS) return { at: 0, before: null, seeds: SEEDS };
  let [before, low, high] = [first, 0, store.at(problem.index)];
  for (let step = 0; step < STEPS; step++) {
    const middle = Math.round((low + high) / 2);
    const found = count(middle);
    if (found === null) return null;
    if (found === SEEDS) high = middle;
    else [before, low] = [found, middle];
  }
  return { at: high, before, seeds: SEEDS };
}
