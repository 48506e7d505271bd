import { DAY, HOUR, MILLISECOND, MINUTE, type Micros, SECOND } from "../../kernel/index.js";

const UNITS: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  ms: MILLISECOND,
  s: SECOND,
  m: MINUTE,
  min: MINUTE,
  h: HOUR,
  d: DAY,
};

/** Formats a time as `h:mm:ss.mmm`, or `d:hh:mm:ss.mmm` from one day on. Microseconds are cut off. */
export function formatTime(at: Micros): string {
  const millis = Math.floor(Math.max(0, at) / 1000);
  const seconds = Math.floor(millis / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  const tail = `${two(minutes % 60)}:${two(seconds % 60)}.${String(millis % 1000).padStart(3, "0")}`;
  return hours < 24 ? `${hours}:${tail}` : `${Math.floor(hours / 24)}:${two(hours % 24)}:${tail}`;
}

function two(value: number): string {
  return value < 10 ? `0${value}` : String(value);
}

/** Formats a duration in its two largest units, such as `850 ms`, `4.2 s`, `3 min 20 s` or `2 d 4 h`. */
export function formatDuration(duration: Micros): string {
  const value = Math.max(0, duration);
  if (value < 1_000) return `${Math.floor(value)} µs`;
  if (value < SECOND) return `${Math.floor(value / 1_000)} ms`;
  if (value < MINUTE) return `${(Math.floor(value / 100_000) / 10).toFixed(1)} s`;
  const seconds = Math.floor(value / SECOND);
  if (seconds < 3_600) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 1_440) return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  const hours = Math.floor(minutes / 60);
  return `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

const PARTS = [
  [DAY, "d"],
  [HOUR, "h"],
  [MINUTE, "min"],
  [SECOND, "s"],
] as const;

/** Formats a setting or another round duration without loss, and without parts that are zero: `10 min`, `1 d 30 min`, `1.5 s`. */
export function exactDuration(duration: Micros): string {
  let rest = duration;
  const parts = PARTS.flatMap(([size, unit]) => {
    const count = size === SECOND ? rest / size : Math.floor(rest / size);
    rest %= size;
    return count === 0 ? [] : `${count} ${unit}`;
  });
  return parts.join(" ") || "0 s";
}

/** Formats an estimate, rounded to what matters at its length: `40 s`, `3 h 20 min`, `2 d 4 h`. */
export function roughDuration(duration: Micros): string {
  const step = duration >= DAY ? HOUR : duration >= MINUTE ? MINUTE : SECOND;
  return exactDuration(Math.round(duration / step) * step);
}

/**
 * Reads a time, such as `12.5s`, `1m30s`, `1:02:03.5` or seconds without a unit, as µs. Returns null for
 * anything else.
 */
export function parseTime(text: string): Micros | null {
  if (/^\d+(:[0-5]?\d){1,3}(\.\d+)?$/.test(text)) return parseClock(text);
  if (/^\d+(\.\d+)?$/.test(text)) return Math.round(Number(text) * SECOND);
  if (!/^(\d+(\.\d+)?(us|µs|ms|s|min|m|h|d))+$/.test(text)) return null;
  let total = 0;
  for (const part of text.matchAll(/(\d+(?:\.\d+)?)(us|µs|ms|s|min|m|h|d)/g)) {
    total += Number(part[1]) * (UNITS[part[2] ?? ""] ?? 0);
  }
  return Math.round(total);
}

function parseClock(text: string): Micros {
  const parts = text.split(":").map(Number).reverse();
  const scale = [SECOND, MINUTE, HOUR, DAY];
  return Math.round(parts.reduce((sum, part, i) => sum + part * (scale[i] ?? 0), 0));
}
