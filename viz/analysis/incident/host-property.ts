/** A violated property of hosts and units, as a story. A property is a function, so the log does not show which facts it has read. */
import { nameMatches } from "../../../core/kernel/index.js";
import { formatTime } from "../../../core/view/index.js";
import { factAt, type LoggedFact, phraseAt, type Timeline } from "../timeline/index.js";
import type { Problem, Story, StoryStep } from "./problems/problem.js";
import { verdictIn } from "./programs/index.js";

/** Events before a violated property that are told. */
const EVENTS_MAX = 10;

/** Facts that say what a cluster does, in contrast to those of protocols. */
const TELLING =
  /^(host\.(up|down|rebooting)|etcd\.stopped|fleet\.(scheduled|unscheduled|fenced|presence-lost|unloaded-all)|fault\.|operator\.action|lock\.(acquired|released)|cluster\.|program\.(started|said|printed|ended))/;

/** The last events up to a record. @param units - those whose changes are told too */
export function lastEvents(
  timeline: Timeline,
  until: number,
  units: readonly string[],
): StoryStep[] {
  const steps: StoryStep[] = [];
  for (let index = until; index >= 0 && steps.length < EVENTS_MAX; index--) {
    const fact = factAt(timeline, index);
    if (!isTelling(fact, units)) continue;
    const { seq, at, host } = fact;
    const text = phraseAt(timeline, index);
    // Two states of a unit can have the same sentence.
    if (steps[0]?.text === text) steps.shift();
    steps.unshift({ index, seq, at, host, text, role: "step", basis: "seen" });
  }
  return steps;
}

function isTelling({ kind, fields }: LoggedFact, units: readonly string[]): boolean {
  if (kind === "etcd.role") return fields.role === "leader";
  if (kind !== "systemd.unit") return TELLING.test(kind);
  return units.some((asked) => nameMatches(asked, fields.unit));
}

export function storyOfHostProperty(timeline: Timeline, problem: Problem): Story {
  const { index, text } = problem;
  const { at = problem.from, claims = [] } = verdictIn(timeline.header) ?? {};
  const events = lastEvents(timeline, timeline.seekTime(at), [...timeline.latest.units.keys()]);
  const seq = timeline.store.seq(index);
  return {
    problem,
    sentence: claims.length > 0 ? text : `${text} at ${formatTime(at).trim()}`,
    steps: [...events, { index, seq, at, host: "", text, role: "loss", basis: "seen" }],
    rootCause: { kind: "unknown", hosts: [], evidence: [] },
    next: "",
    notKnown: [],
  };
}
