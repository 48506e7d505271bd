import { SECOND } from "../../core/kernel/index.js";
import { createSimulation, drawFaultPlan, parseScenario, runHeader } from "../../sim/index.js";
import { lengthOf, type Problem, problemsIn, storyOf } from "../../viz/incident/index.js";
import { Timeline } from "../../viz/timeline/index.js";
import { drawIncident, type Event, type Incident, scenarioText } from "./incidents.js";

/**
 * `right`: without the events that were named, the problem is gone or a tenth shorter. `stays`: it is not. `unknown`: no event
 * was named. `false`: one that was named has no part in the problem. `quiet`: there was no problem.
 */
export type Verdict = "right" | "stays" | "unknown" | "false" | "quiet";

export interface Judged {
  readonly verdict: Verdict;
  readonly sentence: string;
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

/** How long the problems of a log lasted that are of the same kind as another one, and about one of its names. */
function lengthOfSame(timeline: Timeline, { kind, names }: Problem): number {
  const same = problemsIn(timeline).filter((one) => {
    return (
      one.kind === kind &&
      (kind === "quorum" || names.length === 0 || one.names.some((name) => names.includes(name)))
    );
  });
  return same.reduce((sum, one) => sum + lengthOf(one, timeline.duration) + 1, 0);
}

/** Explains the worst problem of a generated incident, and tests the answer by running it again with fewer events. */
export function judgeIncident(seed: number): Judged {
  const incident = drawIncident(seed, false);
  const { events } = incident;
  const timeline = run(incident, events, seed);
  const { problem, rootCause, sentence } = storyOf(timeline);
  if (problem === null) return { verdict: "quiet", sentence };
  const { store } = timeline;
  const origins = rootCause.evidence
    .map(({ seq }) => store.indexOfSeq(seq))
    .filter((index) => /^(?:fault\.begin|operator\.action)$/.test(store.kind(index)));
  const named = events.filter(({ at }) => origins.some((index) => store.at(index) === at * SECOND));
  if (named.length === 0) return { verdict: "unknown", sentence };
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
  return {
    verdict: !named.every(hasPart) ? "false" : helps(events, named) ? "right" : "stays",
    sentence,
  };
}

/** Returns the sentence about a generated run without harm; null if it has no problem, as it should. */
export function falseAlarm(seed: number): string | null {
  const incident = drawIncident(seed, true);
  const { problem, sentence } = storyOf(run(incident, incident.events, seed));
  return problem === null ? null : sentence;
}
