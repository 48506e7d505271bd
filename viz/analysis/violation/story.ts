import type { Micros } from "../../../core/kernel/index.js";
import { factOfKind, inLogOrder, type LoggedFact, type Timeline } from "../timeline/index.js";

/** Something that happened on the way to a violation. */
export interface ViolationMoment {
  /** `seq` of its record. */
  readonly seq: number;
  readonly at: Micros;
  /** "" if it concerns no host in particular. */
  readonly host: string;
  /** What happened, in words, with the names of the hosts. */
  readonly text: string;
}

/** What broke, and how it came about. */
export interface ViolationStory {
  /** One sentence without a capital letter and a full stop. */
  readonly sentence: string;
  /** At most nine, in order of time. */
  readonly moments: readonly ViolationMoment[];
}

/** A violation as the log has it. */
export interface Violation {
  readonly invariant: string;
  readonly detail: string;
  readonly hosts: readonly string[];
  /** Its record. */
  readonly fact: LoggedFact<"invariant.violated">;
}

/** Most moments of a story. */
export const MOMENTS_MAX = 9;

/** Reads the violation at an index of the log; null if the record is none. */
export function violationAt(timeline: Timeline, index: number): Violation | null {
  if (index < 0 || index >= timeline.length) return null;
  const fact = factOfKind(timeline, index, "invariant.violated");
  if (fact === null) return null;
  const { fields } = fact;
  return {
    invariant: fields.invariant,
    detail: fields.detail,
    hosts: fields.hosts,
    fact,
  };
}

/** A moment for a fact. */
export function moment({ seq, at, host }: LoggedFact, text: string): ViolationMoment {
  return { seq, at, host, text };
}

/**
 * Completes a story: its moments in order of time, each once. If there are too many, those in the middle are left out,
 * because the beginning has the cause and the end the damage.
 */
export function story(
  sentence: string,
  moments: readonly (ViolationMoment | null)[],
): ViolationStory {
  const sorted = inLogOrder(moments);
  if (sorted.length <= MOMENTS_MAX) return { sentence, moments: sorted };
  const head = sorted.slice(0, MOMENTS_MAX - Math.ceil(MOMENTS_MAX / 2));
  return { sentence, moments: [...head, ...sorted.slice(head.length - MOMENTS_MAX)] };
}
