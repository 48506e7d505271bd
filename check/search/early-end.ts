import { type Micros, SECOND } from "../../core/kernel/index.js";
import { layoutOf } from "../../sim/daemons/index.js";
import { type Subject, testAmong } from "../../sim/runs/index.js";

/** The first seeds run to their end, so a short check judges each `eventually` in all of them. After those, one in so many does. */
const WHOLE_SEEDS = 20;
const WHOLE_EVERY = 8;

/** The time in which the damage of the last faults can still show. */
const AFTERMATH: Micros = 3 * SECOND;

/**
 * When a seed of daemons alone with a nemesis ends; null if it runs to the end of its scenario. The calm time has more than half of the steps of a
 * run, and most mistakes show before it.
 *
 * @param position - of the seed in its check, from 0
 */
export function earlyEndOf({ scenario, properties }: Subject, position: number): Micros | null {
  const { faults, duration } = scenario;
  if (position < WHOLE_SEEDS || position % WHOLE_EVERY === 0 || faults.kind !== "budget")
    return null;
  if (testAmong(properties?.list) !== undefined) return null;
  if (!faults.budget.allowances.some(({ kind }) => kind === "nemesis")) return null;
  // Whole hosts get few seeds, and their harm shows in a recovery that never comes.
  if (layoutOf(scenario) === null) return null;
  const lastAction = scenario.timeline.at(-1)?.at ?? 0;
  const judged = (properties?.list ?? []).filter(({ kind }) => kind !== "eventually");
  const longestException = Math.max(0, ...judged.map(({ within }) => within));
  const end = Math.max(faults.budget.until, lastAction) + longestException + AFTERMATH;
  return end < duration ? end : null;
}
