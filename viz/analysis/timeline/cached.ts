import type { LogHeader } from "../../../core/kernel/index.js";
import type { Timeline } from "./timeline.js";

interface Known<Value> {
  readonly length: number;
  readonly header: LogHeader;
  readonly value: Value;
}

/** Computes something once for a log, and again when the log has grown or has learned of a violated property. */
export function cached<Value>(
  compute: (timeline: Timeline) => Value,
): (timeline: Timeline) => Value {
  const known = new WeakMap<Timeline, Known<Value>>();
  return (timeline) => {
    const { length, header } = timeline;
    const before = known.get(timeline);
    if (before?.length === length && before.header === header) return before.value;
    const value = compute(timeline);
    known.set(timeline, { length, header, value });
    return value;
  };
}
