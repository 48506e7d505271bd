import { availableParallelism } from "node:os";
import type { InvariantMode } from "../../core/cluster/index.js";
import type { FaultPlan, Scenario } from "../scenario/index.js";
import { defaultInvariants } from "../simulation/index.js";
import type { Measurement } from "../verdict/index.js";
import { Pool } from "./pool.js";
import type { RunEnd, RunVerdict } from "./run.js";
import { type Failure, shrinkFailure } from "./shrink.js";

/** Time for shrinking a failure. */
const SHRINK_MS = 30_000;

/** Options of `runCampaign`. */
export interface CampaignOptions {
  readonly scenario: Scenario;
  /** First seed. */
  readonly from: number;
  /** Number of consecutive seeds. */
  readonly seeds: number;
  /** How much is checked. Default: `events` for scenarios that come with Orrery and with bugs, else `cluster`. */
  readonly invariants?: InvariantMode;
  /** Number of worker threads. Default: one per core. */
  readonly workers?: number;
  /** Whether to continue after a failure, to count failures. */
  readonly keepGoing?: boolean;
  /** Most runs for shrinking. Default: 400. */
  readonly shrinkRunsMax?: number;
  /** Most time for shrinking, in ms. Default: 30 s. */
  readonly shrinkMs?: number;
  /** Called after each run. */
  readonly onVerdict?: (verdict: RunVerdict, done: number) => void;
  /** Called for each smaller fault plan that still fails. */
  readonly onSmaller?: (plan: FaultPlan, runs: number) => void;
  /** Stops the campaign after the runs that are in progress. */
  readonly signal?: AbortSignal;
}

/** The measured values of one expectation over all runs, in the unit of `Measurement.value`. */
export interface MeasureSummary {
  readonly line: number;
  readonly kind: Measurement["kind"];
  readonly least: number;
  readonly median: number;
  readonly most: number;
}

/** The result of a campaign. */
export interface CampaignResult {
  readonly runs: number;
  readonly events: number;
  /** How many runs reached each situation, by name. */
  readonly reached: ReadonlyMap<string, number>;
  /** Measured values, for each expectation in the order of the file. */
  readonly measures: readonly MeasureSummary[];
  /** Seeds that failed, ascending. Without `keepGoing`, the campaign stops after the first. */
  readonly failedSeeds: readonly number[];
  /** Seeds whose histories could not be checked within the search limit, ascending. */
  readonly undecidedSeeds: readonly number[];
  /** The failure with the lowest seed, with its fault plan shrunk; null if no seed failed. */
  readonly failure: Failure | null;
}

/**
 * Runs many seeds in worker threads, and shrinks the fault plan of the failure with the lowest seed. The
 * number of workers does not affect the verdicts, because a run depends only on scenario, seed and plan.
 */
export async function runCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const { scenario, from, seeds, invariants = defaultInvariants(scenario) } = options;
  const workers = Math.min(options.workers ?? availableParallelism(), seeds);
  const pool = new Pool(invariants, workers);
  // Later measurements of a failed run count too.
  const ends: RunEnd = options.keepGoing === true ? "complete" : "failure";
  const failed: RunVerdict[] = [];
  const measured: Measurement[] = [];
  const undecidedSeeds: number[] = [];
  const reached = new Map<string, number>();
  let runs = 0;
  let events = 0;
  let next = from;
  try {
    const lane = async (): Promise<void> => {
      while (next < from + seeds && options.signal?.aborted !== true) {
        if (failed.length > 0 && options.keepGoing !== true) return;
        const verdict = await pool.run({ scenario, seed: next++, plan: null, ends });
        runs++;
        events += verdict.events;
        measured.push(...verdict.measured);
        countReached(reached, verdict);
        if (verdict.failed) failed.push(verdict);
        if (verdict.undecided) undecidedSeeds.push(verdict.seed);
        options.onVerdict?.(verdict, runs);
      }
    };
    await Promise.all(Array.from({ length: pool.size }, lane));
    failed.sort((left, right) => left.seed - right.seed);
    const first = failed[0];
    const end = Date.now() + (options.shrinkMs ?? SHRINK_MS);
    const limits = { ...options, isOver: () => Date.now() >= end };
    const failure = first === undefined ? null : await shrinkFailure(pool, limits, first);
    const failedSeeds = failed.map((verdict) => verdict.seed);
    undecidedSeeds.sort((left, right) => left - right);
    const measures = summarize(measured);
    return { runs, events, reached, measures, failedSeeds, undecidedSeeds, failure };
  } finally {
    await pool.close();
  }
}

/** Adds the situations that a run reached. */
export function countReached(counts: Map<string, number>, { reached }: RunVerdict): void {
  for (const situation of reached) counts.set(situation, (counts.get(situation) ?? 0) + 1);
}

/** Summarizes the measurements of many runs, for each expectation in the order of the file. */
export function summarize(measured: readonly Measurement[]): MeasureSummary[] {
  const lines = [...new Set(measured.map(({ line }) => line))].sort((a, b) => a - b);
  return lines.flatMap((line): MeasureSummary[] => {
    const of = measured.filter((each) => each.line === line);
    const values = of.map(({ value }) => value).sort((a, b) => a - b);
    const [first] = of;
    const [least] = values;
    const median = values[Math.floor((values.length - 1) / 2)];
    const most = values.at(-1);
    if (first === undefined || least === undefined) return [];
    return [{ line, kind: first.kind, least, median: median ?? least, most: most ?? least }];
  });
}

/**
 * Settings that all runs of a campaign share.
 *
 * @deprecated Nothing uses it.
 */
export interface WorkerTask {
  readonly scenario: Scenario;
  readonly invariants: InvariantMode;
}
