import { DAY, type LogHeader, type Micros, SECOND } from "../../../core/kernel/index.js";
import { parseTime } from "../../../core/view/index.js";
import { clockOf } from "./clock.js";
import { type NoTime, readTypedTime, type TypedDate, type TypedTime } from "./typed-time.js";

/** The times of a log that a text may mean. */
export interface TimesMeant {
  /** Latest first. They are negative before the first record. */
  readonly times: readonly [Micros, ...Micros[]];
  /** The length of the text's last unit; null if it counts from the beginning of the log. */
  readonly unit: Micros | null;
}

/** Larger numbers are Unix times. */
const ELAPSED_MAX = 1e9 * SECOND;

/**
 * Reads `12.5s` and `@1:02:03` as time since the beginning. If the log has a wall clock, it also reads that clock's times, such
 * as `14:03` without `@`. A time without a date is meant on each day up to `end`, and one without a year in the nearest year.
 */
export function timesMeant(header: LogHeader, text: string, end: Micros): TimesMeant | NoTime {
  const { isWall } = clockOf(header);
  const elapsed = parseTime(text.replace(/^@/, ""));
  const isTimeOfDay = /^\d\d?:\d\d(?::\d\d(?:\.\d+)?)?$/.test(text);
  if (elapsed !== null && (!isWall || (elapsed < ELAPSED_MAX && !isTimeOfDay)))
    return { times: [elapsed], unit: null };
  if (!isWall) return { reason: "This log counts from its beginning, and has no dates." };
  const typed = readTypedTime(text);
  if ("reason" in typed) return typed;
  const [last, ...earlier] = placed(header, typed, end);
  if (last === undefined) return { reason: "There is no such date." };
  return { times: [last, ...earlier], unit: typed.unit };
}

/** The midnight in UTC of the date in a text, since 1970; null unless it has a year. It needs no log. */
export function dayMeant(text: string): Micros | null {
  const typed = readTypedTime(text);
  const date = "reason" in typed ? null : typed.date;
  return date === null || date.year === null ? null : midnightOf(date, date.year);
}

function placed(header: LogHeader, typed: TypedTime, end: Micros): Micros[] {
  const { date, sinceMidnight, offset, unit } = typed;
  const clock = clockOf(header);
  const started = Date.parse(String(header.origin.started)) * 1_000;
  const on = (midnight: Micros): Micros => {
    const inUtc = midnight + sinceMidnight - started;
    // The first offset may be from the other side of a change to summer time.
    return inUtc - (offset ?? clock.offsetAt(inUtc - clock.offsetAt(inUtc)));
  };
  if (date !== null) {
    const last = new Date((started + end) / 1_000).getUTCFullYear();
    const years = date.year === null ? [last + 1, last, last - 1] : [date.year];
    const outside = (at: Micros): Micros => Math.max(0, -at, at - end);
    const times = years.flatMap((year) => midnightOf(date, year) ?? []).map(on);
    return times.sort((a, b) => outside(a) - outside(b)).slice(0, 1);
  }
  const times: Micros[] = [];
  for (
    let day = started - (started % DAY) - DAY;
    times.length === 0 || on(day) <= end;
    day += DAY
  ) {
    // A log that began at 14:03:12.5 also has 14:03.
    if (on(day) + unit > 0) times.push(on(day));
  }
  return times.reverse();
}

/** In UTC, since 1970; null for a day such as 30 February. */
function midnightOf({ month, day }: TypedDate, year: number): Micros | null {
  const date = new Date(Date.UTC(year, month - 1, day));
  return date.getUTCMonth() === month - 1 ? date.getTime() * 1_000 : null;
}
