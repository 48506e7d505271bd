import type { Micros } from "../../core/kernel/index.js";
import type { Expectation, Moment } from "../scenario/index.js";
import type { World } from "../world/index.js";

/** What stops the clocks of etcd in quiet time. */
interface Sleep {
  whenAwake(task: () => void): void;
}

/** Interval between checks of keys, which change without a fact. */
const KEY_CHECK_INTERVAL: Micros = 100_000;

/** Calls `observe` at the times at which expectations must be looked at even if nothing happens. */
export function scheduleChecks(
  run: Pick<World, "at" | "schedule">,
  sleep: Sleep | null,
  expectations: readonly Expectation[],
  observe: () => void,
): void {
  for (const { kind, when } of expectations) {
    for (const time of boundsOf(when)) run.schedule(time, observe);
    if (kind !== "keys" || when.kind === "at" || when.kind === "end") continue;
    const [from, until] = when.kind === "by" ? [0, when.time] : [when.from, when.until];
    // Each check schedules the next, because those of a week would not fit into memory.
    const scheduleNext = (): void => {
      const next = run.at + KEY_CHECK_INTERVAL - ((run.at - from) % KEY_CHECK_INTERVAL);
      if (next < until) run.schedule(next, check);
    };
    const check = (): void => {
      observe();
      if (sleep === null) scheduleNext();
      else sleep.whenAwake(scheduleNext);
    };
    if (from < until) run.schedule(from, check);
  }
}

function boundsOf(when: Moment): readonly Micros[] {
  switch (when.kind) {
    case "by":
    case "at":
      return [when.time];
    case "throughout":
    case "sometime":
      return [when.from, when.until];
    case "end":
      return [];
  }
}
