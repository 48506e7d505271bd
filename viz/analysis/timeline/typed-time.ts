import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import { offsetOfZone } from "../../../core/view/index.js";
import { isWeekday, monthNamed } from "./calendar-names.js";

/** A day as it is written, which may not exist. January is 1. */
export interface TypedDate {
  readonly year: number | null;
  readonly month: number;
  readonly day: number;
}

/** A time of a wall clock, as it is typed, or pasted from a log or an alert. */
export interface TypedTime {
  readonly date: TypedDate | null;
  readonly sinceMidnight: Micros;
  /** The length of its last unit: a minute for `14:03`. */
  readonly unit: Micros;
  /** How far its zone is ahead of UTC, if it names one. */
  readonly offset: Micros | null;
}

/** Why a text is no time, as a sentence for the user. */
export interface NoTime {
  readonly reason: string;
}

/** Times that have no separators, and how to add them. */
const COMPACT: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/^(\d{4})(\d\d)(\d\d)T?(\d\d)(\d\d)(\d\d)(?!\d)/, "$1-$2-$3 $4:$5:$6"],
  // Chromium's, which update_engine used.
  [/^(\d{4})\/(\d\d)(\d\d)(\d\d)(?!\d)/, "$1 $2:$3:$4"],
];

/** Apache puts a colon between the year and the hour. */
const TIME =
  /(?:^|[ T_]|(?<=\/\d{4}):)(\d\d?)(?=:\d| ?[ap]\.?m\b)(?::(\d\d)(?::(\d\d)(?:\.(\d+))?)?)?(?: ?([ap])\.?m\b\.?)?(?![\d:.])/i;

const DATES: readonly RegExp[] = [
  /^(?<year>\d{4})[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)$/,
  /^(?<month>\p{L}{3,}\.?|Thg\d\d?|\d\d?[月월]) (?<day>\d\d?)(?:st|nd|rd|th)?(?: (?<year>\d{4}))?$/iu,
  /^(?<day>\d\d?)(?:st|nd|rd|th)?[-/ ](?<month>[a-z]{3,})(?:[-/ ](?<year>\d{4}))?$/i,
  /^(?<day>\d\d?)\.(?<month>\d\d?)\.(?<year>\d{4})$/,
  // Orrery's own, and those of klog and glog.
  /^(?<month>\d\d)-(?<day>\d\d)$/,
  /^[IWEF]?(?<year>\d{4})?(?<month>\d\d)(?<day>\d\d)$/,
];

/** Reads all of a text. `Date.parse` would guess: it skips unknown words, and takes the machine's zone. */
export function readTypedTime(typed: string): TypedTime | NoTime {
  const spaced = typed
    .replace(/(:\d\d:\d\d),(\d)/, "$1.$2")
    .replace(/(?:[\s,"'[\]()@]|\bat\b)+/g, " ")
    .trim();
  const text = COMPACT.reduce((all, [pattern, parts]) => all.replace(pattern, parts), spaced);
  if (/^\d{10}(?:\d{3}){0,3}(?:\.\d+)?$/.test(text)) return unixTime(text.replace(".", ""));
  // zap writes the seconds as 1.7410934074e+09, without the zeros at their end.
  const [, digits] = /^(\d\.\d+)e\+09$/.exec(text) ?? [];
  if (digits !== undefined) return unixTime(digits.replace(".", "").padEnd(10, "0"));
  if (/^\d{1,9}\.\d{3,6}$/.test(text))
    return {
      reason: "That is a time since a boot. Give a time of day, or one after the first line.",
    };
  const found = TIME.exec(text);
  if (found === null) return { reason: "Give a time of day, with hours and minutes." };
  const [whole, hour, minute = "0", second, fraction = "", half] = found;
  const hours = half ? (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0) : Number(hour);
  const seconds = Number(second ?? 0);
  const sinceMidnight =
    hours * HOUR + Number(minute) * MINUTE + seconds * SECOND + microsOf(fraction);
  // ISO 8601 allows 24:00 after a date.
  const latest = found.index > 0 ? DAY : DAY - 1;
  if (sinceMidnight > latest || Number(minute) > 59 || seconds > 59 || (half && Number(hour) > 12))
    return { reason: "There is no such time of day." };

  // `date` and `dmesg -T` put the year last.
  const after = text.slice(found.index + whole.length);
  const [, zone = "", year = ""] = /^(.*?)( \d{4})?$/.exec(after) ?? [];
  const written = `${text.slice(0, found.index)}${year}`;
  // Tuesday is `mar` in several languages, so a month comes first.
  const day = readDate(written) === null ? withoutWeekday(written) : written;
  const date = day === "" ? null : readDate(day);
  if (day !== "" && date === null)
    return { reason: `The date "${day}" is unknown or ambiguous: write it as YYYY-MM-DD.` };
  const offset = readZone(zone.trim());
  if (zone !== "" && offset === null)
    return { reason: `The zone "${zone.trim()}" is unknown or ambiguous: write it like +01:00.` };
  return { date, sinceMidnight, unit: second === undefined ? MINUTE : unitOf(fraction), offset };
}

const microsOf = (fraction: string): Micros => Number(fraction.padEnd(6, "0").slice(0, 6));

const unitOf = (fraction: string): Micros => 10 ** Math.max(0, 6 - fraction.length);

/** Seconds since 1970 have ten digits from 2001 to 2286, so further digits are a fraction. */
function unixTime(text: string): TypedTime {
  const at = Number(text.slice(0, 10)) * SECOND;
  const fraction = text.slice(10);
  const date = new Date(at / 1_000);
  return {
    date: { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() },
    sinceMidnight: (at % DAY) + microsOf(fraction),
    unit: unitOf(fraction),
    offset: 0,
  };
}

function withoutWeekday(text: string): string {
  const [first = "", ...rest] = text.split(" ");
  return rest.length > 0 && isWeekday(first) ? rest.join(" ") : text;
}

function readDate(text: string): TypedDate | null {
  const { year, month, day } = DATES.map((form) => form.exec(text)).find(Boolean)?.groups ?? {};
  if (month === undefined) return null;
  const number = monthNamed(month);
  if (number === 0) return null;
  return { year: year === undefined ? null : Number(year), month: number, day: Number(day) };
}

/** Go and JavaScript add the zone's name to its offset. */
function readZone(text: string): Micros | null {
  const zone = text.toUpperCase().replace(/(?<=\d{4}) (?:[A-Z]{3,5}|[A-Z ]+ TIME)$/, "");
  return offsetOfZone(zone.replace(/^GMT/, "UTC"));
}
