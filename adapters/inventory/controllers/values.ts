import { HOUR, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  EVERY_DAY,
  type WeeklyWindow,
  windowOnDays,
} from "../../../core/models/drain-controller/index.js";
import { parseSelector, type Selector } from "../../../core/models/kubernetes/index.js";
import { parseGoDuration, UTC_TABLE } from "../../../core/models/update/index.js";
import type { Field } from "../field.js";

/** A text, and the field to blame if it is wrong. */
export interface Setting {
  readonly text: string;
  readonly field: Field;
}

export const settingOf = (field: Field): Setting | undefined =>
  field.isMissing ? undefined : { text: field.text(), field };

function refused({ field }: Setting, expected: string): null {
  field.refuse(expected, "Correct it: the controller refuses it too.");
  return null;
}

/** Null if it isn't given. */
export function readDuration(setting: Setting | undefined): Micros | null {
  if (setting === undefined) return null;
  const parsed = parseGoDuration(setting.text);
  if (parsed.ok && parsed.ns >= 0n) return Number(parsed.ns / 1_000n);
  return refused(setting, "a duration such as 90s or 1h30m");
}

export function readCount(setting: Setting | undefined): number | null {
  if (setting === undefined) return null;
  return /^\d{1,9}$/.test(setting.text) ? Number(setting.text) : refused(setting, "a whole number");
}

export function readSwitch(setting: Setting | undefined): boolean | null {
  if (setting === undefined) return null;
  if (/^(1|t|true|0|f|false)$/i.test(setting.text)) return /^[1t]/i.test(setting.text);
  return refused(setting, "true or false");
}

/** The forms that kured accepts: `15:04`, `15:04:05`, `3pm`, `03:04pm`, `15`. */
function readClock(setting: Setting | undefined): Micros | null {
  if (setting === undefined) return null;
  const match = /^(\d\d?)(?::([0-5]\d)(?::([0-5]\d))?)?(am|pm)?$/i.exec(setting.text);
  const [, hours = "99", minutes = "0", seconds = "0", half] = match ?? [];
  if (Number(hours) > (half === undefined ? 23 : 12)) {
    return refused(setting, "a time of day such as 22:00 or 10pm");
  }
  const hour = half === undefined ? +hours : (+hours % 12) + (/p/i.test(half) ? 12 : 0);
  return hour * HOUR + Number(minutes) * MINUTE + Number(seconds) * SECOND;
}

const DAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];

function readDays(setting: Setting): number[] {
  return setting.text.split(",").flatMap((each) => {
    const word = each.trim().toLowerCase();
    const isStart = (name: string): boolean => word.length > 1 && name.startsWith(word);
    const day = /^[0-6]$/.test(word) ? Number(word) : DAYS.findIndex(isStart);
    if (day < 0 && word !== "") refused(setting, "weekdays such as sat,sun");
    return day < 0 ? [] : [day];
  });
}

/** The window of kured and of a Plan; null if nothing limits it. */
export function readWindow(
  days: readonly Setting[],
  start: Setting | undefined,
  end: Setting | undefined,
): WeeklyWindow | null {
  if (days.length === 0 && start === undefined && end === undefined) return null;
  const last = readClock(end) ?? 24 * HOUR - SECOND;
  const all = days.length === 0 ? EVERY_DAY : [...new Set(days.flatMap(readDays))];
  return windowOnDays(all, readClock(start) ?? 0, last, UTC_TABLE);
}

/** Reads a selector as `kubectl -l` takes it. */
export function readSelectorText(setting: Setting): Selector {
  return parseSelector(setting.text) ?? refused(setting, "a label selector such as app=web") ?? [];
}
