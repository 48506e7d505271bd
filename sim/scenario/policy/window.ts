import { parseWindow, type RebootWindow } from "../../../core/rules/policy/index.js";
import type { Path, SourceDocument } from "../yaml/document.js";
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
  const parsed = parseWindow(start, length);
  if (parsed.ok) return parsed.window;
  const key = parsed.error.startsWith("unable to parse start") ? "window_start" : "window_length";
  source.report(
    [...parent, key],
    "E_SCENARIO_VALUE",
    parsed.error,
    expected,
    "Correct the window.",
  );
  return null;
}

/** Reports a window that names its weekdays twice. */
export function checkDays(
  source: SourceDocument,
  { days, window_start: start = "" }: WrittenPolicy["reboot"],
): void {
  if (days === undefined || !/^[a-z]/i.test(start)) return;
  source.report(
    ["reboot", "window_start"],
    "E_SCENARIO_VALUE",
    `"${start}"`,
    "a time of day beside days",
    "Remove its weekday.",
  );
}
