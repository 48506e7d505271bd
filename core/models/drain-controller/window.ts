import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../kernel/index.js";
import { type RebootWindow, type ZoneTable, zoneOf } from "../update/index.js";

/** Times of the week, by the clocks of a zone. */
export interface WeeklyWindow {
  /** Since Sunday 00:00. The end isn't included, and may lie in the next week. */
  readonly spans: readonly { readonly start: Micros; readonly end: Micros }[];
  readonly zone: ZoneTable;
  /** Replaces `spans` for a schedule that no week describes. These spans are sorted, and in µs since 1970 UTC. */
  readonly dated?: { readonly spans: WeeklyWindow["spans"]; readonly text: string };
}

const WEEK: Micros = 7 * DAY;

/** 0 is Sunday. */
export const EVERY_DAY: readonly number[] = [0, 1, 2, 3, 4, 5, 6];

/**
 * The window of kured and system-upgrade-controller. `start` and `end` are times of day, and the second at `end` is included.
 * They test the current weekday, so Saturday from 22:00 to 06:00 is the first six and the last two hours of Saturday.
 */
export function windowOnDays(
  days: readonly number[],
  start: Micros,
  end: Micros,
  zone: ZoneTable,
): WeeklyWindow {
  const spans = days.flatMap((day) => {
    const span = (from: Micros, to: Micros) => ({ start: day * DAY + from, end: day * DAY + to });
    return start <= end ? [span(start, end + SECOND)] : [span(0, end + SECOND), span(start, DAY)];
  });
  return { spans, zone };
}

/** The window of locksmith and FLUO, which runs into the next day. */
export function windowOfLength(window: RebootWindow, zone: ZoneTable): WeeklyWindow {
  const { dayOfWeek, hour, lengthNs, minute } = window;
  const spans = (dayOfWeek < 0 ? EVERY_DAY : [dayOfWeek]).map((day) => {
    const start = day * DAY + hour * HOUR + minute * MINUTE;
    return { start, end: start + Math.floor(lengthNs / 1_000) + 1 };
  });
  return { spans, zone };
}

/** The window of a policy file, which opens only on `days`. Days alone are open throughout. Null if nothing limits it. */
export function policyWindow(
  window: RebootWindow | null,
  days: readonly number[] | undefined,
  zone: ZoneTable,
): WeeklyWindow | null {
  if (window === null) return days === undefined ? null : windowOnDays(days, 0, DAY - SECOND, zone);
  const { spans } = windowOfLength(window, zone);
  return {
    zone,
    spans: spans.filter(({ start }) => days?.includes(Math.floor(start / DAY)) ?? true),
  };
}

/** Returns `time` within the window, else when it opens; Infinity if it never does. Times are UTC, in µs since 1970. */
export function opensAt(window: WeeklyWindow, time: Micros): Micros {
  if (window.dated !== undefined) {
    const next = window.dated.spans.find(({ end }) => end > time);
    return Math.max(time, next?.start ?? Number.POSITIVE_INFINITY);
  }
  const seconds = Math.floor(time / SECOND);
  // 1970 began on a Thursday.
  const local = time + zoneOf(window.zone)(seconds) * SECOND + 4 * DAY;
  let wait = Number.POSITIVE_INFINITY;
  for (const { start, end } of window.spans) {
    const since = (((local - start) % WEEK) + WEEK) % WEEK;
    if (since < end - start) return time;
    wait = Math.min(wait, WEEK - since);
  }
  const change = window.zone.changes.find(({ from }) => from > seconds);
  const isShifted = change !== undefined && change.from * SECOND <= time + wait;
  return isShifted ? opensAt(window, change.from * SECOND) : time + wait;
}
