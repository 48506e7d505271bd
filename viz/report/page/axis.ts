import { HOUR, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import { clockText, dayText } from "../clock.js";
import type { Range } from "./incident.js";

const STEPS: readonly Micros[] = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500].map((ms) => ms * 1_000),
  ...[1, 2, 5, 10, 20, 30].map((seconds) => seconds * SECOND),
  ...[1, 2, 5, 10, 20, 30].map((minutes) => minutes * MINUTE),
  ...[1, 2, 4, 6, 12, 24, 48, 168, 336, 672, 1344].map((hours) => hours * HOUR),
];

/** A round time, relative to the beginning of the log. */
export interface TimeTick {
  readonly at: Micros;
  readonly text: string;
}

/** Returns round times in a range, at most `max`. */
export function timeTicks([from, to]: Range, start: Micros | null, max: number): TimeTick[] {
  const step = STEPS.find((candidate) => (to - from) / candidate <= max) ?? to - from;
  const origin = start ?? 0;
  const ticks: TimeTick[] = [];
  for (let at = Math.ceil((from + origin) / step) * step - origin; at <= to; at += step) {
    const isMidnight = start !== null && step >= HOUR && (start + at) % (24 * HOUR) === 0;
    ticks.push({
      at,
      text: isMidnight ? dayText(start, at).slice(5) : clockText(start, at, step < SECOND ? 3 : 0),
    });
  }
  return ticks;
}
