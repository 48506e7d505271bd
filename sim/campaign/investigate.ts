import { availableParallelism } from "node:os";
import type { InvariantMode } from "../../core/cluster/index.js";
import type { Scenario } from "../scenario/index.js";
import { findDamage, isOnlyWarning } from "./damage.js";
import { Pool, type Runner } from "./pool.js";
import type { RunVerdict } from "./run.js";
import { type Failure, shrinkFailure } from "./shrink.js";
import { type ScenarioSource, type ShrunkScenario, shrinkScenario } from "./shrink-scenario.js";

/** Options of `investigate`. */
export interface InvestigationOptions {
  readonly scenario: Scenario;
  /** When invariants are checked, as in the run that failed. */
  readonly invariants: InvariantMode;
  /** Number of worker threads. Default: one per core. */
  readonly workers?: number;
  /** Most time, in ms. Default: 45 s. */
  readonly timeMs?: number;
  /** False: nothing is searched or shrunk, and with `source`, the faults are only written into the scenario. */
  readonly shrink?: boolean;
  /** The scenario file, to shrink the scenario itself too. */
  readonly source?: ScenarioSource;
  /** Called with what is being done, in words. */
  readonly onProgress?: (doing: string) => void;
  /** Ends the search early, with what was found so far. */
  readonly signal?: AbortSignal;
}

/** More about a failure. */
export interface Investigation {
  /** The damage that the failure announced, with its faults shrunk; null if it is damage itself, or none was found. */
  readonly damage: Failure | null;
  /** Runs in which damage was looked for. */
  readonly searched: number;
  /** A smaller scenario with the same failure or damage; null without `source`, or if there is none. */
  readonly smaller: ShrunkScenario | null;
}

/** Time for all that follows a failure. */
const TIME_MS = 45_000;
/** Runs in which damage is looked for. */
const DAMAGE_RUNS_MAX = 200;
/** Runs with smaller scenarios. */
const SCENARIO_RUNS_MAX = 300;

/**
 * Finds out what a maintainer wants to know about a failure. After an early warning it looks for the damage that follows,
 * in the same run and then with the next seeds. Then it shrinks the scenario.
 */
export async function investigate(
  options: InvestigationOptions,
  failure: Failure,
): Promise<Investigation> {
  const { source, workers = availableParallelism() } = options;
  const isWarning = options.shrink !== false && isOnlyWarning(failure.verdict);
  if (!isWarning && source === undefined) return { damage: null, searched: 0, smaller: null };
  const pool = new Pool(options.invariants, workers);
  try {
    return await investigateWith(pool, options, failure);
  } finally {
    await pool.close();
  }
}

async function investigateWith(
  pool: Runner,
  options: InvestigationOptions,
  failure: Failure,
): Promise<Investigation> {
  const { scenario, invariants, source, signal, timeMs = TIME_MS } = options;
  const doing = options.onProgress ?? (() => {});
  const began = Date.now();
  const isOver = (part: number) => () =>
    signal?.aborted === true || Date.now() - began >= timeMs * part;
  const isShrunk = options.shrink !== false;
  let searched = 0;
  const found =
    isShrunk && isOnlyWarning(failure.verdict)
      ? await findDamage(
          pool,
          {
            scenario,
            invariants,
            runsMax: DAMAGE_RUNS_MAX,
            isOver: isOver(0.25),
            onRun(runs) {
              searched = runs;
              doing(`looking for damage after the early warning: ${runs} runs`);
            },
          },
          failure.verdict,
        )
      : null;
  const damage = found === null ? null : await shrunk(pool, options, found, isOver(0.7));
  const { verdict, shrunk: faults } = damage ?? failure;
  if (source === undefined || verdict.crash !== null) return { damage, searched, smaller: null };
  const smaller = await shrinkScenario(
    pool,
    {
      source,
      plan: faults.plan,
      invariants,
      runsMax: isShrunk ? SCENARIO_RUNS_MAX : 1,
      isOver: isOver(1),
      onSmaller: ({ scenario: { hosts }, runs }) =>
        doing(`shrinking the scenario: ${hosts.length} hosts left after ${runs} runs`),
    },
    verdict,
  );
  return { damage, searched, smaller };
}

function shrunk(
  pool: Runner,
  { scenario, invariants, onProgress }: InvestigationOptions,
  damage: RunVerdict,
  isOver: () => boolean,
): Promise<Failure> {
  return shrinkFailure(
    pool,
    {
      scenario,
      invariants,
      isOver,
      onSmaller: ({ faults }, runs) =>
        onProgress?.(`shrinking the damage: ${faults.length} faults left after ${runs} runs`),
    },
    damage,
  );
}
