import type { RunVerdict } from "../../../sim/runs/index.js";
import { Pool } from "../../../sim/runs/index.js";
import {
  choicesOf,
  type FaultPlan,
  type Scenario,
  withRulesAndDate,
  wordsOfChoices,
} from "../../../sim/scenario/index.js";
import { mainFailureOf } from "../../search/findings.js";
import type { ShrunkFailure } from "../../search/shrink/shrink.js";
import { type MeasureSummary, Tally } from "../../search/tally.js";
import { runCheck } from "../table.js";

/** Options of `runCampaign`. */
export interface CampaignOptions {
  readonly scenario: Scenario;
  /** First seed. */
  readonly from: number;
  /** Number of consecutive seeds. */
  readonly seeds: number;
  /** Number of worker threads. Default: one per core. */
  readonly workers?: number;
  /** Whether to continue after a failure, to count failures. */
  readonly keepGoing?: boolean;
  /** Most runs for shrinking. Default: 400, and 50 with programs. */
  readonly shrinkRunsMax?: number;
  /** Most time for shrinking, in ms. Default: 30 s, and no limit with programs. */
  readonly shrinkMs?: number;
  /** Called for each run, in the order of the seeds. */
  readonly onVerdict?: (verdict: RunVerdict, done: number) => void;
  /** Called for each smaller fault plan that still fails. */
  readonly onSmaller?: (plan: FaultPlan, runs: number) => void;
  /** Stops the campaign. Runs that are in progress don't count. */
  readonly signal?: AbortSignal;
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
  readonly failure: ShrunkFailure | null;
}

/**
 * Runs many seeds in worker threads, and shrinks the fault plan of the failure with the lowest seed. The
 * number of workers does not affect the verdicts, because a run depends only on scenario, seed and plan.
 */
export async function runCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const { scenario: given, workers, onVerdict, ...limits } = options;
  const scenario = withRulesAndDate(given);
  const subject = { scenario };
  const pool = new Pool(workers);
  const { rows } = await runCheck({ seeds: pool, again: pool }, [subject], {
    ...limits,
    onVerdict: (_, verdict, { runs }) => onVerdict?.(verdict, runs),
  }).finally(() => pool.close());
  const { tally = new Tally(subject), findings = [] } = rows[0] ?? {};
  const found = mainFailureOf({ findings });
  const { rules, date } = choicesOf(scenario);
  const failure = found && {
    ...found,
    flags: [found.flags, ...wordsOfChoices({ rules, date })].join(" "),
  };
  const { runs, events, situations: reached, measures, failedSeeds, undecidedSeeds } = tally;
  return { runs, events, reached, measures, failedSeeds, undecidedSeeds, failure };
}
