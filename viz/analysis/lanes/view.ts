import { type Micros, SECOND } from "../../../core/kernel/index.js";
import type { Story } from "../incident/index.js";
import type { Range } from "./lane.js";

/** A verdict that comes so many lengths of its story later would squeeze that story into a few cells. */
const LATE = 20;

/** The number of the step at which a story's cause acts. */
export function causeIn({ problem, rootCause, steps }: Story): number {
  const isEvidence = (seq: number): boolean => rootCause.evidence.some((each) => each.seq === seq);
  const judgedAt = steps.find(({ role }) => role === "loss")?.at ?? 0;
  const candidates = [
    steps.findIndex(({ role, seq }) => role === "origin" && isEvidence(seq)),
    steps.findIndex(({ role }) => role === "origin"),
    steps.findIndex(({ seq }) => isEvidence(seq)),
    // A property is judged at the end of a run, long after the first request has failed.
    steps.findIndex(
      ({ at }) => problem?.kind === "property" && at >= problem.from && problem.from < judgedAt,
    ),
    steps.findIndex(({ role }) => role === "loss"),
  ];
  return candidates.find((step) => step >= 0) ?? 0;
}

/** Shows all moments of a story, and its problem as far as they stay apart. */
export function viewOf({ problem, steps }: Story, end: Micros): Range {
  if (problem === null) return [0, Math.max(end, 1)];
  const { from, kind, to } = problem;
  const moments = steps.map(({ at }) => at);
  const first = Math.min(from, ...moments);
  const last = Math.max(from, ...moments);
  const length = (moments.at(-2) ?? first) - first;
  if (kind === "property" && length > 0 && from - first > LATE * Math.max(length, SECOND))
    return [Math.max(0, first - length / 8), first + length * 1.25];
  const story = Math.max(last - first, 20 * SECOND);
  const isSpread = last - first > 2 * SECOND;
  const until = isSpread ? Math.min(to ?? end, last + 3 * story) : (to ?? end);
  const room = Math.max(until - first, story) * 0.08;
  return [Math.max(0, first - room), Math.min(Math.max(end, 1), Math.max(until, last) + room)];
}
