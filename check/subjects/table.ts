/** The phases of each kind of subject, in their order. */

import type { Subject } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import {
  type CheckFinding,
  comparedOnFileSystems,
  DrillPhases,
  FirstRunPhase,
  findFitterEngine,
  inReportOrder,
  type ProgramSearch,
  RemedyPhase,
  SweepPhases,
  seedHooksOf,
  WITH_CHOICES,
} from "../programs/index.js";
import {
  mainFailureOf,
  type Phase,
  type Runners,
  repeatKept,
  runSearch,
  type SearchPlan,
  type SearchRow,
  SeedPhases,
} from "../search/index.js";
import { WebPhases } from "../web/phases/index.js";
import { notRunIn } from "./not-run.js";
import type { CheckLimits, CheckResult, CheckRow } from "./row.js";

type Check = ProgramSearch<CheckLimits>;
type Plan = SearchPlan<CheckFinding, CheckRow>;

/**
 * Every check is this one: of scenarios, properties and programs, from the command line or from a test. It may move a program to
 * another engine, and the subject in its tally then has that.
 *
 * @throws PropertyMistake if a property cannot be evaluated
 */
export function runCheck(
  runners: Runners,
  subjects: Iterable<Subject>,
  limits: CheckLimits,
): Promise<CheckResult> {
  // It outlives a search that begins again.
  let sweep: SweepPhases | undefined;
  return runSearch(runners, subjects, limits, (search: Check) => {
    // The subjects of a suite are opened while it runs, so any of them may have programs.
    const only = search.onlySubject;
    if (only !== undefined && isOfModels(only.scenario)) return planOfModels(search);
    sweep = new SweepPhases(search, sweep);
    return planOfPrograms(search, sweep);
  });
}

const isOfModels = ({ programs, procfile, workload, rehearsal, pods }: Scenario): boolean =>
  [programs, procfile, workload, rehearsal, pods].every((part) => part === undefined);

/** For the built-in hosts, and for daemons. */
function planOfModels(search: Check): Plan {
  const seeds = new SeedPhases(search);
  return {
    phases: [() => repeatKept(search), () => seeds.run(), () => seeds.shrink()],
    finish: async (row) => row,
  };
}

/** For programs, servers, pods and rehearsals. */
function planOfPrograms(search: Check, sweep: SweepPhases): Plan {
  const first = new FirstRunPhase(search);
  const drills = new DrillPhases(search, first);
  const web = new WebPhases(search, first, drills);
  const seeds = new SeedPhases(search, seedHooksOf(search, first, drills, sweep));
  const remedies = new RemedyPhase(search);
  // Only the drills show which of the kept failures are accepted.
  const kept: Phase[] = [() => repeatKept(search, WITH_CHOICES)];
  const [keptFirst, keptLater] = search.limits.accepted?.length ? [[], kept] : [kept, []];
  const phases: Phase[] = [
    ...keptFirst,
    () => first.run(),
    ...web.around([() => drills.run(), ...keptLater]),
    () => drills.endIfLate(),
    () => seeds.run(sweep.seedsBefore),
    () => sweep.runEarly(),
    () => seeds.run(),
    () => findFitterEngine(search),
    () => seeds.shrink(),
    () => remedies.run(),
    () => drills.runOnPods(),
    () => sweep.runLate(),
  ];
  const finish = ({ tally, findings, doubts }: SearchRow<CheckFinding>): Promise<CheckRow> => {
    const [swept, tried] = [sweep.resultOf(tally), remedies.triedFor(tally)];
    // The failure of a drill proves nothing if the programs do not repeat.
    const valid = findings.filter(({ phase }) => doubts === null || phase !== "drills");
    const hasFailed = mainFailureOf({ findings: valid }) !== null;
    return completed(search, {
      tally,
      findings: inReportOrder(valid),
      doubts: hasFailed ? doubts : (swept?.crash ?? doubts),
      firstRun: first.result?.verdict ?? web.row.trials?.verdict,
      ...drills.row,
      ...web.row,
      ...(swept && { sweep: swept.sweep }),
      ...(tried && { remedies: tried }),
    });
  };
  return { phases, finish };
}

/** A failure gets the file systems on which it happens, and a pass the phases that it does not cover. */
async function completed(search: Check, row: CheckRow): Promise<CheckRow> {
  const { limits } = search;
  const findings = await comparedOnFileSystems(search, row.tally, row.findings);
  const isWhole = mainFailureOf(row) === null && row.doubts === null && !limits.signal?.aborted;
  return { ...row, findings, ...(isWhole && { notRun: notRunIn(limits, row) }) };
}
