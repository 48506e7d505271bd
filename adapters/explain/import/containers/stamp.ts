import { DAY, MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { offsetOfZone } from "../../../../core/view/index.js";
import { monthNamed } from "../../../../viz/analysis/timeline/index.js";

/** A time as a line has it. */
export interface Stamp {
  /** Since 1970. Without a zone as if in UTC, without a year as if in 2000, and without a date since the boot. */
  readonly clock: Micros;
  /** Each includes those before it. `present`: it is an age, and `clock` is negative. */
  readonly lacks: "nothing" | "zone" | "year" | "date" | "present";
  /** How far its zone is ahead of UTC, if it names one. */
  readonly offset: Micros;
  /** Whether it has only whole seconds. */
  readonly isCoarse: boolean;
}

/** A leap year, so that it has every day. */
const NO_YEAR = 2000;

/** Later times have no exact number of microseconds. */
const CLOCK_MAX = Date.UTC(2200, 0) * 1_000;

const ISO =
  /^\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,](\d{1,9}))?(?: ?(Z|[+-]\d\d(?::?\d\d)?))?$/;

/** Reads `2026-12-26T12:13:25.25+01:00`, also with slashes or a space, and without fraction or zone. */
export function isoStamp(text: string): Stamp | null {
  if (!ISO.test(text)) return null;
  const year = twoDigits(text, 0) * 100 + twoDigits(text, 2);
  let end = 19;
  if (text[end] === "." || text[end] === ",")
    do end++;
    while (text.charCodeAt(end) >= 48 && text.charCodeAt(end) <= 57);
  const stamp = stampOf(
    year,
    twoDigits(text, 5),
    twoDigits(text, 8),
    text,
    11,
    text.slice(20, end),
  );
  return end === text.length
    ? stamp
    : inZone(stamp, text[end] === "Z" ? "Z" : text.slice(end).trim());
}

/** Reads the parts of a time without zone. `time` is `12:13:25`. */
export function localStamp(
  year: string | undefined,
  month: string,
  day: string,
  time: string,
  fraction?: string,
): Stamp | null {
  const number =
    month.length === 2 && month >= "00" && month <= "12" && month.charCodeAt(1) < 58
      ? twoDigits(month, 0)
      : monthNamed(month);
  return stampOf(year === undefined ? null : Number(year), number, Number(day), time, 0, fraction);
}

/** A time since 1970 in UTC. */
export function unixStamp(clock: Micros): Stamp | null {
  if (!(clock >= 0 && clock < CLOCK_MAX)) return null;
  return { clock: Math.round(clock), lacks: "nothing", offset: 0, isCoarse: false };
}

/** A time since the boot, in seconds. */
export function bootStamp(seconds: string): Stamp {
  return { clock: Math.round(Number(seconds) * SECOND), lacks: "date", offset: 0, isCoarse: false };
}

/** Gives a zone to a time that has a year. A zone that is unknown or ambiguous leaves it as it is. */
export function inZone(stamp: Stamp | null, zone: string): Stamp | null {
  const offset = zone === "Z" ? 0 : offsetOfZone(zone);
  if (stamp?.lacks !== "zone" || offset === null) return stamp;
  return { clock: stamp.clock - offset, lacks: "nothing", offset, isCoarse: stamp.isCoarse };
}

/** Writes an offset as `UTC` or `UTC+5:30`. */
export function zoneText(offset: Micros): string {
  const minutes = Math.round(Math.abs(offset) / MINUTE);
  const rest = minutes % 60 === 0 ? "" : `:${String(minutes % 60).padStart(2, "0")}`;
  return minutes === 0 ? "UTC" : `UTC${offset < 0 ? "-" : "+"}${Math.floor(minutes / 60)}${rest}`;
}

export function yearOf(clock: Micros): number {
  return new Date(clock / 1_000).getUTCFullYear();
}

/** The same day and time in another year. */
export function inYear(clock: Micros, year: number): Micros {
  const date = new Date(Math.floor(clock / DAY) * (DAY / 1_000));
  const day = Date.UTC(year, date.getUTCMonth(), date.getUTCDate()) * 1_000;
  return day + clock - date.getTime() * 1_000;
}

/** The year in which this day and time is nearest to another time. */
export function nearestYear(clock: Micros, to: Micros): number {
  const year = yearOf(to);
  return year + Math.round((to - inYear(clock, year)) / (365 * DAY));
}

const twoDigits = (text: string, at: number): number =>
  (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48;

const MICROS_PER_DIGITS = [0, 1e5, 1e4, 1e3, 100, 10, 1];

/** Lines follow each other on the same day, and `Date.UTC` is slow. */
const days = new Map<number, Micros>();

function stampOf(
  year: number | null,
  month: number,
  day: number,
  text: string,
  at: number,
  fraction = "",
): Stamp | null {
  if (month < 1 || month > 12 || day < 1 || day > 31) return null;
  if (year !== null && (year < 1970 || year >= 2200)) return null;
  const key = ((year ?? NO_YEAR) * 16 + month) * 32 + day;
  let midnight = days.get(key);
  if (midnight === undefined) {
    midnight = Date.UTC(year ?? NO_YEAR, month - 1, day) * 1_000;
    days.set(key, midnight);
  }
  const seconds =
    (twoDigits(text, at) * 60 + twoDigits(text, at + 3)) * 60 + twoDigits(text, at + 6);
  if (seconds > 86_400) return null;
  const digits = Math.min(6, fraction.length);
  let part = 0;
  for (let i = 0; i < digits; i++) part = part * 10 + fraction.charCodeAt(i) - 48;
  const clock = midnight + seconds * SECOND + part * (MICROS_PER_DIGITS[digits] ?? 0);
  return { clock, lacks: year === null ? "year" : "zone", offset: 0, isCoarse: digits === 0 };
}
