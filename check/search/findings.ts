/** The one list of what a search has found. Each phase adds to it, and each form of the report reads it. */

import type { Fault } from "../../sim/scenario/index.js";
import type { ShrunkFailure } from "./shrink/shrink.js";

export interface Finding<PhaseName extends string = string> {
  /** As `--accept` takes it. It has no seed or line, so it survives edits of the code. */
  readonly name: string;
  /** Of a warning: the name that a failure in the same run has. */
  readonly plainName?: string;
  /** A warning is harm that has healed, and changes no verdict. */
  readonly level: "failure" | "warning";
  /** The phase that has found it. */
  readonly phase: PhaseName;
  /** What has happened, in one line. */
  readonly text: string;
  /** An accepted finding neither fails nor ends the search. */
  readonly isAccepted: boolean;
  /** The run that fails. A warning has none. */
  readonly failure?: ShrunkFailure;
}

/** A finding of the phases in this folder. `kept` repeats the failures of `--failures`. */
export type SeedFinding = Finding<"kept" | "seeds">;

const OF_WARNING = ": warning";

/** A warning has a name of its own, so that its entry accepts no later failure. */
export const namesOfWarning = (plainName: string): Pick<Finding, "name" | "plainName"> => ({
  name: plainName + OF_WARNING,
  plainName,
});

/** The name without the level. */
export const plainNameOf = ({ name, plainName }: Finding): string => plainName ?? name;

/** The same for an entry of `--accept`. */
export const withoutLevel = (entry: string): string =>
  entry.endsWith(OF_WARNING) ? entry.slice(0, -OF_WARNING.length) : entry;

/** The entries that accept a finding. The plain name accepts a warning too, because the files of 0.7.0 have it. */
export const entriesOf = ({ name, plainName }: Pick<Finding, "name" | "plainName">): string[] =>
  plainName === undefined ? [name] : [name, plainName];

interface WithFindings<Found extends Finding = Finding> {
  readonly findings: readonly Found[];
}

/** The findings that fail a check, and that have a run to tell. */
export const openFailures = <Found extends Finding>({
  findings,
}: WithFindings<Found>): (Found & { readonly failure: ShrunkFailure })[] =>
  findings.filter(
    (each): each is Found & { readonly failure: ShrunkFailure } =>
      each.failure !== undefined && !each.isAccepted,
  );

/** The failure that decides a check; null if there is none. */
export const mainFailureOf = (row: WithFindings): ShrunkFailure | null =>
  openFailures(row)[0]?.failure ?? null;

/** What a fault is to its victim. Different phases reach the same bug through several kinds of faults. */
export function eventOf(fault: Fault): string {
  if (fault.kind.startsWith("crash") || ("crash" in fault && fault.crash)) return "power loss";
  return fault.kind.startsWith("kill") ? "kill" : fault.kind;
}

/** Such as `power loss breaks "no confirmed write is lost"`. */
export const nameOfRun = (events: readonly string[], property: string): string =>
  `${[...new Set(events)].sort().join(" + ") || "a run without faults"} breaks "${property}"`;

/** @param acceptedAs - the entry of `--accept` that covers it */
export function findingOfRun<PhaseName extends string>(
  phase: PhaseName,
  failure: ShrunkFailure,
  acceptedAs?: string,
): Finding<PhaseName> {
  const { first, shrunk } = failure;
  const [text = ""] = (first.detail || first.name).split("\n");
  const name = acceptedAs ?? nameOfRun(shrunk.plan.faults.map(eventOf), first.name);
  return { name, level: "failure", phase, text, isAccepted: acceptedAs !== undefined, failure };
}
