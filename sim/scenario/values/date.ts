import type { Micros } from "../../../core/kernel/index.js";

/** The years of a date. A run of ten years must end before 2255, when microseconds since 1970 are no safe integer. */
export const YEARS = { first: 1970, last: 2199 } as const;

const MONTHS =
  "january february march april may june july august september october november december".split(
    " ",
  );

/** The ways to write a day that have one meaning. 01/02/2027 has two. */
const DAYS = [
  /^(?<year>\d{4})[-/.](?<month>\d\d?)(?:[-/.](?<day>\d\d?))?/,
  /^(?:[a-z]+,? )?(?<day>\d\d?)[ -](?<month>[a-z]{3,})[ -](?<year>\d{4})/,
  /^(?:[a-z]+,? )?(?<month>[a-z]{3,}) (?<day>\d\d?),? (?<year>\d{4})/,
];
const TIME =
  /^(?:(?:t|,? )(\d\d?):([0-5]\d)(?::([0-5]\d(?:\.\d+)?))?)? ?(?:z|utc|gmt)?(?:([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)?$/;

/**
 * Reads a day with an optional time and offset, such as `2027-01-15`, `2027-01-15T09:00+01:00` or `15 Jan 2027 09:00`.
 * Without an offset it is in UTC, so that it doesn't depend on this machine. Returns µs since 1970, or null if the text is
 * no date or the calendar lacks it. `Date.parse` would read 30 February as 2 March.
 */
export function readDate(text: string): Micros | null {
  const written = text.trim().toLowerCase();
  const found = DAYS.map((form) => form.exec(written)).find((match) => match !== null);
  const time = found === undefined ? null : TIME.exec(written.slice(found[0].length));
  if (found === undefined || time === null) return null;
  const midnight = midnightOf(found.groups ?? {});
  const [, hour = 0, minute = 0, second = 0, , zoneHours = 0, zoneMinutes = 0] = time.map((part) =>
    Number(part ?? 0),
  );
  const seconds = (hour * 60 + minute) * 60 + second;
  // ISO 8601 has 24:00 for the end of a day.
  if (midnight === null || seconds > 86_400) return null;
  const offset = (time[4] === "-" ? -60 : 60) * (zoneHours * 60 + zoneMinutes);
  const at = midnight * 1_000 + Math.round((seconds - offset) * 1_000_000);
  return at < 0 ? null : at;
}

/** The start of a day in ms since 1970; null if there is no such day. */
function midnightOf({
  year,
  month = "",
  day = "1",
}: Partial<Record<string, string>>): number | null {
  const index = /^\d/.test(month)
    ? Number(month) - 1
    : MONTHS.findIndex((name) => name.startsWith(month));
  if (Number(year) < YEARS.first || Number(year) > YEARS.last) return null;
  const date = new Date(Date.UTC(Number(year), index, Number(day)));
  return date.getUTCMonth() === index ? date.getTime() : null;
}
