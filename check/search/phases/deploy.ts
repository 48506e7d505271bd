/** Runs the drills of an upgrade: one run for the changes of the version, and one that kills the migration. */

import {
  DEPLOY_DRILLS,
  type Runner,
  type Subject,
  type TrialFinding,
} from "../../../sim/runs/index.js";
import {
  DEPLOY,
  hasAllRoutes,
  hasNextVersion,
  hasOnlyDeploy,
  hasOwnCheckouts,
  type Scenario,
  trialOf,
  withoutRollbacks,
} from "../../../sim/scenario/index.js";
import type { Check, CheckLimits, Trials } from "./state.js";
import { runOf, withoutAccepted } from "./trials.js";

/** @param mayDrill - whether the check makes runs beside its seeds */
export function hasDeploy(scenario: Scenario, mayDrill: boolean): boolean {
  const { workload, rehearsal } = scenario;
  if (workload === undefined || !hasNextVersion(scenario)) return false;
  const trial = trialOf(scenario);
  if (trial !== undefined && !hasAllRoutes(trial)) return trial.kind === "upgrade";
  return (
    hasOnlyDeploy(scenario) || (mayDrill && rehearsal === undefined && hasOwnCheckouts(scenario))
  );
}

/** The drill that has failed, if the check accepts that. */
export function acceptedDrillOf(trials: Trials | null | undefined): string | undefined {
  if (trials?.verdict.failed !== false) return undefined;
  return trials.result?.deploy?.find(({ outcome }) => outcome === "failed")?.name;
}

/** Whether each later run would only fail as an accepted drill has. After a failed rollback, the new version can still be tested. */
export const isBlocked = (trials: Trials | null | undefined): boolean =>
  ![undefined, DEPLOY_DRILLS.old as string].includes(acceptedDrillOf(trials));

/** Lets the later phases act as with `--no-rollback`. */
export function leaveOutRollbacks(check: Check, given: Subject): void {
  const { firstRun } = check;
  const subject = { ...given, scenario: withoutRollbacks(given.scenario) };
  check.subjects = [subject];
  check.firstRun = firstRun && { ...firstRun, subject };
}

/** A failure for which `takesAccepted` is true does not count. */
export async function runDeploy(
  runner: Runner,
  given: Subject,
  limits: CheckLimits,
  _time: unknown,
  takesAccepted: (finding: TrialFinding) => boolean,
): Promise<Trials> {
  const trial = trialOf(given.scenario);
  const isChosen = trial?.kind === "upgrade";
  const run = runOf(runner, given, limits);
  limits.onTrials?.("replacing the old version by the new one");
  const all = await run(DEPLOY[isChosen ? trial.part : "drills"]);
  const { result } = all;
  const [failure] = result?.failures ?? [];
  if (result === undefined || all.limit !== undefined || isChosen)
    return withoutAccepted(all, takesAccepted);
  if (failure?.isOfStep && result.trials === 1) {
    limits.onTrials?.("replacing the old version by itself");
    const control = await run(DEPLOY.control);
    const [own] = control.result?.failures ?? [];
    // A command that also creates an account fails at its second run, in any version.
    if (own?.isOfStep) {
      const limit = `even the old version cannot be deployed twice: ${own.what}. Let that command succeed if its work is done`;
      return { ...withoutAccepted(control, () => true), result: undefined, limit };
    }
  }
  const open = withoutAccepted(all, takesAccepted);
  const hasFailed = all.verdict.failed && acceptedDrillOf(open) !== DEPLOY_DRILLS.old;
  if (hasFailed || !result.writesAtStart) return open;
  limits.onTrials?.("killing the migration");
  const { deploy: rows = [], warnings = [] } = (await run(DEPLOY.kills)).result ?? {};
  const deploy = result.deploy?.toSpliced(result.trials, 0, ...rows) ?? [];
  return {
    ...open,
    result: {
      ...(open.result ?? result),
      deploy,
      trials: result.trials + rows.length,
      warnings: [...result.warnings, ...warnings],
    },
  };
}
