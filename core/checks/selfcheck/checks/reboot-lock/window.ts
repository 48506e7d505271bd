import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../../../kernel/index.js";

/** A reboot window that repeats every day or every week. */
export interface Window {
  readonly period: Micros;
  /** From the beginning of 1970 to the first start. */
  readonly start: Micros;
  readonly length: Micros;
}

const DAYS = ["thu", "fri", "sat", "sun", "mon", "tue", "wed"];

const UNITS: Readonly<Record<string, Micros>> = { h: HOUR, m: MINUTE, s: SECOND };

/** Reads a window such as `Thu 23:00` and `1h30m`, in UTC. Returns null if there is none, or if it has another form. */
export function readWindow(start: string, length: string): Window | null {
  const clock = /^(?:([a-z]{3}) )?(\d\d?):(\d\d)$/i.exec(start);
  if (clock === null || !/^(\d+[hms])+$/.test(length)) return null;
  const [, day, hours, minutes] = clock;
  const time = Number(hours) * HOUR + Number(minutes) * MINUTE;
  let sum = 0;
  for (const [, count, unit] of length.matchAll(/(\d+)([hms])/g)) {
    sum += Number(count) * (UNITS[unit ?? ""] ?? 0);
  }
  if (day === undefined) return { period: DAY, start: time, length: sum };
  // 1970 began on a Thursday.
  return { period: 7 * DAY, start: DAYS.indexOf(day.toLowerCase()) * DAY + time, length: sum };
}

/** Returns the time since the last start, at a time of the wall clock. */
export function sinceStart({ period, start }: Window, wall: Micros): Micros {
  return (((wall - start) % period) + period) % period;
}
