import { type LogHeader, MINUTE, type Micros } from "../../../core/kernel/index.js";
import {
  fieldsOf,
  formatDuration,
  isServiceLog,
  listNames,
  listOf,
  numberOf,
  printable,
} from "../../../core/view/index.js";
import {
  clockOf,
  dayMeant,
  type TimesMeant,
  timesMeant,
} from "../../../viz/analysis/timeline/index.js";
import { refuseIn } from "../../terminal/refuse.js";
import type { Place } from "./place.js";

/** The time in real logs that an answer is about. */
export interface Moment {
  /** With its date and zone. */
  readonly time: string;
  /** Set if a minute was asked for, all of whose lines count. */
  readonly isWholeMinute?: true;
  /** Set if it was given as a time after the first line. */
  readonly afterStart?: Micros;
  /** The other dates on which the logs have that time of day, latest first. */
  readonly otherDays: readonly string[];
  /** How long before it the logs end; 0 if they reach it. */
  readonly afterEnd: Micros;
  /** False if the lines could not be read again up to that time, so that counts may include later ones. */
  readonly isCut: boolean;
}

/** An alert may come this long after the last line. */
const LATE_MAX = 5 * MINUTE;

/** An import has only times from 1970 to 2199, and a log may begin in the year before the asked one. */
const ASKED_MIN = Date.UTC(1971, 0) * 1_000;
const ASKED_MAX = Date.UTC(2199, 0) * 1_000;

const endOf = ({ origin }: LogHeader): Micros =>
  listOf(origin, "files").reduce<Micros>(
    (end, file) => Math.max(end, numberOf(fieldsOf(file), "to")),
    0,
  );

/** The times that a place may mean. In real logs and that of an update service, `@03:11:58` is a time of day. */
function timesIn(header: LogHeader | null, { path, at, time }: Place): TimesMeant {
  const found = time ? `the time ${printable(time)}` : "no time after the @";
  const elapsed: TimesMeant | null = at === null ? null : { times: [at], unit: null };
  if (header === null || !(header.origin.program === "import" || isServiceLog(header)))
    return elapsed ?? refuseIn(path, found, "a time such as 12.5s, 10m or 1:30:00", "");
  const expected = `a time in the log, such as 10m or ${clockOf(header).date(0).slice(0, 10)}T23:59`;
  const meant = timesMeant(header, time ?? "", endOf(header) + LATE_MAX);
  if ("reason" in meant) {
    // 45:00 is no time of day, but is 45 minutes.
    if (elapsed !== null && /^\d\d:/.test(time ?? "")) return elapsed;
    return refuseIn(path, found, expected, printable(meant.reason));
  }
  if (lastInstantOf(meant) >= 0) return meant;
  return refuseIn(path, found, expected, `The log begins later, at ${fullTime(header, 0)}.`);
}

/** Tells an import the day that is asked about, if it has a year. */
export function askedIn({ time }: Place): { readonly asked?: Micros } {
  const asked = dayMeant(time ?? "");
  return asked === null || asked < ASKED_MIN || asked >= ASKED_MAX ? {} : { asked };
}

const lastInstantOf = ({ times, unit }: TimesMeant): Micros => times[0] + (unit ?? 1) - 1;

/** Up to when a log is read. People name the minute in which something happened, so in real logs a time includes its last unit. */
export function cutOf(header: LogHeader | null, place: Place): Micros {
  const meant = timesIn(header, place);
  return header?.origin.program === "import" ? lastInstantOf(meant) : Math.max(0, meant.times[0]);
}

function fullTime(header: LogHeader, at: Micros): string {
  const clock = clockOf(header);
  const timeOfDay = clock.format(at).replace(/^\S+ |\.000$/, "");
  return clock.date(at).replace(" ", ` ${timeOfDay} `);
}

/** @param whole - the header of all lines, also the later ones */
export function momentOf(whole: LogHeader, place: Place, isCut: boolean): Moment {
  const { times, unit } = timesIn(whole, place);
  const [at, ...others] = times;
  return {
    time: fullTime(whole, at),
    ...(unit === MINUTE && { isWholeMinute: true }),
    ...(unit === null && { afterStart: at }),
    otherDays: others.map((other) => clockOf(whole).date(other).slice(0, 10)),
    afterEnd: Math.max(0, at - endOf(whole)),
    isCut,
  };
}

/** Prints which time was taken. */
export function printTime({ time, otherDays, afterEnd, afterStart, isWholeMinute }: Moment): void {
  const elapsed =
    afterStart === undefined ? "" : ` (${formatDuration(afterStart)} after the first line)`;
  const minute = isWholeMinute ? ", to the end of that minute" : "";
  const late =
    afterEnd === 0
      ? `${minute}, which counts as the end of the logs`
      : `, ${formatDuration(afterEnd)} after the last line`;
  console.log(`\nas of ${time}${elapsed}${late}`);
  if (otherDays.length === 0) return;
  const example = `@${otherDays[0]}T${time.split(" ")[1]?.slice(0, isWholeMinute ? 5 : undefined)}`;
  console.log(`  the logs also have that time on ${listNames(otherDays)}: ask with ${example}`);
}
