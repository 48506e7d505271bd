import { SECOND } from "../../../core/kernel/index.js";
import { compareNames, formatDuration, listNames } from "../../../core/view/index.js";
import { type LoggedFact, phraseOf, type Timeline } from "../timeline/index.js";
import type { StoryStep } from "./problems/problem.js";
import { sourceOf } from "./real/imported.js";

/** A fact as a moment of a story. An import marks the facts that no line states with `isInferred`. */
export function stepOf(timeline: Timeline, fact: LoggedFact): StoryStep {
  const { index, seq, at, kind, fields } = fact;
  // fleet's engine reports what happens to the units of other machines.
  const machine = kind === "fleet.unscheduled" ? fields.machine : "";
  const host = machine === "" ? fact.host : timeline.names.ofMachine(machine);
  const isOrigin = kind === "operator.action" || kind === "fault.begin";
  const source = sourceOf(fact);
  return {
    index,
    seq,
    at,
    host,
    text: phraseOf(timeline, fact),
    role: isOrigin ? "origin" : "step",
    basis: fact.data.isInferred === true ? "inferred" : "seen",
    ...(source === null ? {} : { source }),
  };
}

/** Stands for the hosts while texts are compared. */
const NAMES = "\u0000";

/** Hosts that do the same within this time do it together. */
const TOGETHER_MAX = 30_000_000;

/**
 * Joins moments in which several hosts did the same. The line has the time of the first, and says how long it took if the last
 * came a second or more later: `w-1 to w-40 rebooted (over 12.0 s)`. A text that repeats is told once.
 *
 * @param alone - indexes of the records that keep a line of their own
 */
export function joinSteps(steps: readonly StoryStep[], alone: ReadonlySet<number>): StoryStep[] {
  const groups: {
    readonly first: StoryStep;
    readonly rest: string;
    /** When each host did it first. */
    readonly times: Map<string, number>;
  }[] = [];
  for (const step of steps) {
    const { index, host, text, at } = step;
    const rest = host === "" ? text : text.replace(host, NAMES);
    const group = groups.find(({ first, rest: other }) => {
      if (alone.has(index) || alone.has(first.index)) return index === first.index;
      return other === rest && at - first.at < TOGETHER_MAX;
    });
    if (group === undefined) groups.push({ first: step, rest, times: new Map([[host, at]]) });
    else if (!group.times.has(host)) group.times.set(host, at);
  }
  const told = new Set<string>();
  return groups.flatMap(({ first, times, rest }) => {
    const hosts = [...times.keys()].sort(compareNames);
    const text = hosts.length === 1 ? first.text : rest.replace(NAMES, () => listNames(hosts));
    if (told.has(text) && !alone.has(first.index)) return [];
    told.add(text);
    const span = Math.max(...times.values()) - first.at;
    return { ...first, text: span < SECOND ? text : `${text} (over ${formatDuration(span)})` };
  });
}
