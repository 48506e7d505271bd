import { DAY, type LogHeader, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  fieldsOf,
  formatTime,
  isServiceLog,
  listOf,
  numberOf,
  parseTime,
} from "../../../core/view/index.js";

/** How the times of a log are written and read. */
export interface Clock {
  /** True if the log says when it began, so that times are those of the reader's wall clock. */
  readonly isWall: boolean;
  /** Formats a time of the log as `0:01:02.345`, or as `14:03:12.345` if `isWall`. An update service, and real logs of over six hours, have `12-24 14:03:12`. */
  format(at: Micros): string;
  /** The date and zone, such as `2026-12-24 UTC+1`; "" unless `isWall`. */
  date(at: Micros): string;
  /**
   * Reads a time, such as `12.5s`, `@1m30s` or `1:02:03`, as time of the log. If `isWall`, `14:03:12` without `@`
   * is the first such time of day in the log, and `2026-12-24T14:03` names the day too. Returns null for anything else.
   */
  parse(text: string): Micros | null;
}

const TIME_OF_DAY = /^\d{1,2}:\d\d(:\d\d(\.\d+)?)?$/;

const clocks = new WeakMap<LogHeader, Clock>();

/** The clock of a log: recordings show the local time of day, real logs that of their own zone, and runs the time since they began. */
export function clockOf(header: LogHeader): Clock {
  const known = clocks.get(header) ?? createClock(header);
  clocks.set(header, known);
  return known;
}

/** The times that a text may mean, earliest first: a time of day has one on each day up to `end`. None if it is no time. */
export function timesMeant(header: LogHeader, text: string, end: Micros): Micros[] {
  const clock = clockOf(header);
  const first = clock.parse(text);
  if (first === null) return [];
  const times = [first];
  if (!clock.isWall || !TIME_OF_DAY.test(text)) return times;
  // On the first day, the time may have been rounded up to the first line.
  const dated = `${clock.date(first).slice(0, 10)}T${text.replace(/^\d:/, "0$&")}`;
  for (let next = (clock.parse(dated) ?? first) + DAY; next <= end; next += DAY) times.push(next);
  return times;
}

function createClock(header: LogHeader): Clock {
  const { kind, origin } = header;
  const started = typeof origin.started === "string" ? Date.parse(origin.started) : Number.NaN;
  if (kind !== "recording" || Number.isNaN(started)) {
    return {
      isWall: false,
      format: formatTime,
      date: () => "",
      parse: (text) => parseTime(text.replace(/^@/, "")),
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
    parse(text) {
      const dated = /^@?(\d{4}-\d\d-\d\dT[\d:.]+)$/.exec(text)?.[1];
      if (dated !== undefined) {
        const inUtc = (Date.parse(`${dated}Z`) - started) * 1_000;
        return Number.isNaN(inUtc) ? null : inUtc - zoneAt(inUtc) * 60 * SECOND;
      }
      if (!TIME_OF_DAY.test(text)) return parseTime(text.replace(/^@/, ""));
      const [hours = 0, minutes = 0, seconds = 0] = text.split(":").map(Number);
      if (hours > 23 || minutes > 59 || seconds >= 60) return null;
      const wanted = ((hours * 60 + minutes) * 60 + seconds) * SECOND;
      const after = (((wanted - sinceMidnight(dateAt(0))) % DAY) + DAY) % DAY;
      // A log that began at 14:03:12.5 also began at 14:03.
      const precision = text.includes(".") ? 0 : (seconds === 0 ? 60 : 1) * SECOND;
      return DAY - after < precision ? 0 : after;
    },
  };
}

function sinceMidnight(date: Date): Micros {
  const seconds = (date.getUTCHours() * 60 + date.getUTCMinutes()) * 60 + date.getUTCSeconds();
  return seconds * SECOND + date.getUTCMilliseconds() * 1_000;
}

function timeOfDay(date: Date): string {
  const parts = [date.getUTCHours(), date.getUTCMinutes(), date.getUTCSeconds()].map(two).join(":");
  return `${parts}.${String(date.getUTCMilliseconds()).padStart(3, "0")}`;
}

function dayAndTime(date: Date): string {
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
