import { nameMatches } from "../../core/kernel/index.js";
import { formatTime, textOf } from "../../core/view/index.js";
import type { Broken } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { describeExpectation } from "../../sim/verdict/index.js";
import { problemsIn, storyOf } from "../../viz/analysis/incident/index.js";
import { facts, phraseOf, type Timeline } from "../../viz/analysis/timeline/index.js";
import { type Explanation, momentOf } from "./moments.js";

/** Explains a failed expectation about facts by the first fact that was too many. Returns null for any other failure. */
export function unwantedFact(
  timeline: Timeline,
  broken: Broken,
  scenario: Scenario,
): Explanation | null {
  const expected = scenario.expect.find(
    (each) => describeExpectation(each, scenario) === broken.name,
  );
  if (expected?.kind !== "facts") return null;
  const { of, value, when } = expected;
  if (!("from" in when)) return null;
  const found = [...facts(timeline, [expected.fact])].filter(
    ({ at, data }) =>
      at >= when.from && at <= when.until && (of === null || nameMatches(of, textOf(data, "unit"))),
  );
  const fact = found[value.high];
  if (fact === undefined) return null;
  const text = phraseOf(timeline, fact);
  const allowed = value.high === 0 ? "no" : `at most ${value.high}`;
  // Other problems may begin at the same moment, so the fact must also name the problem's subject.
  const problem = problemsIn(timeline).find(
    ({ from, names }) =>
      from === fact.at && names.some((name) => Object.values(fact.data).includes(name)),
  );
  const steps = problem === undefined ? [] : storyOf(timeline, problem).steps;
  const before = steps.filter(({ role, seq }) => role !== "loss" && seq < fact.seq);
  return {
    sentence: `not as expected: ${text} at ${formatTime(fact.at)}, but the scenario expects ${allowed} ${expected.fact}`,
    moments: [...before, { ...fact, text }].map(momentOf),
  };
}
