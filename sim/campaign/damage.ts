import type { InvariantMode } from "../../core/cluster/index.js";
import { isEarlyWarning } from "../../core/selfcheck/checks/index.js";
import type { Scenario } from "../scenario/index.js";
import type { Runner } from "./pool.js";
import type { RunVerdict } from "./run.js";

/** Where and how long to look for damage. */
export interface DamageSearch {
  readonly scenario: Scenario;
  readonly invariants?: InvariantMode;
  /** Most runs. */
  readonly runsMax: number;
  /** Returns whether the time is over. */
  readonly isOver?: () => boolean;
  /** Called after each run. */
  readonly onRun?: (runs: number) => void;
}

/** Whether a run broke nothing but rules inside programs, of which users notice nothing. */
export function isOnlyWarning({ broken, crash }: RunVerdict): boolean {
  return crash === null && broken.length > 0 && broken.every(isEarlyWarning);
}

/**
 * Looks for the damage that an early warning announces: the same run goes on after the warning, and then the next seeds
 * run. Returns the first run that has the same warning and then damage, with only the damage in `broken`; null if there is
 * none within the limits.
 */
export async function findDamage(
  pool: Runner,
  { scenario, invariants, runsMax, isOver, onRun }: DamageSearch,
  warning: RunVerdict,
): Promise<RunVerdict | null> {
  const found: RunVerdict[] = [];
  const mode = invariants === undefined ? {} : { invariants };
  let runs = 0;
  const lane = async (): Promise<void> => {
    while (found.length === 0 && runs < runsMax && isOver?.() !== true) {
      const seed = warning.seed + runs++;
      const verdict = await pool.run({ scenario, seed, plan: null, ends: "damage", ...mode });
      const damage = verdict.broken.filter((name) => !isEarlyWarning(name));
      const isSame = verdict.broken.some((name) => warning.broken.includes(name));
      if (isSame && damage.length > 0) found.push({ ...verdict, broken: damage });
      onRun?.(runs);
    }
  };
  await Promise.all(Array.from({ length: pool.size }, lane));
  return found.sort((left, right) => left.seed - right.seed)[0] ?? null;
}
