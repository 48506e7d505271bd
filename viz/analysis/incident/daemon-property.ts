/** A violated property of users' daemons, as a problem and a story. The moments are those of the failed check. */

import { RECOVERY } from "../../../core/kernel/index.js";
import {
  daemonStepOf,
  faultSentence,
  fieldsOf,
  formatTime,
  groupBy,
  listNames,
  textOf,
} from "../../../core/view/index.js";
import {
  facts,
  factsBack,
  findFact,
  phraseOf,
  subjectsOf,
  type Timeline,
} from "../timeline/index.js";
import { daemonMoments } from "../violation/index.js";
import { storyOfHostProperty } from "./host-property.js";
import type { Problem, Story, StoryStep } from "./problems/problem.js";
import { propertyProblems, storyOfProperty, verdictIn } from "./programs/index.js";
import { scenarioOf } from "./settings.js";
import { stepOf } from "./step.js";

/** A sentence names so many faults, and counts more. */
const FAULTS_NAMED_MAX = 3;

/** A story has so many faults, the last ones. */
const FAULTS_TOLD_MAX = 12;

/** Programs have an explainer of their own. */
function isOfDaemons(timeline: Timeline): boolean {
  const subjects = subjectsOf(timeline);
  return subjects.has("daemons") && !subjects.has("programs");
}

/** Whether the violated property of a log is about neither programs nor daemons. */
export function isOfHosts(timeline: Timeline): boolean {
  const subjects = subjectsOf(timeline);
  const hasCode =
    subjects.has("daemons") ||
    subjects.has("programs") ||
    scenarioOf(timeline).programs !== undefined;
  return !hasCode || verdictIn(timeline.header)?.name === RECOVERY;
}

/** The violated property of a log. That of daemons begins at the step that broke it, if one did. */
export function violatedProperties(timeline: Timeline): Problem[] {
  const problems = propertyProblems(timeline);
  if (!isOfDaemons(timeline)) return problems;
  return problems.map((problem) => ({ ...problem, index: breakingRecord(timeline, problem) }));
}

/** Properties are judged after all records of a time, so this is the last record of that time that changed a copy. */
function breakingRecord(timeline: Timeline, { from, index }: Problem): number {
  const kinds = ["host.daemon-stepped", "host.daemon-ended", "host.down"];
  const scope = { until: timeline.seekTime(from - 1) + 1 };
  const found = findFact(
    factsBack(timeline, kinds, index, scope),
    ({ kind, data }) => kind !== "host.daemon-stepped" || daemonStepOf(data).changes.length > 0,
  );
  return found?.index ?? index;
}

/** Says each phrase once, and how often it occurs. */
const withCounts = (phrases: readonly string[]): string[] =>
  [...groupBy(phrases, (phrase) => phrase)].map(([phrase, { length }]) =>
    length === 1 ? phrase : `${phrase} (${length} times)`,
  );

/** Tells what happened before a violated property, of daemons or of programs. */
export function storyOfViolatedProperty(timeline: Timeline, problem: Problem): Story {
  if (isOfHosts(timeline)) return storyOfHostProperty(timeline, problem);
  if (!isOfDaemons(timeline)) return storyOfProperty(timeline, problem);
  const { store } = timeline;
  const { index, from: at } = problem;
  const end = timeline.seekTime(at);
  const faults = [...facts(timeline, ["fault.begin"], 0, { until: end })];
  const verdict = verdictIn(timeline.header);
  const moments = (daemonMoments(timeline, verdict, end) ?? []).map(
    (one): StoryStep => ({ ...one, index: store.indexOfSeq(one.seq), role: "step", basis: "seen" }),
  );
  const steps = [
    ...faults.slice(-FAULTS_TOLD_MAX).map((fact) => stepOf(timeline, fact)),
    ...moments,
  ].sort((a, b) => a.index - b.index);
  const { text } = problem;
  steps.push({ index, seq: store.seq(index), at, host: "", text, role: "loss", basis: "seen" });
  const hasOwnTime = verdict?.kind === "eventually" || (verdict?.claims ?? []).length > 0;
  // The sentence of an aimed fault begins with its step, which the steps below tell.
  const phraseOfFault = (fact: (typeof faults)[number]): string =>
    textOf(fact.data, "after") === ""
      ? phraseOf(timeline, fact)
      : faultSentence(fieldsOf(fact.data.fault), timeline.names);
  const named =
    faults.length > FAULTS_NAMED_MAX
      ? `${faults.length} faults`
      : listNames(withCounts(faults.map(phraseOfFault)));
  const after = faults.length === 0 ? "without any fault" : `after ${named}`;
  return {
    problem,
    sentence: `${text}${hasOwnTime ? "" : ` at ${formatTime(at)}`}, ${after}`,
    steps,
    rootCause: { kind: "unknown", hosts: [], evidence: faults.map(({ seq }) => ({ seq })) },
    next: "",
    notKnown: [],
  };
}
