import type { Micros } from "../../core/kernel/index.js";
import { createSimulation, type RunOrigin, runHeader } from "../../sim/campaign/index.js";
import { type Problem, problemsIn } from "../../viz/incident/index.js";
import { Timeline } from "../../viz/timeline/index.js";

/** Simulated time between two looks at the clock. */
const SLICE: Micros = 10_000_000;

/** Other random numbers from some time on. */
export interface Turn {
  readonly at: Micros;
  readonly seed: number;
}

/**
 * Executes a run for its log.
 *
 * @param deadline - `Date.now()` at which the run is given up
 * @returns null if there was no time for it
 */
export function execute(origin: RunOrigin, deadline: number, turn?: Turn): Timeline | null {
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  if (turn !== undefined) {
    simulation.advance(turn.at);
    simulation.reseed(turn.seed);
  }
  while (simulation.at < origin.scenario.duration) {
    if (Date.now() > deadline) return null;
    const before = simulation.at;
    if (!simulation.advance(before + SLICE) || simulation.at === before) break;
  }
  simulation.finish();
  return timeline;
}

/** The problems of a log that are the same as one of another log: of its kind, and about one of its names. */
export function sameProblems(timeline: Timeline, problem: Problem): readonly Problem[] {
  return problemsIn(timeline).filter(({ kind, names }) => {
    const isShared = names.length === 0 || names.some((name) => problem.names.includes(name));
    return kind === problem.kind && (isShared || problem.names.length === 0);
  });
}
