import { type Micros, RECOVERY } from "../../core/kernel/index.js";
import { formatDuration, formatTime } from "../../core/view/index.js";
import { type Broken, isProperty } from "../../sim/runs/index.js";
import {
  isOfHosts,
  lastEvents,
  type Problem,
  problemsIn,
  storyOf,
} from "../../viz/analysis/incident/index.js";
import {
  inLogOrder,
  type LoggedFact,
  phraseAt,
  type Timeline,
} from "../../viz/analysis/timeline/index.js";
import { ownFacts, storyOfViolation } from "../../viz/analysis/violation/index.js";
import type { Replay } from "./replay.js";

/** A record of a failed run, in words. */
export interface Moment {
  /** The number of the record. */
  readonly seq: number;
  /** Its time. */
  readonly at: Micros;
  /** Its host. */
  readonly host: string;
  /** The record in words. */
  readonly text: string;
}

/** What broke in one sentence, and the moments that led to it. */
export interface Explanation {
  /** What broke, and why. */
  readonly sentence: string;
  /** What led to it. */
  readonly moments: readonly Moment[];
}

/** Says in a sentence what was violated, and when. */
export function sentenceOf({ kind, name, at, waited }: Broken): string {
  const time = formatTime(at);
  switch (kind) {
    case "always":
      return `"${name}" was false at ${time}`;
    case "never":
      return `"${name}" was true at ${time}`;
    case "eventually":
      return waited === undefined
        ? `"${name}" was false at the end of the run, ${time}`
        : `"${name}" was false at the end of the run, and still ${formatDuration(waited)} later, at ${time}`;
    case "sometimes":
      return `"${name}" was never true`;
    case "invariant":
      return `the invariant ${name} was violated at ${time}`;
    case "expectation":
      return `the scenario's expectation failed at ${time}: ${name}`;
    case "crash":
      return `${name} crashed at ${time}`;
  }
}

/**
 * Explains a violation with the explainer that knows most about it, and adds the last facts of the user's plugins.
 *
 * @param units - those that the properties ask for
 * @param whole - returns the log of the run to its end; null if that is not known
 */
export function explanationOf(
  replay: Replay,
  broken: Broken,
  units: readonly string[],
  whole: (() => Timeline) | null,
): Explanation {
  const { timeline, index } = replay;
  const explanation = builtInExplanation(replay, broken, units, whole);
  const own = ownFacts(timeline, index < 0 ? timeline.length - 1 : index);
  if (own.length === 0) return explanation;
  const added = own.map((fact) => momentOfFact(timeline, fact));
  return { ...explanation, moments: inLogOrder([...added, ...explanation.moments]) };
}

const momentOfFact = (timeline: Timeline, fact: LoggedFact): Moment =>
  momentOf({ ...fact, text: phraseAt(timeline, fact.index) });

function builtInExplanation(
  { timeline, index }: Replay,
  broken: Broken,
  units: readonly string[],
  whole: (() => Timeline) | null,
): Explanation {
  if (!isProperty(broken)) {
    return storyOfViolation(timeline, index) ?? worstProblem(timeline, index, whole);
  }
  if (broken.name === RECOVERY) return lastingHarm(timeline, broken);
  const problem = problemsIn(timeline).find(({ kind }) => kind === "property");
  if (problem === undefined || isOfHosts(timeline)) {
    const events = lastEvents(timeline, timeline.length - 1, units);
    return { sentence: sentenceOf(broken), moments: events.map(momentOf) };
  }
  const { sentence, steps } = storyOf(timeline, problem);
  return { sentence, moments: steps.filter(({ text }) => text !== problem.text).map(momentOf) };
}

/** The run that is told ends with its scenario, so only the violation knows how long the harm has lasted. */
function lastingHarm(timeline: Timeline, { detail, claims = [] }: Broken): Explanation {
  const problem = problemsIn(timeline).find(({ index }) =>
    claims.includes(timeline.store.seq(index)),
  );
  const steps = problem
    ? storyOf(timeline, problem).steps
    : lastEvents(timeline, timeline.length - 1, []);
  return { sentence: detail, moments: steps.filter(({ role }) => role !== "loss").map(momentOf) };
}

/** Drops all other fields, which would end up in JSON. */
export const momentOf = ({ seq, at, host, text }: Moment): Moment => ({ seq, at, host, text });

function worstProblem(
  timeline: Timeline,
  index: number,
  whole: (() => Timeline) | null,
): Explanation {
  const [worst = null] = problemsIn(timeline);
  const isOpen = worst?.to === null && index >= 0 && whole !== null;
  const { problem, sentence, steps } = storyOf(timeline, isOpen ? atTheEnd(whole(), worst) : worst);
  const failed = index < 0 ? "the run failed" : `not as expected: ${timeline.describe(index)}`;
  const moments = steps.map(momentOf);
  if (problem === null) return { sentence: failed, moments };
  if (problem.kind === "expectation") return { sentence, moments };
  // The worst problem of a run may be unrelated to the failed expectation.
  return { sentence: `${failed}; the worst problem up to then: ${sentence}`, moments };
}

/** An outage that lasts when the run is stopped has its length only at the end of the whole run. */
function atTheEnd(whole: Timeline, problem: Problem): Problem {
  const same = problemsIn(whole).find(
    ({ kind, from }) => kind === problem.kind && from === problem.from,
  );
  return { ...problem, text: same?.text ?? problem.text };
}
