import type { Micros } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import { factAt, type Timeline } from "../timeline/index.js";
import type { StoryStep } from "./problems/problem.js";
import { stepOf } from "./step.js";

/** Longest chain. The beginning and the end of a longer one say most. */
const STEPS_MAX = 9;

/** Events that only carry a cause on, such as the messages and disk writes with which etcd replicates an entry. */
const CARRIERS = /^(?:packet|disk-synced|ordered|tick|timer (?:etcd|raft))\b/;

/** The events that led to one record, without those that only carried the cause on. */
export interface Chain {
  /** The record itself comes last. */
  readonly steps: readonly StoryStep[];
  /** Events that were left out. */
  readonly folded: number;
  /** `seq` of the first event that the log does not contain; null if the chain is whole. */
  readonly missing: number | null;
}

/** Returns what led to a record, from an action, a fault or a boot on. */
export function chainOf(timeline: Timeline, index: number): Chain {
  const { causes, missing } = timeline.causes.of(index);
  const told: StoryStep[] = [];
  const seen = new Set<string>();
  const add = (step: StoryStep) => {
    if (seen.has(step.text)) return;
    seen.add(step.text);
    told.push(step);
  };
  add(stepOf(timeline, factAt(timeline, index)));
  for (const { index: record, seq, at, host, what } of causes) {
    if (record >= 0) add(stepOf(timeline, factAt(timeline, record)));
    else if (!CARRIERS.test(what)) add(eventStep(seq, at, host, what));
  }
  const head = Math.ceil(STEPS_MAX / 2);
  const kept =
    told.length <= STEPS_MAX ? told : [...told.slice(0, head), ...told.slice(head - STEPS_MAX)];
  return { steps: kept.reverse(), folded: causes.length + 1 - kept.length, missing };
}

function eventStep(seq: number, at: Micros, host: string, what: string): StoryStep {
  return {
    index: -1,
    seq,
    at,
    host,
    text: `${host}: ${printable(what)}`,
    role: "step",
    basis: "seen",
  };
}
