import { parseWindow, type RebootWindow } from "../../../core/rules/policy/index.js";
import { parseGoDuration } from "../../../core/text/go/index.js";
import { isStart, splitStart } from "../values/window-text.js";
import { type Path, type SourceDocument, show } from "../yaml/document.js";
import type { DriverRules, WrittenPolicy } from "./schema.js";

/** Null without a window, or after an error. `parent` is the path of the map with its keys. */
export function resolveWindow(
  source: SourceDocument,
  parent: Path,
  {
    window_start: start,
    window_length: length,
  }: Pick<DriverRules, "window_start" | "window_length">,
): RebootWindow | null {
  if (start === undefined && length === undefined) return null;
  const expected = "a start such as 04:00 or Sat 22:00, and a length such as 30m or 8h";
  if (start === undefined || length === undefined) {
    const missing = start === undefined ? "window_start" : "window_length";
    source.report(parent, "E_SCENARIO_MISSING_KEY", `no "${missing}"`, expected, "Add it.");
    return null;
  }
  return readWindow(source, (key) => [...parent, key], start, length);
}

/** Reads a start and a length that the schema has put into locksmith's form. Null after an error. */
export function readWindow(
  source: SourceDocument,
  place: (key: "window_start" | "window_length") => Path,
  start: string,
  length: string,
): RebootWindow | null {
  const code = "E_SCENARIO_VALUE";
  const expected = "one time of day, such as 22:00, 10pm or Sat 22:00";
  const advice = "Use window_length for the end, and timezone for the zone.";
  if (!isStart(start)) {
    source.report(
      place("window_start"),
      code,
      show(start),
      expected,
      `Write a time up to 23:59, after at most one weekday. ${advice}`,
    );
    return null;
  }
  const { read, ignored } = splitStart(start);
  if (ignored !== "") {
    const effect = `It is ignored, so the window opens at ${read}.`;
    source.warn(
      place("window_start"),
      code,
      `${show(ignored)} after the time`,
      expected,
      `${effect} ${advice}`,
    );
  }
  const parsed = parseWindow(start, length);
  if (parsed.ok) return parsed.window;
  const duration = parseGoDuration(length);
  const [wanted, fix] =
    duration.ok && duration.ns > 0n
      ? [
          "less than a day, or less than a week if window_start has a weekday",
          "Shorten the window.",
        ]
      : ["a length such as 30m, 8h or 2 days", "Write a positive number with its unit."];
  source.report(place("window_length"), code, show(length), wanted, fix);
  return null;
}

/** Reports a window that names its weekdays twice. */
export function checkDays(
  source: SourceDocument,
  { days, window_start: start = "" }: WrittenPolicy["reboot"],
): void {
  if (days === undefined || !isStart(start) || !/^[a-z]/i.test(start)) return;
  source.report(
    ["reboot", "window_start"],
    "E_SCENARIO_VALUE",
    `"${start}"`,
    "a time of day beside days",
    "Remove its weekday.",
  );
}
