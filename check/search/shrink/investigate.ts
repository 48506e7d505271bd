import type { Runner } from "../../../sim/runs/index.js";
import { type ScenarioSource, type ShrunkScenario, shrinkScenario } from "./scenario.js";
import type { ShrunkFailure } from "./shrink.js";

/** Options of `investigate`. */
export interface InvestigationOptions {
  /** Most time, in ms. Default: 45 s. */
  readonly timeMs?: number | undefined;
  /** False: the faults are only written into the scenario. */
  readonly shrink?: boolean;
  /** The scenario file. */
  readonly source: ScenarioSource;
  /** Called with what is being done, in words. */
  readonly onProgress?: (doing: string) => void;
  /** Ends the search early, with what was found so far. */
  readonly signal?: AbortSignal;
}

/** Time for all that follows a failure. */
const TIME_MS = 45_000;
/** Runs with smaller scenarios. */
const SCENARIO_RUNS_MAX = 300;

/** Shrinks the scenario of a failure. Returns a smaller one with the same failure; null if there is none. */
export async function investigate(
  runner: Runner,
  failure: ShrunkFailure,
  options: InvestigationOptions,
): Promise<ShrunkScenario | null> {
  const { source, signal, shrink = true, timeMs = TIME_MS, onProgress = () => {} } = options;
  const { verdict, shrunk } = failure;
  if (verdict.crash !== null) return null;
  const endMs = Date.now() + timeMs;
  return shrinkScenario(
    runner,
    {
      source,
      plan: shrunk.plan,
      runsMax: shrink ? SCENARIO_RUNS_MAX : 1,
      isOver: () => signal?.aborted === true || Date.now() >= endMs,
      onSmaller: ({ scenario: { hosts }, runs }) =>
        onProgress(`shrinking the scenario: ${hosts.length} hosts left after ${runs} runs`),
    },
    verdict,
  );
}
