import { type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  blames,
  claimOf,
  harmOf,
  isMoment,
  type Problem,
  partsOf,
  problemsIn,
} from "../../../viz/analysis/incident/index.js";
import type { Span, Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Budget } from "./budget.js";
import { isSameProblem, type Turn } from "./execute.js";
import type { Removable } from "./removable.js";
import { type Runs, type Scope, WHOLE } from "./runs.js";
import type { Experiment } from "./search.js";

/** The experiment on one problem. It is about the times that the story of the problem is about. */
export interface ProblemExperiment extends Experiment<Removable> {
  readonly suspects: readonly Removable[];
  /** Whether the scenario as it is gives the same problem as the log. */
  comesBack(budget: Budget): boolean;
  /** The number of runs that it has looked at. */
  runCount(): number;
}

/** Two amounts of a problem are the same if they differ by at most this share. */
const SAME = 0.05;

/** @param budget - once it is spent, the methods throw `Stopped` if they need a new run */
export function experimentOn(
  timeline: Timeline,
  problem: Problem,
  runs: Runs,
  budget: Budget,
): ProblemExperiment {
  const { during, why } = claimOf(timeline, problem);
  const isBlamed = (suspect: Removable) => blames(why, suspect);
  const end = (during ?? problem).to ?? timeline.duration;
  // What begins after a later suspect may be the work of that one.
  const later = runs.suspects.find(({ at, role }) => at > end && role === "harms");
  const ever = { from: 0, to: later?.at ?? null };
  const amount = (all: readonly Problem[], window: Span = during ?? ever) =>
    amountOf(all, problem, window, timeline.duration);
  const logged = problemsIn(timeline);
  const used = new Set<readonly Problem[]>();
  // A moment counts whenever it comes, and an action may prevent something worse that comes later.
  const needsEnd = isMoment(problem) || runs.suspects.some((one) => one.isAction && isBlamed(one));
  const until = needsEnd ? null : ever.to;
  const isAsLogged = (quick: readonly Problem[]): boolean =>
    [during ?? ever, ever].every(
      (window) =>
        Math.abs(amount(quick, window) - amount(logged, window)) <= SAME * amount(logged, window),
    );
  let chosen: Scope | undefined;
  // A quick run has other random numbers, so it serves only for a problem that does not depend on them.
  const scope = (): Scope =>
    (chosen ??= {
      until,
      isQuick: runs.canBeQuick && isAsLogged(runs.problems([], budget, { until, isQuick: true })),
    });
  const rerun = (gone: readonly Removable[], turn?: Turn, within = budget, how = scope()) => {
    const problems = runs.problems(gone, within, how, turn);
    used.add(problems);
    return problems;
  };
  const run = (gone: readonly Removable[]) => (gone.length === 0 ? logged : rerun(gone));
  const isWorse = (other: Problem) =>
    harmOf(timeline, other) > harmOf(timeline, problem) &&
    !logged.some((known) => isSameProblem(other, known));
  return {
    suspects: runs.suspects.filter(
      (one) =>
        one.at <= end && (one.role === "harms" || (one.role === "prepares" && isBlamed(one))),
    ),
    isBlamed,
    comesBack: (within) =>
      scope().isQuick
        ? isAsLogged(rerun([]))
        : amount(rerun([], undefined, within, WHOLE)) === amount(logged),
    runCount: () => used.size,
    share: (gone) => amount(run(gone)) / amount(logged),
    shareOfAllTimes: (gone) => amount(run(gone), ever) / amount(logged, ever),
    shareByChance: (gone, { at }, seed) => amount(rerun(gone, { at, seed })) / amount(logged),
    onlyDisplaces(one, gone) {
      const [before, after] = [run(gone), run([...gone, one])];
      const saved = amount(before, ever) - amount(after, ever);
      return saved < amount(before) / 2 || (one.isAction === true && after.some(isWorse));
    },
  };
}

/** A time without a length, such as that of a single panic, counts as this long. */
const PART_MIN: Micros = SECOND / 1_000;

/** How much of a problem there is among those of a run, by host and time. */
function amountOf(all: readonly Problem[], problem: Problem, window: Span, end: Micros): number {
  const same = all.filter((other) => isSameProblem(other, problem));
  if (isMoment(problem)) return Math.min(1, same.length);
  return same.flatMap(partsOf).reduce((sum, { from, to }) => {
    const length = Math.min(to ?? end, window.to ?? end) - Math.max(from, window.from);
    return length < 0 ? sum : sum + Math.max(length, PART_MIN);
  }, 0);
}
