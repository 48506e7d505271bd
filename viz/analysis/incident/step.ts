import { compareNames, listNames } from "../../../core/view/index.js";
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

/** Joins moments in which several hosts did the same: `w-1 to w-40 rebooted`. */
export function joinSteps(steps: readonly StoryStep[]): StoryStep[] {
  const groups: {
    readonly first: StoryStep;
    readonly rest: string;
    readonly hosts: Set<string>;
  }[] = [];
  for (const step of steps) {
    const { host, text, at } = step;
    const rest = host === "" ? text : text.replace(host, NAMES);
    const group = groups.find(({ first, rest: other }) => {
      return other === rest && at - first.at < TOGETHER_MAX;
    });
    if (group === undefined) groups.push({ first: step, rest, hosts: new Set([host]) });
    else group.hosts.add(host);
  }
  return groups.map(({ first, hosts, rest }) => {
    if (hosts.size === 1) return first;
    return { ...first, text: rest.replace(NAMES, () => listNames([...hosts].sort(compareNames))) };
  });
}
