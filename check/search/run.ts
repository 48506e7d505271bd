import type { Subject } from "../../sim/runs/index.js";
import { type Finding, mainFailureOf } from "./findings.js";
import { type Runners, Search, type SearchLimits, type SearchRow } from "./search.js";

/** Nothing lets the next phase go on, `ended` ends the search, and with a subject it begins again. */
export type PhaseOutcome = undefined | "ended" | Subject;

/** One part of a search. It asks a runner for runs, and so knows nothing of threads or queues. */
export type Phase = () => Promise<PhaseOutcome>;

/** How a kind of subject is searched. */
export interface SearchPlan<Found extends Finding, Row> {
  readonly phases: readonly Phase[];
  /** Adds what the phases know about one subject. */
  finish(row: SearchRow<Found>): Promise<Row>;
}

export interface SearchResult<Row = SearchRow> {
  /** One for each subject that was opened, in their order. */
  readonly rows: readonly Row[];
  /** Position of the subject that failed first; -1 if none failed. */
  readonly failed: number;
  /** Real time until the first failure, in ms, without shrinking; null if none failed. */
  readonly failedAfterMs: number | null;
  /** Real time of the seeds, in ms, without shrinking. */
  readonly tookMs: number;
}

/**
 * Runs the phases of a plan in their order.
 *
 * @param planOf - called again whenever a phase lets the search begin again
 * @throws PropertyMistake if a property cannot be evaluated
 */
export async function runSearch<
  Limits extends SearchLimits,
  Found extends Finding,
  Row extends SearchRow,
>(
  runners: Runners,
  subjects: Iterable<Subject>,
  limits: Limits,
  planOf: (search: Search<Limits, Found>) => SearchPlan<Found, Row>,
): Promise<SearchResult<Row>> {
  const beganMs = Date.now();
  for (let given = subjects; ;) {
    const search = new Search<Limits, Found>(runners, given, limits, beganMs);
    const plan = planOf(search);
    const other = await runPhases(plan.phases);
    if (other === null) return resultOf(search, plan);
    given = [other];
  }
}

/** Returns the subject with which the search must begin again, or null. */
async function runPhases(phases: readonly Phase[]): Promise<Subject | null> {
  for (const phase of phases) {
    const outcome = await phase();
    if (outcome !== undefined) return outcome === "ended" ? null : outcome;
  }
  return null;
}

async function resultOf<Found extends Finding, Row extends SearchRow>(
  search: Search<SearchLimits, Found>,
  plan: SearchPlan<Found, Row>,
): Promise<SearchResult<Row>> {
  const { found, beganMs, tookMs } = search;
  const rows: Row[] = [];
  for (const tally of found.tallies) rows.push(await plan.finish(search.rowOf(tally)));
  const { failed, failedAfterMs } = found;
  const first = rows.findIndex((row) => mainFailureOf(row) !== null);
  if (failed >= 0 || first < 0) return { rows, failed, failedAfterMs, tookMs };
  // No seed has failed, but a run of another phase.
  return { rows, failed: first, failedAfterMs: Date.now() - beganMs, tookMs };
}
