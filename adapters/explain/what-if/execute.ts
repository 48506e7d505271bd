import type { Micros } from "../../../core/kernel/index.js";
import { createSimulation, type RunOrigin, runHeader } from "../../../sim/runs/index.js";
import { allowsLockstep, latestEndOf } from "../../../sim/simulation/index.js";
import {
  bootsOf,
  type Problem,
  problemsIn,
  WENT_BACK,
} from "../../../viz/analysis/incident/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Budget } from "./budget.js";

/** Simulated time between two looks at the budget. */
const SLICE: Micros = 10_000_000;

/** A run in lockstep has a sixth of the events, so a budget pays for as many runs as without it. */
const WEIGHT_IN_LOCKSTEP = 6;

/** Other random numbers from some time on. */
export interface Turn {
  readonly at: Micros;
  readonly seed: number;
}

/** Where a log ends. */
export interface End {
  readonly at: Micros;
  /** The run was over there, so what is checked at its end was checked. */
  readonly isFinal: boolean;
}

/**
 * Executes a run for its log.
 *
 * @returns null if the budget ran out
 */
export function execute(
  origin: RunOrigin,
  budget: Budget,
  turn?: Turn,
  end: End = { at: latestEndOf(origin.scenario), isFinal: true },
): Timeline | null {
  if (budget.isSpent()) return null;
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  // The log is that of a run which went on for a property.
  if (end.at > latestEndOf(origin.scenario)) simulation.prolong(end.at);
  const weight = allowsLockstep(origin.scenario) ? WEIGHT_IN_LOCKSTEP : 1;
  const reaches = (until: Micros): boolean => {
    for (let before = -1; before < simulation.at && simulation.at < until;) {
      if (budget.isSpent()) return false;
      before = simulation.at;
      const { events } = simulation;
      simulation.advance(Math.min(before + SLICE, until));
      budget.spend((simulation.events - events) * weight);
    }
    return true;
  };
  if (turn !== undefined) {
    if (!reaches(turn.at)) return null;
    simulation.reseed(turn.seed);
  }
  if (!reaches(end.at)) return null;
  if (end.isFinal) simulation.finish(false);
  return timeline;
}

/** Whether a problem is the same as one of another log: of its kind and sort, and about one of its names. */
export function isSameProblem({ kind, what, names }: Problem, problem: Problem): boolean {
  const isShared = names.length === 0 || names.some((name) => problem.names.includes(name));
  // Which host violates an invariant first is often chance.
  const isAnyHost = kind === "invariant" || problem.names.length === 0;
  return kind === problem.kind && what === problem.what && (isShared || isAnyHost);
}

/** The problems of a log that are the same as one of another log. */
export function sameProblems(timeline: Timeline, problem: Problem): readonly Problem[] {
  return problemsIn(timeline).filter((other) => isSameProblem(other, problem));
}

/** What is left of a problem in a run with a change. A host that misses its update in another way is no better off. */
export function remainsOf(timeline: Timeline, problem: Problem): readonly Problem[] {
  if (problem.kind !== "update") return sameProblems(timeline, problem);
  // A host that is never offered the update does not wait for it, but has not got it either.
  const staysBehind = (host: string) => {
    const boots = bootsOf(timeline).get(host) ?? [];
    return boots[0]?.release.version === boots.at(-1)?.release.version;
  };
  const isFallback = problem.what === WENT_BACK;
  if (isFallback && problem.names.some(staysBehind)) return [problem];
  return problemsIn(timeline).filter(
    ({ kind, names }) => kind === "update" && names.some((name) => problem.names.includes(name)),
  );
}
