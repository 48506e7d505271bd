import type { SituationName } from "../../core/checks/cluster/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { mainFailureOf } from "./findings.js";
import type { SearchResult } from "./run.js";
import type { ShrunkFailure } from "./shrink/shrink.js";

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

/** Keeps of a check what concerns a suite. */
export function suiteResultOf({ rows, failed, failedAfterMs }: SearchResult): SuiteResult {
  return {
    rows: rows.map(({ tally: { runs, events, simulated, spentMs }, findings }) => {
      return { runs, events, simulated, spentMs, failure: mainFailureOf({ findings }) };
    }),
    failed,
    failedAfterMs,
    reached: situationsIn(rows),
  };
}

/** The situations that at least one run reached, sorted. */
export const situationsIn = (rows: SearchResult["rows"]): SituationName[] =>
  [...new Set(rows.flatMap(({ tally }) => [...tally.situations.keys()]))].sort();
