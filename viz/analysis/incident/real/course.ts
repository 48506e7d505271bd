import { MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { RECENT_MAX } from "./host-facts.js";

/**
 * What became of a complaint.
 * - `start`: it came only just after a start.
 * - `over`: it stopped, and the logs go on without it.
 * - `recurring`: it comes and goes, and may come again.
 * - `lasting`: the logs end before they show that it has passed.
 */
export type Course = (typeof COURSES)[number];

/** The most pressing first. */
export const COURSES = ["lasting", "recurring", "over", "start"] as const;

/** Lines of one template that followed each other closely, and what the other lines of their host show. */
export interface Burst {
  readonly from: Micros;
  readonly to: Micros;
  readonly count: number;
  /** The end of the logs that would show it again. */
  readonly end: Micros;
  /** The start whose noise it may be; null if the logs show none. */
  readonly start: Micros | null;
  /** Its program wrote only complaints afterwards, so silence may mean that it is gone. */
  readonly mayBeGone: boolean;
  /** Facts show that it has passed. */
  readonly hasRecovered: boolean;
  /** It began and ended while the nodes of its program started, or were restarted in turn. */
  readonly isRoutine: boolean;
}

/** Programs that start together have found each other within this time. */
const START_MAX = 2 * MINUTE;

/** A complaint has stopped after this many of its usual pauses. Retries back off, so one is too few. */
const PAUSES_MAX = 3;

/** Two bursts may be chance. */
const RECURRING_MIN = 3;

/** Whether all its lines came just after a start. */
export const isAtStart = ({ start, to }: Burst): boolean =>
  start !== null && to - start <= START_MAX;

/** The time after the last of some events in which another is still due. */
const dueWithin = (length: Micros, count: number): Micros =>
  count > 1 ? (PAUSES_MAX * length) / (count - 1) : 0;

/** The course of a burst, given all bursts of its template on its host, oldest first. */
export function courseOf(burst: Burst, all: readonly Burst[]): Course {
  const { from, to, count, end, mayBeGone, hasRecovered } = burst;
  if (burst.isRoutine) return "start";
  // A few quiet minutes do not end what has gone on for days.
  const lull = Math.min((to - from) / 10, RECENT_MAX);
  const quiet = Math.max(lull, dueWithin(to - from, count), mayBeGone ? RECENT_MAX : MINUTE);
  if (end - to <= quiet && !hasRecovered) return "lasting";
  if (isAtStart(burst)) return "start";
  const bursts = all.filter((one) => !isAtStart(one));
  const first = bursts[0] ?? burst;
  const last = bursts.at(-1) ?? burst;
  const isDue = end - last.to <= dueWithin(last.from - first.from, bursts.length);
  return bursts.length >= RECURRING_MIN && isDue ? "recurring" : "over";
}
