import type { Subject } from "../../sim/runs/index.js";
import { Accepted } from "./phases/accepted.js";
import { mainFailureOf } from "./phases/findings.js";
import { rowsOf } from "./phases/rows.js";
import type { Check, CheckLimits, CheckRow, Runners } from "./phases/state.js";
import { PHASES } from "./phases/table.js";

/** The result of `runCheck`. */
export interface CheckResult {
  /** One for each subject that was opened, in their order. */
  readonly rows: readonly CheckRow[];
  /** Position of the subject that failed first; -1 if none failed. */
  readonly failed: number;
  /** Real time until the first failure, in ms, without shrinking; null if none failed. */
  readonly failedAfterMs: number | null;
  /** Real time of the seeds, in ms, without shrinking. */
  readonly tookMs: number;
}

/**
 * Goes through the phases in `phases/table.ts`, which run the seeds of each subject and shrink its first failure. Every check is this one: of scenarios, properties and
 * programs, from the command line or from a test. It may move a program to another engine, and the subject in its tally then has that.
 *
 * @throws PropertyMistake if a property cannot be evaluated
 */
export async function runCheck(
  runners: Runners,
  subjects: Iterable<Subject>,
  limits: CheckLimits,
): Promise<CheckResult> {
  let check = newCheck(runners, subjects, limits);
  let other = await runPhases(check);
  while (other !== null) {
    check = {
      ...newCheck(runners, [other], limits),
      beganMs: check.beganMs,
      sweptBefore: sweepFor(other, check),
    };
    other = await runPhases(check);
  }
  return resultOf(check, await rowsOf(check));
}

/** A late seed may find a spin. That changes no program, so a sweep that can have taken an hour still counts. */
function sweepFor(
  { scenario }: Subject,
  { found, swept, sweptBefore }: Check,
): Check["sweptBefore"] {
  const tally = found.tallies.find(
    ({ subject }) => subject.scenario.programs === scenario.programs,
  );
  return tally && (swept.get(tally) ?? sweptBefore);
}

function newCheck({ seeds, again }: Runners, given: Iterable<Subject>, limits: CheckLimits): Check {
  return {
    seeds,
    again,
    subjects: limits.hasOneSubject ? [...given] : given,
    limits,
    // Saved commands with one seed mean that run and no other, and one more run could not finish a single point.
    isSearch: limits.sweeps === true && (limits.seeds !== 1 || limits.hasSlowSeeds === true),
    beganMs: Date.now(),
    firstRun: null,
    drills: [],
    trials: null,
    routes: null,
    deploy: null,
    swept: new Map(),
    loop: null,
    found: { tallies: [], failed: -1, failedAfterMs: null },
    tookMs: 0,
    accepted: new Accepted(limits.accepted ?? []),
    findings: new Map(),
    afterSeeds: new Map(),
  };
}

/** Returns the subject with which the check must begin again, or null. */
async function runPhases(check: Check): Promise<Subject | null> {
  for (const phase of PHASES) {
    const outcome = await phase(check);
    if (outcome !== undefined) return outcome === "ended" ? null : outcome;
  }
  return null;
}

function resultOf(
  { found: { failed, failedAfterMs }, beganMs, tookMs }: Check,
  rows: readonly CheckRow[],
): CheckResult {
  const first = rows.findIndex((row) => mainFailureOf(row) !== null);
  if (failed >= 0 || first < 0) return { rows, failed, failedAfterMs, tookMs };
  // Only the sweep has failed.
  return { rows, failed: first, failedAfterMs: Date.now() - beganMs, tookMs };
}
