import { UTC_TABLE, type ZoneTable, zoneOf } from "../../../rules/policy/index.js";
import { compareUtf8 } from "../utf8.js";

/** `[updates.periodic]` of Zincati's configuration. */
export interface PeriodicSettings {
  /** Default: UTC. */
  readonly time_zone?: string;
  readonly window?: readonly {
    readonly days: readonly string[];
    readonly start_time: string;
    readonly length_minutes: number;
  }[];
}

/** The times of the week in which a host may reboot, on the local clock. */
export interface WeeklySchedule {
  readonly zoneName: string;
  readonly zone: ZoneTable;
  /**
   * In minutes since Monday 00:00, sorted by start. The end is excluded. What lies beyond the week
   * has no effect.
   */
  readonly windows: readonly { readonly start: number; readonly end: number }[];
  /** The length that the agent reports. */
  readonly lengthMinutes: number;
}

export type ReadSchedule =
  | { readonly ok: true; readonly schedule: WeeklySchedule }
  | { readonly ok: false; readonly error: string };

const WEEK_MINUTES = 7 * 24 * 60;

const DAYS = [
  ["mon", "monday"],
  ["tue", "tuesday"],
  ["wed", "wednesday"],
  ["thu", "thursday"],
  ["fri", "friday"],
  ["sat", "saturday"],
  ["sun", "sunday"],
];

/** Returns the days since Monday, or −1. The real program misspells Tuesday. */
function readDay(name: string, profile: "faithful" | "fixed"): number {
  const day = name.toLowerCase();
  if (profile === "faithful" && day === "tuesday") return -1;
  if (profile === "faithful" && day === "tuesady") return 1;
  return DAYS.findIndex((names) => names.includes(day));
}

/**
 * Reads a schedule. A window that crosses the end of the week is split. In profile `faithful` each
 * part is open for one minute too long, except at the week's end.
 *
 * @param zones - the time zones that the host knows besides UTC; names are case-sensitive
 */
export function readSchedule(
  settings: PeriodicSettings,
  zones: readonly { readonly name: string; readonly table: ZoneTable }[],
  profile: "faithful" | "fixed",
): ReadSchedule {
  const { time_zone: named = "UTC", window = [] } = settings;
  for (const { length_minutes: length } of window) {
    if (!Number.isInteger(length) || length < 0 || length >= 2 ** 32) {
      return failed(`invalid value: integer \`${length}\`, expected u32`);
    }
  }
  // The local time of a host is UTC.
  const zoneName = named === "localtime" ? "UTC" : named;
  const zone = zones.find(({ name }) => name === zoneName)?.table;
  if (zone === undefined && zoneName !== "UTC") {
    return failed(`failed to parse time zone named: ${zoneName}`);
  }
  const extra = profile === "faithful" ? 1 : 0;
  const windows: { start: number; end: number }[] = [];
  for (const { days, start_time: time, length_minutes: length } of window) {
    for (const name of [...new Set(days)].sort(compareUtf8)) {
      const day = readDay(name, profile);
      if (day < 0) return failed(`unrecognized week day: ${name}`);
      const clock = readClock(time);
      if (typeof clock === "string") return failed(clock);
      if (length > WEEK_MINUTES) return failed("length longer than a week");
      if (length === 0) return failed("zero-length duration");
      const start = day * 24 * 60 + clock;
      const end = start + length;
      windows.push({ start, end: Math.min(end, WEEK_MINUTES) + extra });
      if (end > WEEK_MINUTES) windows.push({ start: 0, end: end - WEEK_MINUTES + extra });
    }
  }
  if (windows.length === 0) {
    return failed(
      "invalid or missing periodic updates configuration: weekly calendar length is zero",
    );
  }
  windows.sort((a, b) => a.start - b.start || a.end - b.end);
  const lengthMinutes = lengthOf(windows, extra);
  return { ok: true, schedule: { zoneName, zone: zone ?? UTC_TABLE, windows, lengthMinutes } };
}

function failed(error: string): ReadSchedule {
  return { ok: false, error };
}

/** Returns the minutes since midnight, or the error. */
function readClock(time: string): number | string {
  const parts = time.split(":");
  if (parts.length !== 2) return `unrecognized time value: ${time}`;
  const [hour, minute] = parts.map(readByte);
  if (hour === undefined) return `unrecognized time (hour) value: ${time}`;
  if (minute === undefined) return `unrecognized time (minute) value: ${time}`;
  if (hour > 23 || minute > 59) return `invalid time: ${time}`;
  return hour * 60 + minute;
}

/** Rust's `u8::from_str`. */
function readByte(text: string): number | undefined {
  return /^\+?[0-9]+$/.test(text) && Number(text) < 256 ? Number(text) : undefined;
}

/**
 * Adds up windows, without counting overlaps twice. The last `extra` minutes of each don't count.
 */
function lengthOf(windows: WeeklySchedule["windows"], extra: number): number {
  let length = 0;
  let covered = 0;
  for (const [index, { start, end }] of windows.entries()) {
    const isSeparate = index === 0 || start > covered;
    if (isSeparate) length += end - start - extra;
    else length += Math.max(end - covered, 0);
    covered = Math.max(covered, end);
  }
  return length;
}

/** 1970 began on a Thursday. */
const MONDAY_SECONDS = 3 * 24 * 60 * 60;
const WEEK_SECONDS = WEEK_MINUTES * 60;

/** Returns the seconds since Monday 00:00 on the local clock. */
export function secondOfWeek(schedule: WeeklySchedule, epochSeconds: number): number {
  const local = epochSeconds + zoneOf(schedule.zone)(epochSeconds) + MONDAY_SECONDS;
  return ((local % WEEK_SECONDS) + WEEK_SECONDS) % WEEK_SECONDS;
}

/** Whether the schedule allows a reboot. Only the face of the local clock counts. */
export function isOpen(schedule: WeeklySchedule, epochSeconds: number): boolean {
  const minute = Math.floor(secondOfWeek(schedule, epochSeconds) / 60);
  return schedule.windows.some(({ start, end }) => start <= minute && minute < end);
}

/**
 * Returns the first second from `epochSeconds` on at which the schedule is `open`, or null if it
 * does not happen within three weeks. When clocks go forward, a window may be skipped; when they go
 * back, it may open twice.
 */
export function nextTime(
  schedule: WeeklySchedule,
  open: boolean,
  epochSeconds: number,
): number | null {
  let at = epochSeconds;
  while (at <= epochSeconds + 3 * WEEK_SECONDS) {
    if (isOpen(schedule, at) === open) return at;
    at = nextChange(schedule, at);
  }
  return null;
}

/**
 * Returns the next time at which a window may start or end: at its minute, or when the clock is
 * changed.
 */
function nextChange(schedule: WeeklySchedule, epochSeconds: number): number {
  const second = secondOfWeek(schedule, epochSeconds);
  let wait = WEEK_SECONDS - second;
  for (const minute of schedule.windows.flatMap(({ start, end }) => [start, end])) {
    if (minute * 60 > second) wait = Math.min(wait, minute * 60 - second);
  }
  const change = schedule.zone.changes.find(({ from }) => from > epochSeconds);
  return Math.min(epochSeconds + wait, change?.from ?? Infinity);
}
