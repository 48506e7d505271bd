import { parseWindow } from "../../../core/rules/policy/index.js";

const DAY_NAME =
  /^(?:sun|mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?)(?:days?)?[.,\s]+(?:at\s+)?/i;
const CLOCK = /^(\d\d?)(?::([0-5]\d)(:[0-5]\d)?)?(?:\s*([ap])(?:\.?m\.?|\b))?(.*)$/i;

/** Turns a start such as `Saturday 10pm` into locksmith's `Sat 22:00`. Text that is not understood is returned unchanged. */
export function normalStart(written: string): string {
  const text = written.trim();
  const [day = ""] = DAY_NAME.exec(text) ?? [];
  const [, hours, minutes, seconds = "", half, rest] = CLOCK.exec(text.slice(day.length)) ?? [];
  // A bare 10 may be in the morning or in the evening.
  if (hours === undefined || (minutes ?? half) === undefined) return written;
  const hour = half === undefined ? hours : hourOfDay(Number(hours), /p/i.test(half));
  const unread = (seconds === ":00" ? "" : seconds) + rest;
  // Releases accepted some text after the minutes. That stays for a warning, and any other is refused.
  if (hour === null || (unread !== "" && !isStart(written))) return written;
  const start = `${day.slice(0, 3)} ${hour}:${minutes ?? "00"}${unread}`.trim();
  return isStart(start) ? start : written;
}

/** Null for a contradiction, such as 13am. */
function hourOfDay(hour: number, isPm: boolean): string | null {
  if (isPm ? hour === 0 || hour > 23 : hour > 12) return null;
  return String((hour % 12) + (isPm ? 12 : 0)).padStart(2, "0");
}

/** Whether locksmith accepts this start. */
export function isStart(start: string): boolean {
  return parseWindow(start, "0").ok;
}

/** Splits a start after its minutes, where locksmith stops reading. */
export function splitStart(start: string): { readonly read: string; readonly ignored: string } {
  const [read = start] = /^[^:]*:[+-]?\d+/.exec(start) ?? [];
  return { read, ignored: start.slice(read.length).trim() };
}

const LENGTH_PART =
  /(\d+(?:\.\d+)?)\s*(days?|hours?|hrs?|minutes?|mins?|seconds?|secs?|[dhms])(?:,?\s+(?:and\s+)?)?/giy;

/** Turns a length such as `4 hours` or `1d` into Go's `4h` or `24h`. Text that is not understood is returned unchanged. */
export function normalLength(written: string): string {
  const text = written.trim();
  const parts = [...text.matchAll(LENGTH_PART)];
  if (text === "" || parts.map(([part]) => part).join("") !== text) return written;
  return parts
    .map(([, count, name = ""]) => {
      const unit = name.charAt(0).toLowerCase();
      return unit === "d" ? `${Number((Number(count) * 24).toFixed(6))}h` : `${count}${unit}`;
    })
    .join("");
}
