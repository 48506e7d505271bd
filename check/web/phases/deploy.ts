/** Runs the drills of an upgrade: one run for the changes of the version, and one that kills the migration. */

import {
  DEPLOY_DRILLS,
  type Runner,
  type Subject,
  type TrialFinding,
  type TrialsResult,
} from "../../../sim/runs/index.js";
import {
  DEPLOY,
  hasAllRoutes,
  hasNextVersion,
  hasOnlyDeploy,
  type Scenario,
  trialOf,
} from "../../../sim/scenario/index.js";
import type { Trials, WebLimits } from "./trials.js";
import { runOf, withoutAccepted } from "./trials.js";

/** @param mayDrill - whether the check makes runs beside its seeds */
export function hasDeploy(scenario: Scenario, mayDrill: boolean): boolean {
  const { workload, rehearsal } = scenario;
  if (workload === undefined || !hasNextVersion(scenario)) return false;
  const trial = trialOf(scenario);
  if (trial !== undefined && !hasAllRoutes(trial)) return trial.kind === "upgrade";
  return (
    hasOnlyDeploy(scenario) ||
    (mayDrill && rehearsal === undefined && scenario.procfile?.next !== undefined)
  );
}

/** The deploy that has failed, if the check accepts that. No later phase depends on the killed migration. */
export function acceptedDrillOf(trials: Trials | null | undefined): string | undefined {
  if (trials?.verdict.failed !== false) return undefined;
  const failed = trials.result?.deploy?.filter(({ outcome }) => outcome === "failed");
  return failed?.find(({ name }) => name !== DEPLOY_DRILLS.killed)?.name;
}

/** Whether each later run would only fail as an accepted drill has. After a failed rollback, the new version can still be tested. */
export const isBlocked = (trials: Trials | null | undefined): boolean =>
  ![undefined, DEPLOY_DRILLS.old as string].includes(acceptedDrillOf(trials));

/** A failure for which `takesAccepted` is true does not count. */
export async function runDeploy(
  runner: Runner,
  given: Subject,
  limits: WebLimits,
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
  const drilled = withoutAccepted(all, takesAccepted);
  if (drilled.verdict.failed || drilled.result === undefined) return drilled;
  const hasArrived = failure === undefined || acceptedDrillOf(drilled) === DEPLOY_DRILLS.old;
  if (!hasArrived || !result.writesAtStart) return drilled;
  limits.onTrials?.("killing the migration");
  return withKills(
    drilled,
    drilled.result,
    withoutAccepted(await run(DEPLOY.kills), takesAccepted),
  );
}

/** Adds the row of the run that has killed the migration. */
function withKills(drilled: Trials, result: TrialsResult, kills: Trials): Trials {
  const { deploy = [], failures = [], warnings = [], gaps = [] } = kills.result ?? {};
  // What the upgrade does even without a kill has been told.
  const isKnown = ({ cause }: TrialFinding): boolean =>
    result.warnings.some(({ what }) => what.includes(cause));
  const rows = warnings.some(isKnown)
    ? deploy.map(({ name, outcome }) => ({ name, outcome, text: "the kills add no harm" }))
    : deploy;
  const { first, doubts } = kills.verdict;
  const hasVerdict = kills.limit === undefined && rows.length > 0;
  const why = kills.limit ?? doubts?.untested[0] ?? first?.detail ?? "its run did not end";
  const ownGaps = hasVerdict ? [] : [`the drill that kills the migration has no verdict: ${why}`];
  return {
    ...(failures.length > 0 ? kills : drilled),
    result: {
      ...result,
      deploy: result.deploy?.toSpliced(result.trials, 0, ...rows) ?? [],
      trials: result.trials + Number(hasVerdict),
      failures,
      warnings: [...result.warnings, ...warnings.filter((each) => !isKnown(each))],
      gaps: [...new Set([...result.gaps, ...gaps, ...ownGaps])],
    },
  };
}
