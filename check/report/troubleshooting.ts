/** Leads from a check without a verdict to the section of the manual that explains it. */
import { hasTrials, runsGoTests } from "../../sim/scenario/index.js";
import type { CheckReport, SubjectReport } from "./check-report.js";
import { untestedIn } from "./untested.js";
import { outcomeOf } from "./verdict.js";

/** Relative to the package's folder. */
export const TROUBLESHOOTING_PAGE = "docs/troubleshooting.md";

/** The anchor on that page for each kind of gap. */
export const SECTIONS = {
  "first-run": "the-first-run-failed",
  "never-runs": "a-program-never-runs",
  "too-little": "the-runs-tested-too-little",
  nondeterminism: "the-program-is-not-deterministic",
  limit: "a-run-went-beyond-the-simulation",
  crash: "orrery-itself-failed",
  gate: "the-rollout-did-not-begin",
  worker: "a-seed-failed-only-on-a-worker",
  "stateful-property": "a-property-failed-only-once",
  trials: "the-trials-have-no-verdict",
  "go-tests": "go-tests-have-no-verdict",
} as const;

export type GapKind = keyof typeof SECTIONS;

/** Why a subject has no verdict. The order matters, because a doubt can arise in any mode and hides the mode's own gaps. */
export function gapKindOf({ doubts, tally }: Pick<SubjectReport, "doubts" | "tally">): GapKind {
  const { scenario } = tally.subject;
  if (doubts !== null) {
    if (doubts.difference !== null) return "nondeterminism";
    if (doubts.unrepeatedSeed !== undefined) return "worker";
    if (doubts.gatedSeed !== undefined) return "gate";
    if (doubts.isCrash) return "crash";
    if (doubts.limitedSeed !== undefined) return "limit";
    if (runsGoTests(scenario)) return "go-tests";
    return scenario.workload === undefined ? "never-runs" : "first-run";
  }
  // A failed seed leaves a gap only if the failure did not repeat.
  if (tally.firstFailed !== null) return "stateful-property";
  if (runsGoTests(scenario)) return "go-tests";
  return hasTrials(scenario) ? "trials" : "too-little";
}

/** The page and anchor for the first gap of a check; null if the check has a verdict, or was interrupted. */
export function troubleshootingOf(report: CheckReport): string | null {
  if (outcomeOf(report) !== "untested") return null;
  const row = report.rows.find((each) => untestedIn(each).length > 0);
  if (row?.open.some(({ name }) => name === "rules"))
    return `${TROUBLESHOOTING_PAGE}#the-command-came-from-another-version`;
  // Without such a row, a scenario got no time, or a situation was not reached.
  const kind = row === undefined ? "too-little" : gapKindOf(row);
  return `${TROUBLESHOOTING_PAGE}#${SECTIONS[kind]}`;
}
