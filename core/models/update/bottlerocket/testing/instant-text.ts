import type { Instant } from "../instant.js";

const DAY_SECONDS = 86_400;
/** The last year that the real updater can represent. */
const YEAR_MAX = 262_142;

const TIME =
  /^\s*(?:([+-]\d+)|(\d{1,4}))\s*-\s*(\d{1,2})\s*-\s*(\d{1,2})[tT ]\s*(\d{1,2})\s*:\s*(\d{1,2})\s*:\s*(\d{1,2})(?:\.(\d{1,9})\d*)?\s*(?:[zZ]|[uU][tT][cC]|([+\-\u2212])(\d\d)[:\s]*([0-5]\d))\s*$/;

/**
 * Parses a time as the Rust library chrono 0.4.38 reads one from JSON. It accepts more than RFC
 * 3339: spaces between the parts, single digits, `UTC` as zone, and years beyond 9999 with a sign.
 * Returns null if chrono reports an error.
 */
export function parseInstant(text: string): Instant | null {
  const match = TIME.exec(text);
  if (match === null) return null;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = [
    match[1] ?? match[2],
    ...match.slice(3, 8),
  ].map(Number);
  const [offsetHours, offsetMinutes] = [Number(match[10] ?? 0), Number(match[11] ?? 0)];
  if (Math.abs(year) > YEAR_MAX || month < 1 || month > 12) return null;
  if (day < 1 || day > daysIn(year, month)) return null;
  if (hour > 23 || minute > 59 || second > 60 || offsetHours > 23) return null;
  const leap = second === 60;
  const east = (offsetHours * 60 + offsetMinutes) * 60 * (match[9] === "+" ? 1 : -1);
  const clock = (hour * 60 + minute) * 60 + (leap ? 59 : second);
  return {
    seconds: daysBefore(year, month, day) * DAY_SECONDS + clock - east,
    nanos: Number((match[8] ?? "").padEnd(9, "0")) + (leap ? 1_000_000_000 : 0),
  };
}

/** Formats a time as chrono does for JSON: UTC, with 0, 3, 6 or 9 digits after the second. */
export function formatInstant({ seconds, nanos }: Instant): string {
  const days = Math.floor(seconds / DAY_SECONDS);
  const clock = seconds - days * DAY_SECONDS;
  const [year, month, day] = dateOf(days);
  const leap = nanos >= 1_000_000_000;
  const time = [
    Math.floor(clock / 3600),
    Math.floor(clock / 60) % 60,
    (clock % 60) + (leap ? 1 : 0),
  ];
  const plain = year >= 0 && year <= 9999;
  const sign = plain ? "" : year < 0 ? "-" : "+";
  const date = [String(Math.abs(year)).padStart(4, "0"), twoDigits(month), twoDigits(day)].join(
    "-",
  );
  const fraction = formatFraction(leap ? nanos - 1_000_000_000 : nanos);
  return `${sign}${date}T${time.map(twoDigits).join(":")}${fraction}Z`;
}

function formatFraction(nanos: number): string {
  if (nanos === 0) return "";
  const digits = String(nanos).padStart(9, "0");
  if (digits.endsWith("000000")) return `.${digits.slice(0, 3)}`;
  return `.${digits.endsWith("000") ? digits.slice(0, 6) : digits}`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, "0");
}

function daysIn(year: number, month: number): number {
  if (month !== 2) return [4, 6, 9, 11].includes(month) ? 30 : 31;
  return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28;
}

/** Days in 400 years, after which the Gregorian calendar repeats. */
const ERA_DAYS = 146_097;
/** Days from 0000-03-01 to 1970-01-01. */
const EPOCH_DAYS = 719_468;

/** Returns the days from 1970-01-01. Years are counted from March, so that leap days come last. */
function daysBefore(year: number, month: number, day: number): number {
  const shifted = month <= 2 ? year - 1 : year;
  const era = Math.floor(shifted / 400);
  const ofEra = shifted - era * 400;
  const ofYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  const leapDays = Math.floor(ofEra / 4) - Math.floor(ofEra / 100);
  return era * ERA_DAYS + ofEra * 365 + leapDays + ofYear - EPOCH_DAYS;
}

/** The inverse of `daysBefore`. */
function dateOf(days: number): readonly [year: number, month: number, day: number] {
  const shifted = days + EPOCH_DAYS;
  const era = Math.floor(shifted / ERA_DAYS);
  const ofEra = shifted - era * ERA_DAYS;
  const leapDays =
    Math.floor(ofEra / 1460) - Math.floor(ofEra / 36_524) + Math.floor(ofEra / 146_096);
  const year = Math.floor((ofEra - leapDays) / 365);
  const ofYear = ofEra - (365 * year + Math.floor(year / 4) - Math.floor(year / 100));
  const march = Math.floor((5 * ofYear + 2) / 153);
  const day = ofYear - Math.floor((153 * march + 2) / 5) + 1;
  const month = march < 10 ? march + 3 : march - 9;
  return [year + era * 400 + (month <= 2 ? 1 : 0), month, day];
}
