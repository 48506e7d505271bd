import {
  hasSection,
  parseUnit,
  requirements,
  type UnitFile,
  unitContents,
  unknownRequirements,
  validateOptions,
  validateUnitName,
} from "../../core/models/fleet/index.js";
import {
  diagnoseUnit,
  directivesOf,
  parseUnitFile,
  type UnitDiagnosis,
  type UnitFault,
  type UnitFinding,
  type ValueEffect,
  type ValueProblem,
} from "../../core/models/systemd/index.js";
import { capitalised } from "../../core/view/index.js";
import { nearest } from "../scenario/index.js";
import { containerTraps } from "./container.js";
import { GUESS, type LintCode, type LintFinding, Places } from "./finding.js";
import { unitTraps } from "./unit-traps.js";

/** A unit file or a drop-in. */
export interface UnitText {
  /** The unit's name, such as `web.service`. */
  readonly unit: string;
  readonly text: string;
  /** Drop-ins are incomplete, so missing settings are not reported. */
  readonly isDropIn: boolean;
  /** Whether to check the file as fleet does. Files with `[X-Fleet]` are always checked so. */
  readonly forFleet: boolean;
}

/** Checks a unit file as systemd does, and if it is for fleet, as fleet does too. */
export function lintUnit(file: string, item: UnitText): LintFinding[] {
  const places = new Places(file, item.text);
  const findings = systemdFindings(places, item);
  const { options } = parseUnitFile(item.text, item.unit);
  for (const { line, message, isGuess } of unitTraps(item.unit, options)) {
    const trap = finding(places, line, "warning", "ORRERY_UNIT", message);
    findings.push(isGuess ? { ...trap, ...GUESS } : trap);
  }
  if (!item.isDropIn) {
    for (const { line, message } of containerTraps(item.unit, item.text)) {
      findings.push(finding(places, line, "warning", "ORRERY_CONTAINER", message));
    }
  }
  const parsed = parseUnit(item.text);
  const isFleets = item.forFleet || /^\[X-Fleet\]/m.test(item.text);
  if (!isFleets || item.isDropIn) return findings;
  const invalid = validateUnitName(item.unit);
  if (invalid !== null) findings.push(finding(places, 1, "error", "FLEET_NAME", invalid));
  if (parsed.ok) findings.push(...fleetFindings(places, item.unit, parsed.unit));
  else {
    const line = lineOfError(places, parsed.error);
    findings.push(finding(places, line, "error", "FLEET_FILE", parsed.error));
  }
  return findings.sort((left, right) => left.position.line - right.position.line);
}

function finding(
  places: Places,
  line: number,
  severity: LintFinding["severity"],
  code: LintCode,
  message: string,
): LintFinding {
  return { position: places.at(line), severity, code, message: short(message) };
}

/** Limits the length of a message that quotes the input. */
function short(message: string): string {
  return message.length > 400 ? `${message.slice(0, 400)}…` : message;
}

function systemdFindings(places: Places, item: UnitText): LintFinding[] {
  const { unit, isDropIn } = item;
  if (item.text === "" && !isDropIn) {
    const message = "found an empty file, which masks the unit: systemd can't start it";
    return [finding(places, 1, "error", "SYSTEMD_LOAD", message)];
  }
  const diagnosis = diagnose(unit, item.text);
  if (diagnosis === null) {
    const message = `found ${JSON.stringify(unit)}; expected the name of a unit`;
    return [finding(places, 1, "error", "SYSTEMD_LOAD", message)];
  }
  const type = unit.slice(unit.lastIndexOf(".") + 1);
  const findings = diagnosis.findings.map((one) => {
    const isFatal = one.problem?.effect === "bad-setting" || one.problem?.effect === "error";
    const { code, severity } = isFatal ? FATAL : FAULTS[one.fault];
    return finding(places, one.line, severity, code, messageOf(one, type));
  });
  if (isDropIn || diagnosis.reason === "") return findings;
  const message = `the unit can't start: ${diagnosis.reason}`;
  return [...findings, finding(places, 1, "error", "SYSTEMD_LOAD", message)];
}

/** How often a file is read again behind an error. */
const ERRORS_MAX = 20;

/**
 * Diagnoses a unit file completely. systemd stops reading at the first fatal error, so the line is
 * left out and the rest is read again.
 */
