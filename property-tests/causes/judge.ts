import { testCauses } from "../../adapters/explain/what-if/index.js";
import { MINUTE, SECOND } from "../../core/kernel/index.js";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { createSimulation, parseScenario } from "../../sim/index.js";
import { runHeader } from "../../sim/runs/index.js";
import {
  lengthOf,
  type Problem,
  problemsIn,
  type Story,
  storyOf,
} from "../../viz/analysis/incident/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import type { Event } from "./events.js";
import { drawIncident, type Incident, scenarioText } from "./incidents.js";

/**
 * - `right`: sentence, kind and hosts are those of a planted event, and without the named events the problem is a tenth shorter
 * - `stays`: it is not shorter
 * - `unknown`: no event was named
 * - `false`: a named event is harmless or has no part in the problem, or the kind or the hosts are those of no named event
 * - `quiet`: there was no problem
 */
export type CauseGrade = "right" | "stays" | "unknown" | "false" | "quiet";

export interface Judged {
  readonly verdict: CauseGrade;
  readonly sentence: string;
  readonly isTested: boolean;
}

const run = (incident: Incident, events: readonly Event[], seed: number) =>
  logOf(scenarioText(incident, events), seed);

/** Runs the text of a scenario. @throws Error if it is invalid */
export function logOf(text: string, seed: number): Timeline {
  const parsed = parseScenario(text, { file: "incident.yaml" });
  if (!parsed.ok) throw new Error(`seed ${seed}: ${JSON.stringify(parsed)}`);
  const origin = { scenario: parsed.value, seed, plan: drawFaultPlan(parsed.value, seed) };
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  simulation.advance(parsed.value.duration);
  simulation.finish();
  return timeline;
}

/** How long the problems of a log lasted that are of the same kind as another one, and about one of its names. Each host counts. */
function lengthOfSame(timeline: Timeline, { kind, names }: Problem): number {
  const same = problemsIn(timeline).filter((one) => {
    return (
      one.kind === kind &&
      (kind === "quorum" || names.length === 0 || one.names.some((name) => names.includes(name)))
    );
  });
  return same.reduce(
    (sum, one) => sum + lengthOf({ spans: one.parts ?? one.spans }, timeline.duration) + 1,
    0,
  );
}

/** Explains the worst problem of a log as `orrery explain` does, but with all the time that it needs. */
export function testedStory(timeline: Timeline): Story {
  const worst = problemsIn(timeline).slice(0, 1);
  const tests = testCauses(timeline, worst, { time: 60 * MINUTE, isStored: false });
  return storyOf(timeline, worst[0] ?? null, tests);
}

/** Explains the worst problem of a generated incident, and compares the answer with what was planted. */
export function judgeIncident(seed: number): Judged {
  const incident = drawIncident(seed, false);
  const timeline = run(incident, incident.events, seed);
  const story = testedStory(timeline);
  const { sentence, rootCause } = story;
  return {
    verdict: judgeStory(incident, seed, timeline, story),
    sentence: `${sentence} [${rootCause.kind}]`,
    isTested: rootCause.basis === "seen",
  };
}

/** Judges a story by the marks of the planted events, and by runs of the scenario's text with fewer of them. */
export function judgeStory(
  incident: Incident,
  seed: number,
  timeline: Timeline,
  story: Story,
): CauseGrade {
  const { events } = incident;
  const { problem, rootCause, sentence } = story;
  if (problem === null) return "quiet";
  const { store } = timeline;
  const times = rootCause.evidence
    .map(({ seq }) => store.indexOfSeq(seq))
    .filter((index) => /^(?:fault\.begin|operator\.action)$/.test(store.kind(index)))
    .map((index) => store.at(index));
  const isTold = ({ mark }: Event) => mark?.words.test(sentence) === true;
  // Defects and settings have no record of their own.
  const named = events.filter((event) =>
    (event.defect ?? event.settings) ? isTold(event) : times.includes(event.at * SECOND),
  );
  if (named.length === 0) return "unknown";
  const fits = ({ mark }: Event) =>
    mark?.kinds.test(rootCause.kind) === true &&
    (mark.hosts === undefined || mark.hosts.some((host) => rootCause.hosts.includes(host)));
  if (named.some(({ mark }) => mark === undefined) || !named.some(fits)) return "false";
  // The sentence must not blame what the evidence does not.
  const isExcused = (event: Event) =>
    named.some(({ mark }) => sentence.match(mark?.words ?? "")?.[0].match(event.mark?.words ?? ""));
  const blamed = events.filter((one) => named.includes(one) || (isTold(one) && !isExcused(one)));
  const lengths = new Map([[events.map(({ at }) => at).join(), lengthOfSame(timeline, problem)]]);
  const lengthWith = (some: readonly Event[]): number => {
    const key = some.map(({ at }) => at).join();
    const length = lengths.get(key) ?? lengthOfSame(run(incident, some, seed), problem);
    lengths.set(key, length);
    return length;
  };
  const helps = (some: readonly Event[], dropped: readonly Event[]) =>
    lengthWith(some.filter((event) => !dropped.includes(event))) < 0.9 * lengthWith(some);
  // Two faults may each be enough. So an event has a part if it makes the problem longer beside any of the others.
  const all = 2 ** events.length - 1;
  const subsets = Array.from({ length: all }, (_, less) =>
    events.filter((_, i) => ((all - less) >> i) & 1),
  );
  const hasPart = (event: Event) =>
    subsets.some((some) => some.includes(event) && helps(some, [event]));
  if (!blamed.every(hasPart)) return "false";
  if (!named.some((event) => fits(event) && isTold(event))) return "unknown";
  return helps(events, named) ? "right" : "stays";
}

/** Returns the sentence about a generated run without harm; null if it has no problem, as it should. */
export function falseAlarm(seed: number): string | null {
  const incident = drawIncident(seed, true);
  const { problem, sentence } = storyOf(run(incident, incident.events, seed));
  return problem === null ? null : sentence;
}
