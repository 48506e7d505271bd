import type { Timeline } from "./timeline.js";

/** Computes something once for a log, and again when the log has grown. */
export function cached<Value>(
  compute: (timeline: Timeline) => Value,
): (timeline: Timeline) => Value {
  const known = new WeakMap<Timeline, { readonly length: number; readonly value: Value }>();
  return (timeline) => {
    const before = known.get(timeline);
    if (before?.length === timeline.length) return before.value;
    const value = compute(timeline);
    known.set(timeline, { length: timeline.length, value });
    return value;
  };
}
