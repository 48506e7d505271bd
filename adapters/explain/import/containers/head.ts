/** Finds a time and a level in the head of a line whose logger has no row of its own. */
import { LEVEL_WORD } from "./level.js";
import { inZone, localStamp, type Stamp } from "./stamp.js";

const TIME = String.raw`(?<time>\d\d:\d\d:\d\d)(?:[.,](?<fraction>\d{1,9}))?`;
const ZONE = String.raw`(?: ?(?<zone>Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)\b)?`;
const MONTH = "(?<month>[A-Z][a-z]{2})";
const DATES = [
  String.raw`(?<year>\d{4})[-/.](?<month>\d\d)[-/.](?<day>\d\d)[T _-]${TIME}`,
  String.raw`(?<day>\d\d?)[-/ ]${MONTH}[-/ ](?<year>\d{4})[ :]${TIME}`,
  String.raw`(?:[A-Z][a-z]{2} )?${MONTH} {1,2}(?<day>\d\d?) ${TIME} (?<year>\d{4})`,
].join("|");

const CAPITALS = LEVEL_WORD.toUpperCase();

/** A process, a thread or a level may precede the time. Prose may not, because a date in a sentence is not when it was written. */
const TIMED = new RegExp(
  String.raw`^(?<before>(?:(?:\[[^\]]{1,60}\]|\d{1,10}|${CAPITALS})[ :|]{1,3}){0,3}?)\[?(?:${DATES})${ZONE}\]?:?[ \t|]*`,
);

/** A level stands in brackets, between bars or in capitals. In small letters it needs a process before it, and a colon or a column after it. */
const LEVELS = [
  new RegExp(
    String.raw`^(?:\[[^\]]{1,60}\] ?|\{\S{0,60}\} |\w{1,40}\|){0,3}?(?:[[<]|(?<=\|))(?<level>${LEVEL_WORD}) {0,4}[\]>|]:? *`,
    "i",
  ),
  new RegExp(String.raw`^(?:(?<level>${CAPITALS})[ :]|(?<level>[IWE]) (?=\[)) *`),
  new RegExp(
    String.raw`^(?:\S{1,40} +){0,2}?\[\d{1,10}\] (?:\S{1,60}\s+){0,2}?(?<level>${LEVEL_WORD})(?::| (?=[ [])) *`,
  ),
];

/** The parts of a line. `level` is "" if it has none. */
interface Head {
  readonly stamp: Stamp | null;
  readonly level: string;
  readonly message: string;
}

function splitLevel(patterns: readonly RegExp[], text: string): Omit<Head, "stamp"> {
  for (const pattern of patterns) {
    const found = pattern.exec(text);
    if (found) return { level: found.groups?.level ?? "", message: text.slice(found[0].length) };
  }
  return { level: "", message: text };
}

/** Null if the line has neither a time nor a level in a usual place. */
export function readHead(text: string): Head | null {
  const found = TIMED.exec(text);
  if (found?.groups === undefined) {
    // Without a time, only a process shows that the line has a head at all. Most lines end here, so the cheap test comes first.
    if (!text.includes("] ")) return null;
    const head = splitLevel(LEVELS.slice(-1), text);
    return head.level === "" ? null : { stamp: null, ...head };
  }
  const { before = "", year, month = "", day = "", time = "", fraction, zone = "" } = found.groups;
  const stamp = inZone(localStamp(year, month, day, time, fraction), zone);
  const rest = text.slice(found[0].length);
  const { level } = splitLevel(LEVELS, before);
  return level === "" ? { stamp, ...splitLevel(LEVELS, rest) } : { stamp, level, message: rest };
}
