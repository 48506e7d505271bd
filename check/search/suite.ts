import type { InvariantMode } from "../../core/checks/cluster/index.js";
import type { SituationName } from "../../core/checks/selfcheck/checks/index.js";
import type { Micros } from "../../core/kernel/index.js";
import type { RunVerdict, Subject } from "../../sim/runs/index.js";
import { Pool, suiteInvariants } from "../../sim/runs/index.js";
import { type FaultPlan, type Scenario, withRules } from "../../sim/scenario/index.js";
import { type CheckResult, runCheck } from "./check.js";
import { mainFailureOf } from "./phases/findings.js";
import type { ShrunkFailure } from "./phases/shrink.js";

/** Options of `runSuite`. */
export interface SuiteOptions {
  /** Opened one after the other, while the first ones run already. */
  readonly scenarios: Iterable<Scenario>;
  /** How long to run, in ms of real time. Default: until every scenario has run `seeds` seeds. */
  readonly timeMs?: number;
  /** Most seeds of each scenario. Default: as many as there is time for. */
  readonly seeds?: number;
  /** First seed of each scenario. Default: 1. */
  readonly from?: number;
  /** When invariants are checked. Default: after every step in scenarios of up to a minute, `trials` in the others. */
  readonly invariants?: InvariantMode;
  /** Number of worker threads. Default: one per core. */
  readonly workers?: number;
  /** Whether to continue after a failure. */
  readonly keepGoing?: boolean;
  /** Most time for shrinking a failure, in ms, in addition to `timeMs`. Default: 20 s. */
  readonly shrinkMs?: number;
  /** Called after each run, with the index of its scenario. */
  readonly onVerdict?: (scenario: number, verdict: RunVerdict) => void;
  /** Called for each smaller fault plan that still fails. */
  readonly onSmaller?: (plan: FaultPlan, runs: number) => void;
  /** Stops the suite. Runs that are in progress don't count. */
  readonly signal?: AbortSignal;
}

/** Time for shrinking each failure of a suite. */
export const SUITE_SHRINK_MS = 20_000;

/** What a suite found out about one scenario. */
export interface SuiteRow {
  /** Number of seeds that ran, from the first on. */
  readonly runs: number;
  /** The events of those runs. */
  readonly events: number;
  /** Simulated time of all runs, in µs. */
  readonly simulated: Micros;
  /** Real time of all runs, in ms. */
  readonly spentMs: number;
  /** The first failure; null if there is none. */
  readonly failure: ShrunkFailure | null;
}

/** The result of a suite. */
export interface SuiteResult {
  /** One row for each scenario, in the order of the options. */
  readonly rows: readonly SuiteRow[];
  /** Index of the scenario that failed first; -1 if none failed. */
  readonly failed: number;
  /** Real time until the first failure, in ms, without shrinking; null if none failed. */
  readonly failedAfterMs: number | null;
  /** Situations that at least one run reached, sorted. */
  readonly reached: readonly SituationName[];
}

/**
 * Runs many scenarios for a given time. Each gets one seed first, the cheapest scenarios of each area first; then those
 * whose seeds differ most get the largest share of the time. The suite ends at the first failure, whose fault plan is shrunk.
 */
export async function runSuite(options: SuiteOptions): Promise<SuiteResult> {
  const { scenarios, invariants, workers, shrinkMs = SUITE_SHRINK_MS, ...limits } = options;
  const pool = new Pool(workers);
  const runners = { seeds: pool, again: pool };
  const subjects = subjectsOf(scenarios, invariants);
  const result = await runCheck(runners, subjects, { ...limits, shrinkMs }).finally(() =>
    pool.close(),
  );
  return suiteResultOf(result);
}

/** The scenarios of a suite, each checked in the given mode, or else as thoroughly as its length allows. */
function* subjectsOf(scenarios: Iterable<Scenario>, mode?: InvariantMode): Iterable<Subject> {
  for (const scenario of scenarios)
    yield { scenario: withRules(scenario, {}), invariants: mode ?? suiteInvariants(scenario) };
}

/** Keeps of a check what concerns a suite. */
export function suiteResultOf({ rows, failed, failedAfterMs }: CheckResult): SuiteResult {
  return {
    rows: rows.map(({ tally: { runs, events, simulated, spentMs }, findings }) => {
      return { runs, events, simulated, spentMs, failure: mainFailureOf({ findings }) };
    }),
    failed,
    failedAfterMs,
    reached: [...new Set(rows.flatMap(({ tally }) => [...tally.situations.keys()]))].sort(),
  };
}
