/** A pass covers only the phases that have run, so it names the others. */

import { whyNoMovingOutage } from "../../sim/faults/index.js";
import { type Survey, surveyIn } from "../../sim/runs/index.js";
import { distinctRolesOf, hasOnlyDeploy, type Scenario } from "../../sim/scenario/index.js";
import type { NotRun } from "../programs/index.js";
import {
  changesFiles,
  isSearch,
  untriedKills,
  whyNoDrills,
  whyNoSweep,
} from "../programs/index.js";
import { acceptedDrillOf, isBlocked, whyNoTrials } from "../web/phases/index.js";
import type { CheckLimits, CheckRow } from "./row.js";

/** For each phase beside the seeds, null or why a search of this scenario leaves it out. */
export function reasonsOf(
  scenario: Scenario,
  limits: CheckLimits,
  firstRun: Survey = {},
): Record<"drills" | "trials" | "the sweep" | "the moving outage", string | null> {
  return {
    drills: whyNoDrills(scenario, firstRun),
    trials: whyNoTrials(scenario, limits),
    "the sweep": whyNoSweep(scenario),
    "the moving outage": whyNoMovingOutage(scenario, firstRun.peers),
  };
}

/** Empty for a check without servers. It assumes that no failure has ended the check. */
export function notRunIn(limits: CheckLimits, row: CheckRow): NotRun[] {
  const { subject, tested } = row.tally;
  const { scenario } = subject;
  const servers = distinctRolesOf(scenario).filter(
    ({ kind }) => kind === "application" || kind === "dependency",
  );
  if (scenario.workload === undefined && servers.length === 0) return [];
  const known = `the accepted drill "${acceptedDrillOf(row.deploy)}" has failed`;
  if (isBlocked(row.deploy)) return [{ phase: "the later drills and phases", reason: known }];
  if (row.deploy !== undefined && (row.deploy === row.trials || hasOnlyDeploy(scenario)))
    return [
      {
        phase: scenario.pods ? "the drains" : row.drills ? "the seeds" : "the faults",
        reason: "the check has only an upgrade",
      },
    ];
  const reasons = reasonsOf(scenario, limits, surveyIn(row.firstRun?.audit));
  const oneSeed = "the check has only one seed";
  if (!limits.hasOneSubject)
    for (const phase of ["drills", "trials", "the moving outage"] as const)
      reasons[phase] = "the check has several scenarios";
  if (row.routes !== undefined) reasons.trials = null;
  if (row.drills === undefined)
    reasons.drills ??= row.deploy ? "the next version does not work on empty databases" : oneSeed;
  if (!changesFiles(tested)) reasons["the sweep"] ??= "no server of yours changes a file";
  if (!isSearch(limits)) reasons["the sweep"] ??= oneSeed;
  if (tested.moves === undefined) reasons["the moving outage"] ??= "none of these seeds has one";
  const late = "the drills and trials took all the time";
  if (row.hasOnlyDrills) reasons["the sweep"] ??= late;
  const notRun = Object.entries(reasons).flatMap(([phase, reason]) =>
    reason === null
      ? []
      : { phase: phase === "drills" && row.deploy ? "the other drills" : phase, reason },
  );
  if (acceptedDrillOf(row.deploy) !== undefined)
    notRun.push({ phase: "the rollbacks of the seeds", reason: known });
  if (row.drills !== undefined) notRun.push(...untriedKills(tested));
  if (limits.hasSlowSeeds)
    notRun.push({
      phase: "further seeds",
      reason: "each takes minutes with custom resources; ask for more with --seeds",
    });
  if (row.hasOnlyDrills) notRun.push({ phase: "the seeds", reason: late });
  for (const { name, unit, kind, restarts } of servers)
    if (!restarts && (kind === "dependency" ? row.drills : row.sweep) !== undefined)
      notRun.push({
        phase: kind === "dependency" ? `the drill "${name} is killed"` : `the sweep of ${name}`,
        reason: `${unit} has no Restart=`,
      });
  if (row.trials?.isCutShort)
    notRun.push({
      phase: "the further trials",
      reason: "the service stayed down after an accepted finding",
    });
  return notRun;
}
