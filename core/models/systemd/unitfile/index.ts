/**
 * The syntax of unit files: lines and sections (`parseUnitFile`), unit names (`parseUnitName`),
 * specifiers, command lines, time spans, booleans and calendar events, each read as systemd 252 does.
 * Nothing here knows what a setting does.
 *
 * ```ts
 * const { options, diagnostics } = parseUnitFile("[Service]\nRestartSec=1min 30s\n", "web.service");
 * parseSpan(options[0]?.value ?? ""); // 90,000,000 µs
 * ```
 *
 * `directivesOf` lists the directives of a section with the kind of their values. A parser returns null
 * for a value that systemd would reject.
 */

export { BASE_UNITS } from "./base-units.js";
export { type CalendarSpec, isUtc, parseCalendar } from "./calendar.js";
export { nextElapse } from "./calendar-next.js";
export { checkValue, type ValueEffect, type ValueProblem } from "./check-value.js";
export { type Command, expandVariables, parseCommands } from "./command.js";
export { directivesOf, sectionsOf, type ValueKind } from "./directives.js";
export {
  parseUnitName,
  templateOf,
  UNIT_TYPES,
  type UnitName,
  type UnitType,
  unescapeName,
} from "./names.js";
export { parseUnitFile, show, type UnitFileFault, type UnitOption } from "./parse.js";
export {
  type Assignment,
  type IgnoredLine,
  type Reader,
  readStartLimit,
  Values,
} from "./reader.js";
export { expandSpecifiers, type SpecifierContext } from "./specifiers.js";
export { unitNamesIn } from "./unit-list.js";
export {
  dumpsCore,
  FOREVER,
  parseEnvironmentFile,
  parseSignal,
  parseSpan,
  splitWords,
} from "./value.js";
