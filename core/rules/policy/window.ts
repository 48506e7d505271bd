import type { Micros } from "../../kernel/index.js";
import {
  fields,
  fromBytes,
  parseGoDuration,
  quote,
  scanClock,
  toBytes,
} from "../../text/go/index.js";
import { type Zone, type ZoneTable, zoneOf } from "./zone.js";

/** A reboot window: a start time and a length, every day or once a week. */
export interface RebootWindow {
  /** −1: every day; 0: Sunday … 6: Saturday. */
  readonly dayOfWeek: number;
  readonly hour: number;
  readonly minute: number;
  /** Length in nanoseconds, as in Go; less than a day or a week. */
  readonly lengthNs: number;
}

/** One occurrence of a window. The end is included. */
export interface Period {
  /** UTC, in µs since 1970. */
  readonly start: Micros;
  readonly lengthNs: number;
}

const DAYS: ReadonlyMap<string, number> = new Map(
  ["sun", "mon", "tue", "wed", "thu", "fri", "sat"].map((day, index) => [day, index]),
);

const DAY_NS = 86_400_000_000_000n;
const DAY_SECONDS = 86_400;

export type ParsedWindow =
  | { readonly ok: true; readonly window: RebootWindow }
  | { readonly ok: false; readonly error: string };

/**
 * Parses a window as locksmith's timeutil.ParsePeriodic does: `HH:MM` or `Ddd HH:MM`, and a Go
 * duration. It accepts what Go accepts, and the error messages are Go's.
 */
export function parseWindow(start: string, length: string): ParsedWindow {
  const clock = parseStart(start);
  if (typeof clock === "string") return failed(`unable to parse start: ${clock}`);
  const duration = parseGoDuration(length);
  if (!duration.ok) return failed(`unable to parse duration: ${duration.error}`);
  if (duration.ns < 0n) return failed("duration cannot be negative");
  const period = clock.dayOfWeek === -1 ? DAY_NS : 7n * DAY_NS;
  if (duration.ns >= period) return failed("duration cannot exceed period");
  return { ok: true, window: { ...clock, lengthNs: Number(duration.ns) } };
}

/** Returns the window's start, or the error. */
function parseStart(start: string): Omit<RebootWindow, "lengthNs"> | string {
  const words = fields(toBytes(start)).map(fromBytes);
  if (words.length < 1 || words.length > 2) return "wrong number of fields";
  let dayOfWeek = -1;
  if (words.length === 2) {
    const day = words[0] ?? "";
    const index = DAYS.get(lowerCase(day));
    if (index === undefined) return `invalid day of week ${quote(toBytes(day))}`;
    dayOfWeek = index;
  }
  const clock = words[words.length - 1] ?? "";
  const scanned = scanClock(clock);
  if (!scanned.ok) return `invalid time of day ${quote(toBytes(clock))}: ${scanned.error}`;
  const { hour, minute } = scanned;
  if (hour < 0n || hour > 23n) {
    return `invalid time of day ${quote(toBytes(clock))}: hour must be >= 0 and <= 23`;
  }
  if (minute < 0n || minute > 59n) {
    return `invalid time of day ${quote(toBytes(clock))}: minute must be >= 0 and <= 59`;
  }
  return { dayOfWeek, hour: Number(hour), minute: Number(minute) };
}

/** Go lowers the dotted capital I to a plain i, where JavaScript keeps the dot. */
function lowerCase(text: string): string {
  return text.replaceAll("\u0130", "i").toLowerCase();
}

function failed(error: string): ParsedWindow {
  return { ok: false, error };
}

/**
 * Returns the nanoseconds from `now` to the window. Inside the window the result is at most 0: the
 * time since its start, negated. Outside it is the time until the next start. `now` is UTC in µs
 * since 1970.
 */
export function durationToStartNs(window: RebootWindow, now: Micros, zone: Zone): number {
  const previous = previousPeriod(window, now, zone);
  const sincePreviousNs = (now - previous.start) * 1_000;
  if (sincePreviousNs <= previous.lengthNs) return 0 - sincePreviousNs;
  return (nextPeriod(window, now, zone).start - now) * 1_000;
}

/** The first time from `at` on that is inside the window, on a clock whose time 0 is `epoch` in UTC. */
export function windowOpensAt(
  { window, zone }: { readonly window: RebootWindow | null; readonly zone: ZoneTable },
  epoch: Micros,
  at: Micros,
): Micros {
  if (window === null || !Number.isFinite(at)) return at;
  const delayNs = durationToStartNs(window, epoch + at, zoneOf(zone));
  return at + Math.max(0, Math.ceil(delayNs / 1_000));
}

/** Returns the last occurrence that started at or before `now`. */
export function previousPeriod(window: RebootWindow, now: Micros, zone: Zone): Period {
  const today = localDay(now, zone);
  const daily = window.dayOfWeek === -1;
  const offset = daily ? 0 : window.dayOfWeek - weekday(today);
  const started = now >= startOn(window, today + offset, zone);
  const back = started ? 0 : daily ? 1 : 7;
  return { start: startOn(window, today + offset - back, zone), lengthNs: window.lengthNs };
}

/** Returns the first occurrence that starts after `now`. */
export function nextPeriod(window: RebootWindow, now: Micros, zone: Zone): Period {
  const today = localDay(now, zone);
  const daily = window.dayOfWeek === -1;
  const offset = daily ? 0 : window.dayOfWeek - weekday(today);
  const ahead = now < startOn(window, today + offset, zone) ? 0 : daily ? 1 : 7;
  return { start: startOn(window, today + offset + ahead, zone), lengthNs: window.lengthNs };
}

/** Returns the days since 1970 in the zone's calendar. */
function localDay(now: Micros, zone: Zone): number {
  const seconds = Math.floor(now / 1_000_000);
  return Math.floor((seconds + zone(seconds)) / DAY_SECONDS);
}

/** 1970 began on a Thursday. */
function weekday(day: number): number {
  return (((day + 4) % 7) + 7) % 7;
}

/**
 * Go's time.Date for a day and the window's time of day. The local time is first treated as UTC to
 * find an offset, and the offset at the resulting instant is used. A local time that daylight
 * saving skips is therefore one hour later on the clock. Of a local time that occurs twice, the
 * first is used west of Greenwich and the second east of it.
 */
function startOn(window: RebootWindow, day: number, zone: Zone): Micros {
  const wall = day * DAY_SECONDS + window.hour * 3_600 + window.minute * 60;
  return (wall - zone(wall - zone(wall))) * 1_000_000;
}
