import type { Runner, Subject } from "../../../sim/runs/index.js";
import { findDamage, isOnlyWarning } from "./damage.js";
import { type ShrunkFailure, shrinkFailure } from "./shrink.js";
import { type ScenarioSource, type ShrunkScenario, shrinkScenario } from "./shrink-scenario.js";

/** Options of `investigate`. */
export interface InvestigationOptions {
  /** Most time, in ms. Default: 45 s. */
  readonly timeMs?: number | undefined;
  /** False: nothing is searched or shrunk, and with `source`, the faults are only written into the scenario. */
  readonly shrink?: boolean;
  /** The scenario file, to shrink the scenario itself too. */
  readonly source?: ScenarioSource | undefined;
  /** Called with what is being done, in words. */
  readonly onProgress?: (doing: string) => void;
  /** Ends the search early, with what was found so far. */
  readonly signal?: AbortSignal;
}

/** More about a failure. */
export interface Investigation {
  /** The damage that the failure announced, with its faults shrunk; null if it is damage itself, or none was found. */
  readonly damage: ShrunkFailure | null;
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
  runner: Runner,
  subject: Subject,
  failure: ShrunkFailure,
  options: InvestigationOptions,
): Promise<Investigation> {
  const { source, signal, shrink = true, timeMs = TIME_MS, onProgress = () => {} } = options;
  const beganMs = Date.now();
  const leftMs = (share: number) => Math.max(0, beganMs + timeMs * share - Date.now());
  let searched = 0;
  const found =
    shrink && isOnlyWarning(failure.verdict)
      ? await findDamage(runner, subject, failure.verdict, {
          seeds: DAMAGE_RUNS_MAX,
          timeMs: leftMs(0.25),
          signal,
          onVerdict(_subject, _verdict, { runs }) {
            searched = runs;
            onProgress(`looking for damage after the early warning: ${runs} runs`);
          },
        })
      : null;
  const damage =
    found === null
      ? null
      : await shrinkFailure(runner, subject, found, {
          shrinkMs: leftMs(0.7),
          signal,
          onSmaller: ({ faults }, runs) =>
            onProgress(`shrinking the damage: ${faults.length} faults left after ${runs} runs`),
        });
  const { verdict, shrunk } = damage ?? failure;
  if (source === undefined || verdict.crash !== null) return { damage, searched, smaller: null };
  const smaller = await shrinkScenario(
    runner,
    {
      source,
      plan: shrunk.plan,
      invariants: subject.invariants,
      runsMax: shrink ? SCENARIO_RUNS_MAX : 1,
      isOver: () => signal?.aborted === true || leftMs(1) === 0,
      onSmaller: ({ scenario: { hosts }, runs }) =>
        onProgress(`shrinking the scenario: ${hosts.length} hosts left after ${runs} runs`),
    },
    verdict,
  );
  return { damage, searched, smaller };
}
