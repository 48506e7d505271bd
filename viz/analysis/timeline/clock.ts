import { DAY, type LogHeader, MINUTE, type Micros } from "../../../core/kernel/index.js";
import { fieldsOf, formatTime, isServiceLog, listOf, numberOf } from "../../../core/view/index.js";

/** How the times of a log are written. */
export interface Clock {
  /** True if the log says when it began, so that times are those of the reader's wall clock. */
  readonly isWall: boolean;
  /** Formats a time of the log as `0:01:02.345`, or as `14:03:12.345` if `isWall`. An update service, and real logs of over six hours, have `12-24 14:03:12`. */
  format(at: Micros): string;
  /** The date and zone, such as `2026-12-24 UTC+1`; "" unless `isWall`. */
  date(at: Micros): string;
  /** How far its zone is ahead of UTC; 0 unless `isWall`. */
  offsetAt(at: Micros): Micros;
}

const clocks = new WeakMap<LogHeader, Clock>();

/** The clock of a log: recordings show the local time of day, real logs that of their own zone, and runs the time since they began. */
export function clockOf(header: LogHeader): Clock {
  return clocks.getOrInsertComputed(header, () => createClock(header));
}

function createClock(header: LogHeader): Clock {
  const { kind, origin } = header;
  const started = typeof origin.started === "string" ? Date.parse(origin.started) : Number.NaN;
  if (kind !== "recording" || Number.isNaN(started)) {
    return {
      isWall: false,
      format: formatTime,
      date: () => "",
      offsetAt: () => 0,
    };
  }
  const zoneAt = (at: Micros): number =>
    typeof origin.zoneMinutes === "number"
      ? origin.zoneMinutes
      : -new Date(started + at / 1_000).getTimezoneOffset();
  /** A date whose fields in UTC are those of the clock. */
  const dateAt = (at: Micros): Date =>
    new Date(started + Math.floor(at / 1_000) + zoneAt(at) * 60_000);
  const ends = listOf(origin, "files").map((file) => numberOf(fieldsOf(file), "to"));
  const isDated = isServiceLog(header) || ends.some((to) => to > DAY / 4);
  return {
    isWall: true,
    format: (at) => (isDated ? dayAndTime(dateAt(at)) : timeOfDay(dateAt(at))),
    date: (at) => dateText(dateAt(at), zoneAt(at)),
    offsetAt: (at) => zoneAt(at) * MINUTE,
  };
}

function timeOfDay(date: Date): string {
  const parts = [date.getUTCHours(), date.getUTCMinutes(), date.getUTCSeconds()].map(two).join(":");
  return `${parts}.${String(date.getUTCMilliseconds()).padStart(3, "0")}`;
}

/** Formats the fields of a date in UTC as `12-24 14:03:12`. */
export function dayAndTime(date: Date): string {
  return `${two(date.getUTCMonth() + 1)}-${two(date.getUTCDate())} ${timeOfDay(date).slice(0, 8)}`;
}

function dateText(date: Date, offset: number): string {
  const day = [date.getUTCFullYear(), two(date.getUTCMonth() + 1), two(date.getUTCDate())].join(
    "-",
  );

  const hours = Math.floor(Math.abs(offset) / 60);
  const minutes = Math.abs(offset) % 60;
  const sign = offset < 0 ? "-" : "+";
  const zone = offset === 0 ? "" : `${sign}${hours}${minutes === 0 ? "" : `:${two(minutes)}`}`;
  return `${day} UTC${zone}`;
}

function two(value: number): string {
  return String(value).padStart(2, "0");
}
