/** The findings of a check of programs. */

import { gistOf, outageIn, type Subject, type TrialFinding } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import {
  entriesOf,
  type Finding,
  findingOfRun,
  namesOfWarning,
  openFailures,
  type ShrunkFailure,
  singleFaultFailure,
  withoutLevel,
  withShortRun,
} from "../search/index.js";
import type { Drill } from "./drills/drills.js";
import { warningOf } from "./drills/warnings.js";

/** The order of the report. The run that the totals count as failed comes first. */
const PHASE_NAMES = ["kept", "seeds", "trials", "drills", "sweep"] as const;

export interface CheckFinding extends Finding<(typeof PHASE_NAMES)[number]> {
  /** A further finding of the trials has only this, and no `failure`. */
  readonly trial?: string;
  /** Of a route: all that its trial has shown. */
  readonly ofRoute?: TrialFinding;
  /** The run that shows the warning of a drill. */
  readonly run?: Pick<ShrunkFailure, "verdict" | "drawn" | "shrunk" | "auditAt" | "fileSystems">;
  /** Of a drill, because the check may end with another one, such as that of a trial. */
  readonly scenario?: Scenario;
}

export const inReportOrder = (findings: readonly CheckFinding[]): CheckFinding[] =>
  findings.toSorted((a, b) => PHASE_NAMES.indexOf(a.phase) - PHASE_NAMES.indexOf(b.phase));

/** The failures that are worth a story. Of the drills that break the same property with the same cause, that is the first. */
export function toldFailures(row: {
  readonly findings: readonly CheckFinding[];
}): ReturnType<typeof openFailures<CheckFinding>> {
  const open = openFailures(row);
  const originOf = ({ first, verdict }: ShrunkFailure): string =>
    `${first.name} ${outageIn(verdict.audit)?.kind}`;
  const firstDrillLike = (wanted: ShrunkFailure) =>
    open.find(({ phase, failure }) => phase === "drills" && originOf(failure) === originOf(wanted));
  return open.filter((each) => each.phase !== "drills" || firstDrillLike(each.failure) === each);
}

export const nameOfTrial = (finding: TrialFinding): string =>
  finding.row ??
  (finding.route === undefined ? gistOf(finding).replaceAll('"', "") : finding.trial);

/** The finding of a run that may have failed in a trial, which then gives it its name. */
export function findingOfTrialRun<PhaseName extends CheckFinding["phase"]>(
  phase: PhaseName,
  failure: ShrunkFailure,
): Finding<PhaseName> & CheckFinding {
  const { trial } = failure.first;
  return {
    ...findingOfRun(phase, failure),
    ...(trial && { name: nameOfTrial(trial) }),
    ...(trial?.route !== undefined && { ofRoute: trial }),
  };
}

/** Drills need no shrinking. */
export function findingsOfDrills(
  subject: Subject,
  drills: readonly Drill[],
  accepted: readonly string[] = [],
): CheckFinding[] {
  const { scenario } = subject;
  return drills.flatMap((drill): CheckFinding | [] => {
    const { name, plan, auditAt, verdict } = drill;
    const text = warningOf(scenario, drill);
    if (verdict === undefined || (!verdict.failed && text === undefined)) return [];
    const whole = singleFaultFailure(subject, verdict, plan);
    const run = auditAt === undefined ? whole : withShortRun(whole, auditAt);
    const names = text === undefined ? { name } : namesOfWarning(name);
    const isAccepted = entriesOf(names).some((entry) => accepted.includes(entry));
    if (text !== undefined)
      return { ...names, level: "warning", phase: "drills", text, isAccepted, run, scenario };
    const failure = { ...run, drill: name };
    return { ...findingOfRun("drills", failure, isAccepted ? name : undefined), name, scenario };
  });
}

/** @param acceptedAs - the entry of `--accept` that covers it */
export function findingOfTrial(
  level: CheckFinding["level"],
  finding: TrialFinding,
  acceptedAs?: string,
): CheckFinding {
  const { what, cause, trial } = finding;
  const own = nameOfTrial(finding);
  const name = acceptedAs === undefined ? own : withoutLevel(acceptedAs);
  return {
    ...(level === "warning" && name === own ? namesOfWarning(name) : { name }),
    level,
    phase: "trials",
    text: `${what}: ${cause}`,
    isAccepted: acceptedAs !== undefined,
    trial,
    ...(finding.route !== undefined && { ofRoute: finding }),
  };
}
