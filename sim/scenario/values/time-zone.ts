import type { Micros } from "../../../core/kernel/index.js";
import type { ZoneTable } from "../../../core/models/update/index.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { nearest } from "../yaml/issues.js";

const DAY_SECONDS = 86_400;

/** Days before and after the run for which a window or the office hours may ask. */
const MARGIN_DAYS = 15;

/** Zones that the platform accepts by these names, but lists by former ones such as Asia/Calcutta. */
const RENAMED = [
  "Africa/Asmara",
  "America/Argentina/Buenos_Aires",
  "America/Argentina/Cordoba",
  "America/Indiana/Indianapolis",
  "America/Kentucky/Louisville",
  "America/Nuuk",
  "Asia/Ho_Chi_Minh",
  "Asia/Kathmandu",
  "Asia/Kolkata",
  "Asia/Yangon",
  "Atlantic/Faroe",
  "Europe/Kyiv",
];

/** Abbreviations that the platform knows and the tz database doesn't. It would read BST as the time of Bangladesh. */
const ABBREVIATION = /^(?!CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|UTC|WET)[a-z]{3}$/i;

/** Reports a name that is not in the tz database. Returns whether it is. */
export function checkZone(source: SourceDocument, path: Path, name: string | undefined): boolean {
  if (name === undefined || (!ABBREVIATION.test(name) && offsets(name) !== null)) return true;
  const meant = nearest(name, ["UTC", ...RENAMED, ...Intl.supportedValuesOf("timeZone")]);
  const advice = meant === null ? "Use a name of the tz database." : `Did you mean "${meant}"?`;
  const expected = "a time zone such as UTC or Europe/Berlin";
  source.report(path, "E_SCENARIO_REFERENCE", `the time zone "${name}"`, expected, advice);
  return false;
}

/**
 * Returns the offsets of a time zone around a run, or null if there is no such zone. A scenario contains them, so that
 * another version of the time zone database doesn't change the run.
 */
export function zoneTable(name: string, start: Micros, duration: Micros): ZoneTable | null {
  const offsetAt = offsets(name);
  if (offsetAt === null) return null;
  const first = Math.floor(start / 1_000_000) - MARGIN_DAYS * DAY_SECONDS;
  const last = Math.ceil((start + duration) / 1_000_000) + MARGIN_DAYS * DAY_SECONDS;
  const offset = offsetAt(first);
  const changes: { from: number; offset: number }[] = [];
  let before = offset;
  for (let day = first; day < last; day += DAY_SECONDS) {
    const after = offsetAt(day + DAY_SECONDS);
    if (after === before) continue;
    changes.push({ from: changeBetween(day, day + DAY_SECONDS, after, offsetAt), offset: after });
    before = after;
  }
  return { offset, changes };
}

/** Returns the first second with the new offset. */
function changeBetween(
  before: number,
  after: number,
  offset: number,
  offsetAt: (second: number) => number,
): number {
  let low = before;
  let high = after;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (offsetAt(middle) === offset) high = middle;
    else low = middle;
  }
  return high;
}

/** Returns a function for the zone's offset from UTC in seconds, at an instant in seconds since 1970. */
function offsets(name: string): ((second: number) => number) | null {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat("en-US", {
      // The tz database has this name for hosts whose zone was never set.
      timeZone: name === "Factory" ? "UTC" : name,
      hourCycle: "h23",
      year: "numeric",
      month: "numeric",
      day: "numeric",
      hour: "numeric",
      minute: "numeric",
      second: "numeric",
    });
  } catch {
    return null;
  }
  return (second) => {
    const parts = format.formatToParts(second * 1_000);
    const part = (type: string) => Number(parts.find((each) => each.type === type)?.value);
    const [year, month, day] = [part("year"), part("month"), part("day")];
    const local = Date.UTC(year, month - 1, day, part("hour"), part("minute"), part("second"));
    return local / 1_000 - second;
  };
}
