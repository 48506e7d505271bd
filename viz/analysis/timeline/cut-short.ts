import { isServiceLog } from "../../../core/view/index.js";
import { clockOf } from "./clock.js";
import type { Timeline } from "./timeline.js";

/**
 * The sentence that every answer about a log begins with if the log ends before its run or recording did; null if it is
 * whole.
 */
export function cutShort({ header, latest, duration }: Timeline): string | null {
  // A service has no end. Answers about it say how far its log goes.
  if (isServiceLog(header)) return null;
  const at = clockOf(header).format(duration).trim();
  const unknown = "The rest is unknown.";
  if (latest.end === null) return `The log is cut short at ${at}: it has no end record. ${unknown}`;
  // A served cluster and a recording have no other way to end.
  const isInterrupted = latest.end.verdict === "stopped" && header.origin.program === "run";
  return isInterrupted ? `The run was interrupted, so its log is cut short at ${at}.` : null;
}
