import { type LogHeader, MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { factOfKind, facts, type Timeline } from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";

const WINDOW = 5 * MINUTE;

/** The header for a timeline of real logs whose answers are about one time. It is never stored. */
export const askingAbout = (header: LogHeader, askedAt: Micros): LogHeader => ({
  ...header,
  origin: { ...header.origin, askedAt },
});

/** The time that the answers are about; null if they are about the whole log. */
export const askedTime = ({ header: { origin } }: Timeline): Micros | null =>
  typeof origin.askedAt === "number" ? origin.askedAt : null;

/** When a problem last began. A crash has the time of the last line before it, but may be as late as the next boot. */
export function lastOnset(timeline: Timeline, problem: Problem): Micros {
  const { index, spans, parts = spans } = problem;
  const down = factOfKind(timeline, index, "host.down");
  const [up] = down === null ? [] : facts(timeline, ["host.up"], index, { host: down.host });
  return parts.reduce((at, { from }) => Math.max(at, from), up?.at ?? problem.from);
}

/** Whether a problem began, or came back, in the five minutes up to the asked time. */
export function beganThen(timeline: Timeline, problem: Problem): boolean {
  const at = askedTime(timeline);
  return at !== null && at - lastOnset(timeline, problem) <= WINDOW;
}
