import type { Imported, UnusualLine } from "../../../adapters/explain/import/index.js";
import { type LogHeader, MINUTE, type Micros } from "../../../core/kernel/index.js";
import {
  fieldsOf,
  formatCount,
  formatDuration,
  isServiceLog,
  listNames,
  listOf,
  numberOf,
  printable,
  shortened,
} from "../../../core/view/index.js";
import { clockOf, timesMeant } from "../../../viz/analysis/timeline/index.js";
import { type Place, wrongArgument } from "./place.js";

/** The time in real logs that an answer is about. */
export interface Moment {
  /** With its date and zone. */
  readonly time: string;
  /** The other dates on which the logs have that time of day, latest first. */
  readonly otherDays: readonly string[];
  /** How long before it the logs end; 0 if they reach it. */
  readonly afterEnd: Micros;
  /** Null if the lines cannot be read again. */
  readonly unusual: readonly UnusualLine[] | null;
}

/** An alert may come this long after the last line. */
const LATE_MAX = 5 * MINUTE;

const QUOTE_MAX = 160;

const endOf = ({ origin }: LogHeader): Micros =>
  listOf(origin, "files").reduce<Micros>(
    (end, file) => Math.max(end, numberOf(fieldsOf(file), "to")),
    0,
  );

/** The times that a place may mean, latest first. In real logs and that of an update service, `@03:11:58` is a time of day. */
export function timesIn(header: LogHeader | null, place: Place): [Micros, ...Micros[]] {
  const { path, at, time } = place;
  const isWall = header !== null && (header.origin.program === "import" || isServiceLog(header));
  const parsed = isWall ? clockOf(header).parse(time ?? "") : null;
  const first = parsed ?? at;
  if (first === null || first < 0) {
    const example = isWall ? `${clockOf(header).date(0).slice(0, 10)}T23:59` : "1:30:00";
    const expected = `a time in the log, such as 10m or ${example}`;
    return wrongArgument(path, `the time ${time}`, expected, "");
  }
  if (!isWall) return [first];
  const [last = first, ...earlier] = timesMeant(
    header,
    time ?? "",
    endOf(header) + LATE_MAX,
  ).reverse();
  return [last, ...earlier];
}

/** @param whole - the header of all lines, also the later ones */
export function momentOf(whole: LogHeader, place: Place, unusual: Imported["unusual"]): Moment {
  const [at, ...others] = timesIn(whole, place);
  const clock = clockOf(whole);
  const timeOfDay = clock.format(at).replace(/^\S+ |\.000$/, "");
  return {
    time: clock.date(at).replace(" ", ` ${timeOfDay} `),
    otherDays: others.map((other) => clock.date(other).slice(0, 10)),
    afterEnd: Math.max(0, at - endOf(whole)),
    unusual: unusual ?? null,
  };
}

/** Prints which time was taken. */
export function printTime({ time, otherDays, afterEnd }: Moment): void {
  const late =
    afterEnd === 0
      ? ", which counts as the end of the logs"
      : `, ${formatDuration(afterEnd)} after the last line`;
  console.log(`\nas of ${time}${late}`);
  if (otherDays.length === 0) return;
  const example = `@${otherDays[0]}T${time.split(" ")[1]}`;
  console.log(`  the logs also have that time on ${listNames(otherDays)}: ask with ${example}`);
}

/** Prints the time and its unusual lines. */
export function printMoment(header: LogHeader, moment: Moment): void {
  printTime(moment);
  const { unusual } = moment;
  if (unusual === null) {
    console.log("  counts may include later lines; give the log files to see the unusual lines");
    return;
  }
  console.log(
    unusual.length === 0
      ? "no unusual line in the five minutes before"
      : "unusual in the five minutes before (quotes, not causes)",
  );
  for (const { at, count, total, host, program, file, line, text } of unusual) {
    const writer = [...new Set([host, program])].filter(Boolean).join(" ");
    const time = clockOf(header).format(at).padStart(14);
    const often = `${formatCount(count)} of ${formatCount(total)} such lines`;
    console.log(printable(`${time} " ${writer && `${writer}: `}${shortened(text, QUOTE_MAX)}`));
    console.log(printable(`${" ".repeat(19)}${file}:${line}  ${often}`));
  }
}
