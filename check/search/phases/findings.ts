/** The one list of what a check has found. Each phase adds to it, and each form of the report reads it. */

import {
  type Broken,
  gistOf,
  outageIn,
  type Subject,
  type TrialFinding,
} from "../../../sim/runs/index.js";
import type { Fault, FaultPlan, Scenario } from "../../../sim/scenario/index.js";
import { warningOf } from "./drill-warnings.js";
import type { Drill } from "./drills.js";
import { type ShrunkFailure, singleFaultFailure, withShortRun } from "./shrink.js";

export interface CheckFinding {
  /** As `--accept` takes it. It has no seed, line or number of a trial, so it survives edits of the code. */
  readonly name: string;
  /** Of a warning: the name that a failure in the same drill or trial has. */
  readonly plainName?: string;
  /** A warning is harm that has healed, and changes no verdict. */
  readonly level: "failure" | "warning";
  /** The phase that has found it. `kept` repeats the failures of `--failures`. */
  readonly phase: "kept" | "drills" | "trials" | "seeds" | "sweep";
  /** What has happened, in one line. */
  readonly text: string;
  /** An accepted finding neither fails nor ends the check. */
  readonly isAccepted: boolean;
  /** The run that fails. A warning has none, and a further finding of the trials has only its `trial`. */
  readonly failure?: ShrunkFailure;
  readonly trial?: string;
  /** Of a route: all that its trial has shown. */
  readonly ofRoute?: TrialFinding;
  /** The run that shows the warning of a drill. */
  readonly run?: Pick<ShrunkFailure, "verdict" | "drawn" | "shrunk" | "auditAt" | "fileSystems">;
  /** Of a drill, because the check may end with another one, such as that of a trial. */
  readonly scenario?: Scenario;
}

const OF_WARNING = ": warning";

/** A warning has a name of its own, so that its entry accepts no later failure. */
const namesOfWarning = (plainName: string): Pick<CheckFinding, "name" | "plainName"> => ({
  name: plainName + OF_WARNING,
  plainName,
});

/** The drill, the route with its kind, or the gist of the trial. */
export const plainNameOf = ({ name, plainName }: CheckFinding): string => plainName ?? name;

/** The same for an entry of `--accept`. */
export const withoutLevel = (entry: string): string =>
  entry.endsWith(OF_WARNING) ? entry.slice(0, -OF_WARNING.length) : entry;

/** The entries that accept a finding. The plain name accepts a warning too, because the files of 0.7.0 have it. */
export const entriesOf = ({
  name,
  plainName,
}: Pick<CheckFinding, "name" | "plainName">): string[] =>
  plainName === undefined ? [name] : [name, plainName];

interface WithFindings {
  readonly findings: readonly CheckFinding[];
}

/** The findings that fail a check, and that have a run to tell. */
export const openFailures = ({
  findings,
}: WithFindings): (CheckFinding & { readonly failure: ShrunkFailure })[] =>
  findings.flatMap(({ failure, ...rest }) =>
    failure && !rest.isAccepted ? { ...rest, failure } : [],
  );

/** The failure that decides a check; null if there is none. */
export const mainFailureOf = (row: WithFindings): ShrunkFailure | null =>
  openFailures(row)[0]?.failure ?? null;

/** The failures that are worth a story. Of the drills that break the same property with the same cause, that is the first. */
export function toldFailures(row: WithFindings): ReturnType<typeof openFailures> {
  const open = openFailures(row);
  const originOf = ({ first, verdict }: ShrunkFailure): string =>
    `${first.name} ${outageIn(verdict.audit)?.kind}`;
  const firstDrillLike = (wanted: ShrunkFailure) =>
    open.find(({ phase, failure }) => phase === "drills" && originOf(failure) === originOf(wanted));
  return open.filter((each) => each.phase !== "drills" || firstDrillLike(each.failure) === each);
}

/** What a fault is to its victim. Seeds and the sweep reach the same bug through several kinds of faults. */
export function eventOf(fault: Fault): string {
  if (fault.kind.startsWith("crash") || ("crash" in fault && fault.crash)) return "power loss";
  return fault.kind.startsWith("kill") ? "kill" : fault.kind;
}

export const nameOfTrial = (finding: TrialFinding): string =>
  finding.row ??
  (finding.route === undefined ? gistOf(finding).replaceAll('"', "") : finding.trial);

/** Such as `power loss breaks "no confirmed write is lost"`. */
export const nameOfRun = (events: readonly string[], property: string): string =>
  `${[...new Set(events)].sort().join(" + ") || "a run without faults"} breaks "${property}"`;

const nameOf = (first: Broken, { faults }: FaultPlan): string =>
  first.trial ? nameOfTrial(first.trial) : nameOfRun(faults.map(eventOf), first.name);

/** @param acceptedAs - the entry of `--accept` that covers it */
export function findingOfRun(
  phase: CheckFinding["phase"],
  failure: ShrunkFailure,
  acceptedAs?: string,
): CheckFinding {
  const { first, shrunk, drill } = failure;
  const [text = ""] = (first.detail || first.name).split("\n");
  const name = acceptedAs ?? drill ?? nameOf(first, shrunk.plan);
  const ofRoute = first.trial?.route === undefined ? {} : { ofRoute: first.trial };
  const isAccepted = acceptedAs !== undefined;
  return { name, level: "failure", phase, text, isAccepted, failure, ...ofRoute };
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
    return { ...findingOfRun("drills", failure, isAccepted ? name : undefined), scenario };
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
