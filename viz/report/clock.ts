import type { LogHeader, Micros } from "../../core/kernel/index.js";

/** Returns when the time of a recording began, in µs since 1970, UTC. Null for runs, whose time is simulated. */
export function startOf({ kind, origin }: LogHeader): Micros | null {
  if (kind !== "recording" || typeof origin.started !== "string") return null;
  const started = Date.parse(origin.started) * 1_000;
  return Number.isSafeInteger(started) ? started : null;
}

/**
 * Formats a moment for people: simulated time such as `3:48.601`, or UTC such as `14:03:12.250`.
 *
 * @param start - what `startOf` returns
 * @param digits - of the seconds' fraction
 */
export function clockText(start: Micros | null, at: Micros, digits = 3): string {
  const moment = Math.max(0, (start ?? 0) + at);
  const seconds = Math.floor(moment / 1_000_000);
  const fraction = String(Math.floor((moment % 1_000_000) / 1_000)).padStart(3, "0");
  const tail = `${two(seconds % 60)}${digits === 0 ? "" : `.${fraction.slice(0, digits)}`}`;
  const minutes = two(Math.floor(seconds / 60) % 60);
  const hours = Math.floor(seconds / 3_600);
  if (start !== null) return `${two(hours % 24)}:${minutes}:${tail}`;
  if (hours >= 24) return `${Math.floor(hours / 24)} d ${two(hours % 24)}:${minutes}:${tail}`;
  return `${hours}:${minutes}:${tail}`;
}

function two(value: number): string {
  return String(value).padStart(2, "0");
}

/** The day of a moment, such as `2026-12-24`; "" for simulated time. */
export function dayText(start: Micros | null, at: Micros): string {
  return start === null ? "" : new Date((start + at) / 1_000).toISOString().slice(0, 10);
}

/** Day and time, for logs that go on for weeks. */
export function datedText(start: Micros | null, at: Micros): string {
  return `${dayText(start, at)} ${clockText(start, at, 0)}`;
}