function diagnose(unit: string, text: string): Omit<UnitDiagnosis, "load"> | null {
  const findings: UnitFinding[] = [];
  const before = new Set<string>();
  let lines = text.split("\n");
  for (let errors = 0; ; errors++) {
    const diagnosis = diagnoseUnit(unit, lines.join("\n"));
    if (diagnosis === null) return null;
    const last = diagnosis.findings.at(-1);
    const stopped = diagnosis.load !== "loaded" && diagnosis.reason === "" && last?.problem;
    for (const one of diagnosis.findings) {
      if (!before.has(`${one.line} ${one.found}`)) findings.push(one);
    }
    for (const { line, found } of diagnosis.findings) before.add(`${line} ${found}`);
    if (!stopped || last === undefined || errors === ERRORS_MAX) {
      // Without its invalid lines a unit may lack what it needs, which is no further mistake.
      return { findings, reason: errors === 0 ? diagnosis.reason : "" };
    }
    lines = lines.map((line, index) =>
      index + 1 >= last.line && index + 1 <= last.endLine ? "" : line,
    );
  }
}

const FATAL = { code: "SYSTEMD_LOAD", severity: "error" } as const;

const FAULTS: Readonly<
  Record<UnitFault, { readonly code: LintCode; readonly severity: LintFinding["severity"] }>
> = {
  "section-header": { code: "SYSTEMD_FILE", severity: "error" },
  "outside-section": { code: "SYSTEMD_FILE", severity: "warning" },
  "no-equals": { code: "SYSTEMD_FILE", severity: "warning" },
  "no-key": { code: "SYSTEMD_FILE", severity: "warning" },
  nul: { code: "SYSTEMD_FILE", severity: "error" },
  "long-line": { code: "SYSTEMD_FILE", severity: "error" },
  "unknown-section": { code: "SYSTEMD_UNKNOWN", severity: "warning" },
  "unknown-key": { code: "SYSTEMD_UNKNOWN", severity: "warning" },
  value: { code: "SYSTEMD_VALUE", severity: "warning" },
  removed: { code: "SYSTEMD_OLD", severity: "warning" },
  deprecated: { code: "SYSTEMD_OLD", severity: "warning" },
};

const EFFECTS: Readonly<Record<ValueEffect, string>> = {
  ignored: "systemd ignores it.",
  "bad-setting": "The unit can't start.",
  error: "systemd doesn't load the unit.",
  obsolete: "It still works.",
  none: "systemd keeps the text unchanged.",
};

