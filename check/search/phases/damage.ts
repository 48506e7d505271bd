import { isEarlyWarning } from "../../../core/checks/selfcheck/checks/index.js";
import type { Runner, RunVerdict, Subject } from "../../../sim/runs/index.js";
import { runSeeds, type SeedOptions } from "./seeds.js";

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
  runner: Runner,
  subject: Subject,
  warning: RunVerdict,
  limits: Pick<SeedOptions, "seeds" | "timeMs" | "onVerdict" | "signal">,
): Promise<RunVerdict | null> {
  const searching: Runner = {
    size: runner.size,
    async run(task, signal) {
      const verdict = await runner.run({ ...task, ends: "damage" }, signal);
      const damage = verdict.broken.filter((name) => !isEarlyWarning(name));
      const isSame = verdict.broken.some((name) => warning.broken.includes(name));
      return { ...verdict, broken: damage, failed: isSame && damage.length > 0 };
    },
  };
  const { tallies } = await runSeeds(searching, [subject], { ...limits, from: warning.seed });
  return tallies[0]?.firstFailed ?? null;
}
