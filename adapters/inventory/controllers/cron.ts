import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import type { WeeklyWindow } from "../../../core/models/drain-controller/index.js";
import { UTC_TABLE, type ZoneTable, zoneOf } from "../../../core/models/update/index.js";
import { exactDuration } from "../../../core/view/index.js";

/** The minutes, hours, days of the month, months and weekdays that a cron expression allows. */
type Schedule = readonly (readonly number[])[];

/** A window that opens at the times of a cron expression. */
export interface CronWindow {
  readonly text: string;
  readonly schedule: Schedule;
  readonly length: Micros;
  readonly timeZone: string;
}

const FIELDS: readonly (readonly [min: number, max: number, names?: string])[] = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"],
  [0, 6, "sun mon tue wed thu fri sat"],
];

/** Reads five fields, with lists, steps, names, and ranges such as `FRI-MON`. Null if the text is anything else. */
export function parseCron(text: string): Schedule | null {
  const words = text.trim().toLowerCase().split(/\s+/);
  if (words.length !== FIELDS.length) return null;
  const terms = FIELDS.map((field, i) =>
    (words[i] ?? "").split(",").map((term) => valuesOf(term, field)),
  );
  if (terms.flat().some((values) => values.length === 0)) return null;
  return terms.map((each) => [...new Set(each.flat())]);
}

/** Empty if the term is wrong. */
function valuesOf(term: string, [min, max, names = ""]: (typeof FIELDS)[number]): number[] {
  const match = /^(?:[*?]|(\w+)(?:-(\w+))?)(?:\/([1-9]\d*))?$/.exec(term);
  if (match === null) return [];
  const [, from, to, step] = match;
  const numberOf = (word: string): number =>
    /^\d+$/.test(word) ? Number(word) : min + names.split(" ").indexOf(word);
  const first = from === undefined ? min : numberOf(from);
  const last = to !== undefined ? numberOf(to) : from !== undefined && !step ? first : max;
  // Sunday is also 7.
  const highest = max === 6 ? 7 : max;
  if ([first, last].some((value) => value < min || value > highest)) return [];
  const size = max - min + 1;
  const end = last < first ? last + size : last;
  const values: number[] = [];
  for (let at = first; at <= end; at += Number(step ?? 1)) values.push(min + ((at - min) % size));
  return values;
}

/**
 * Returns the times from `from` to `to` at which any of the windows is open. A day must match both its number and its weekday,
 * as in netresearch/go-cron, which tuppr uses. Other crons take either.
 */
export function windowOfCrons(
  crons: readonly CronWindow[],
  tableOf: (name: string) => ZoneTable,
  [from, to]: readonly [Micros, Micros],
): WeeklyWindow {
  const all: { start: Micros; end: Micros }[] = [];
  for (const { length, schedule, timeZone } of crons) {
    const [minutes = [], hours = [], days, months, weekdays] = schedule;
    const zone = zoneOf(tableOf(timeZone));
    const offsetAt = (time: Micros): Micros => zone(Math.floor(time / SECOND)) * SECOND;
    // No window is longer than a week, and no zone is a day away from UTC.
    for (let day = Math.floor(from / DAY) - 8; day * DAY <= to + DAY; day++) {
      const date = new Date((day * DAY) / 1_000);
      const isDate = days?.includes(date.getUTCDate()) && months?.includes(date.getUTCMonth() + 1);
      if (!isDate || !weekdays?.includes(date.getUTCDay())) continue;
      for (const time of hours.flatMap((hour) => minutes.map((at) => hour * HOUR + at * MINUTE))) {
        const local = day * DAY + time;
        const start = local - offsetAt(local - offsetAt(local));
        all.push({ start, end: start + length });
      }
    }
  }
  const spans: typeof all = [];
  for (const span of all.sort((a, b) => a.start - b.start)) {
    const last = spans.at(-1);
    if (last === undefined || last.end < span.start) spans.push(span);
    else last.end = Math.max(last.end, span.end);
  }
  const text = crons
    .map((cron) => `"${cron.text}" for ${exactDuration(cron.length)}, ${cron.timeZone}`)
    .join("; ");
  return { spans: [], zone: UTC_TABLE, dated: { spans, text } };
}