function messageOf({ fault, found, problem }: UnitFinding, type: string): string {
  switch (fault) {
    case "section-header":
      return `found ${found}; expected a section such as [Service] on a line of its own. systemd doesn't load the unit.`;
    case "outside-section":
      return `found ${found} before the first section. systemd ignores it. Move it below one.`;
    case "no-equals":
      return `found ${found} without =. systemd ignores it. Write KEY=VALUE, or end the line before with a backslash.`;
    case "no-key":
      return `found ${found} without a key before the =. systemd ignores it.`;
    case "nul":
      return "found a NUL character. Save the file as UTF-8.";
    case "long-line":
      return "found a line of more than 1 MiB";
    case "unknown-section":
      return `found ${found}, which a ${type} doesn't have. systemd ignores it. ${sectionAdvice(found, type)}`;
    case "unknown-key":
      return `found ${found}, an unknown key. systemd ignores it. ${keyAdvice(found, type)}`;
    case "removed":
      return `found ${found}, which no longer has an effect. Remove it.`;
    case "value":
    case "deprecated": {
      const part =
        problem === undefined || found.endsWith(`=${problem.found}`) ? "" : partOf(problem);
      const expected = problem?.expected ?? "another value";
      const comment = / [#;]/.test(found) ? " Comments need a line of their own." : "";
      return `found ${found}${part}; expected ${expected}. ${EFFECTS[problem?.effect ?? "ignored"]}${comment}`;
    }
  }
}

/** Names the invalid part of a long value. */
function partOf({ found }: ValueProblem): string {
  return found === "" || found.length > 80 ? "" : ` with ${found}`;
}

function sectionAdvice(found: string, type: string): string {
  const own = capitalised(type);
  const meant = nearest(found.slice(1, -1), ["Unit", own, "Install", "X-Fleet"]);
  return meant === null ? "" : `Did you mean [${meant}]?`;
}

const SECTIONS = ["Unit", "Service", "Socket", "Timer", "Path", "Mount", "Install"] as const;

/** The section that a key belongs to, or a key with a similar name. */
function keyAdvice(found: string, type: string): string {
  const key = found.slice(0, found.indexOf("="));
  const own = capitalised(type);
  const sections = ["Unit", own, "Install", ...SECTIONS];
  const owner = sections.find((section) => directivesOf(section).has(key));
  if (owner !== undefined) return `It belongs in [${owner}].`;
  const names = ["Unit", own, "Install"].flatMap((section) => [...directivesOf(section).keys()]);
  const meant = nearest(key, names);
  return meant === null
    ? "Keys that systemd should skip begin with X-."
    : `Did you mean ${meant}=?`;
}

function fleetFindings(places: Places, name: string, unit: UnitFile): LintFinding[] {
  const findings: LintFinding[] = [];
  const header = places.lineOf(/^\s*\[X-Fleet\]/);
  // If several pairs are invalid, fleet reports one, chosen by Go's map order.
  for (const error of validateOptions(unit).slice(0, 1)) {
    findings.push(finding(places, header, "error", "FLEET_OPTIONS", error));
  }
  if (!hasSection(unit, "X-Fleet")) return findings;
  for (const error of unknownRequirements(unit)) {
    const key = /: "(.*)"$/.exec(error)?.[1] ?? "";
    findings.push(finding(places, lineOfKey(places, key), "warning", "FLEET_UNKNOWN", error));
  }
  const own = (line: number, message: string): void => {
    findings.push(finding(places, line, "warning", "ORRERY_FLEET", message));
  };
  const seen = new Map<string, number>();
  for (const option of unit.options) {
    if (option.section !== "X-Fleet") continue;
    const nth = seen.get(option.name) ?? 0;
    seen.set(option.name, nth + 1);
    const line = lineOfKey(places, option.name, nth);
    for (const message of silentLosses(option.name, valuesOf(unit, option))) own(line, message);
  }
  if (SINGLE.some((key) => (seen.get(key) ?? 0) > 1)) {
    const key = SINGLE.find((one) => (seen.get(one) ?? 0) > 1) ?? "";
    const line = lineOfKey(places, key, 1);
    own(line, `found ${key} more than once. fleet uses only the first.`);
  }
  const globals = unitContents(unit)["X-Fleet"]?.Global ?? [];
  const last = globals.at(-1);
  if (
    last !== undefined &&
    !requirements(name, unit).global &&
    !/^(false|no|0|off|f)$/i.test(last)
  ) {
    const line = lineOfKey(places, "Global", (seen.get("Global") ?? 1) - 1);
    own(line, `found Global=${last}, which fleet reads as false. Write Global=true.`);
  }
  return findings;
}

const METADATA: readonly string[] = ["MachineMetadata", "X-ConditionMachineMetadata"];
const SINGLE: readonly string[] = ["MachineID", "X-ConditionMachineID", "X-ConditionMachineBootID"];

/** The values of one line, split as fleet splits them. */
function valuesOf(unit: UnitFile, option: UnitFile["options"][number]): readonly string[] {
  return unitContents({ ...unit, options: [option] })["X-Fleet"]?.[option.name] ?? [];
}

/** Values that fleet silently drops, or that no machine can match. */
function silentLosses(key: string, values: readonly string[]): string[] {
  const losses: string[] = [];
  if (values.length > 1 && values.includes("")) {
    losses.push(
      `found two spaces between values of ${key}, which add an empty value. Write one space.`,
    );
  }
  if (SINGLE.includes(key) && values[0] === "") {
    losses.push(`found an empty ${key}, which no machine matches. Remove it.`);
  }
  if (METADATA.includes(key)) {
    for (const value of values) {
      const parts = value.split("=");
      if (value === "" || (parts.length === 2 && parts[0] !== "" && parts[1] !== "")) continue;
      losses.push(
        `found ${value} in ${key}, which fleet ignores; expected KEY=VALUE. Write several as "a=b" "c=d".`,
      );
    }
  }
  return losses;
}

function lineOfKey(places: Places, key: string, nth = 0): number {
  return places.lineOf(new RegExp(`^\\s*${RegExp.escape(key)}\\s*=`), nth);
}

/**
 * Finds the line of a parser error. fleet's parser doesn't report it, so this searches for the
 * shortest beginning of the file that fails in the same way.
 */
function lineOfError(places: Places, error: string): number {
  const fails = (count: number): boolean => {
    const parsed = parseUnit(places.first(count));
    return !parsed.ok && parsed.error === error;
  };
  let good = 0;
  let bad = places.count;
  while (bad - good > 1) {
    const middle = (good + bad) >>> 1;
    if (fails(middle)) bad = middle;
    else good = middle;
  }
  return bad;
}
