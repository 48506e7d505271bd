import { readConfig, readStatus } from "./config/index.js";
import {
  checkValue,
  directivesOf,
  expandSpecifiers,
  parseCommands,
  parseUnitFile,
  parseUnitName,
  type SpecifierContext,
  sectionsOf,
  show,
  splitWords,
  type UnitFileFault,
  type UnitName,
  type UnitOption,
  type ValueProblem,
} from "./unitfile/index.js";

/** The kind of fault in a line. */
export type UnitFault =
  | UnitFileFault
  | "unknown-section"
  | "unknown-key"
  /** The value is invalid. systemd ignores it or refuses the unit. */
  | "value"
  /** The directive no longer has an effect. */
  | "removed"
  /** The directive or value still works, but has a successor. */
  | "deprecated";

/** One complaint of systemd about a unit file. */
export interface UnitFinding {
  readonly fault: UnitFault;
  /** The first line of the assignment, and the last one, which is the line that systemd reports. */
  readonly line: number;
  readonly endLine: number;
  /** The line, the section header or the assignment, shortened. */
  readonly found: string;
  /** For `value` and `deprecated`: the invalid part, what systemd expects, and what it does. */
  readonly problem?: ValueProblem;
}

/** The result for a unit file on its own, without drop-ins, other units and the filesystem. */
export interface UnitDiagnosis {
  /** `bad-setting`: loaded, but it cannot be started. `error`: not loaded. */
  readonly load: "loaded" | "bad-setting" | "error";
  /** Why the unit cannot be started. "" if it can, or if a finding gives the reason. */
  readonly reason: string;
  /** In the order of the file. */
  readonly findings: readonly UnitFinding[];
}

/**
 * Checks a unit file as `systemd-analyze verify` of systemd 252 does, line by line. Values of
 * directives that are `other` in directives.ts are not checked.
 *
 * @returns null if `file` isn't a valid unit name
 */
export function diagnoseUnit(file: string, text: string): UnitDiagnosis | null {
  const parsed = parseUnitName(file);
  if (parsed === null) return null;
  const name = parsed.instance === "" ? instanceOf(parsed) : parsed;
  const unit = parseUnitFile(text, file);
  const sections = sectionsOf(name.type);
  const known = (section: string | null) => section === null || sections.includes(section);
  const findings: UnitFinding[] = [];
  for (const { fault, position, endLine, found, section } of unit.diagnostics) {
    if (fault === "section-header" || known(section)) {
      findings.push({ fault, line: position.line, endLine, found });
    }
  }
  for (const { name: section, line } of unit.sections) {
    if (known(section) || section.startsWith("X-")) continue;
    findings.push({ fault: "unknown-section", line, endLine: line, found: `[${section}]` });
  }
  const checker = new Checker(name, findings);
  for (const option of unit.options) {
    if (sections.includes(option.section)) checker.check(option);
  }
  findings.sort((left, right) => left.endLine - right.endLine);
  const { end } = checker;
  if (end !== null) {
    // systemd stops reading at the invalid line.
    const read = findings.filter(({ endLine }) => endLine <= end.line);
    return { load: end.load, reason: "", findings: read };
  }
  if (unit.refused) return { load: "error", reason: "", findings };
  const assignments = unit.options.map((option) => ({ ...option, file }));
  const { bad } = readConfig(assignments, name, CONTEXT, { start: 0, stop: 0 });
  return { load: bad === "" ? "loaded" : "bad-setting", reason: bad, findings };
}

/** The values of specifiers don't matter here. */
const CONTEXT: SpecifierContext = { hostname: "host", machineId: "0", bootId: "0" };

/** A template is checked like its instance `i`. */
function instanceOf(name: UnitName): UnitName {
  return { ...name, name: `${name.prefix}@i.${name.type}`, instance: "i" };
}

class Checker {
  readonly #name: UnitName;
  readonly #findings: UnitFinding[];
  #triggers = 0;
  /** The line at which systemd stops reading the file, and the load state that results. */
  end: { readonly line: number; readonly load: "bad-setting" | "error" } | null = null;

  constructor(name: UnitName, findings: UnitFinding[]) {
    this.#name = name;
    this.#findings = findings;
  }

  check(option: UnitOption): void {
    if (this.end !== null) return;
    const kind = directivesOf(option.section).get(option.key);
    if (kind === undefined) {
      if (!option.key.startsWith("X-")) this.#add("unknown-key", option);
      return;
    }
    if (kind === "removed") {
      this.#add("removed", option);
      return;
    }
    for (const problem of this.#problemsOf(kind, option)) {
      const isOld = problem.effect === "obsolete";
      this.#add(isOld ? "deprecated" : "value", option, problem);
      if (problem.effect === "bad-setting" || problem.effect === "error") {
        this.end = { line: option.endLine, load: problem.effect };
        return;
      }
    }
  }

  #problemsOf(
    kind: Parameters<typeof checkValue>[0],
    { key, value }: UnitOption,
  ): readonly ValueProblem[] {
    switch (kind) {
      case "command":
        return parseCommands(value, this.#name, CONTEXT).problems;
      case "statuses":
        return statusProblems(value);
      case "trigger":
        return this.#triggerProblems(value);
      default:
        return checkValue(kind, value, { key, expand: (text) => this.#expand(text) });
    }
  }

  #triggerProblems(value: string): readonly ValueProblem[] {
    this.#triggers++;
    const name = this.#expand(value);
    const unit = name === null ? null : parseUnitName(name);
    if (this.#triggers > 1) {
      return [{ found: value, expected: "only one Unit= setting", effect: "ignored" }];
    }
    if (unit !== null && unit.name !== this.#name.name) return [];
    return [{ found: value, expected: "the name of another unit", effect: "ignored" }];
  }

  #expand(text: string): string | null {
    return expandSpecifiers(text, this.#name, CONTEXT);
  }

  #add(fault: UnitFault, { key, value, line, endLine }: UnitOption, problem?: ValueProblem): void {
    // A line can have a problem for each word, so each finding quotes only its own word.
    const isCommand = key.startsWith("Exec");
    const found = `${key}=${show(isCommand ? value : (problem?.found ?? value))}`;
    this.#findings.push({ fault, line, endLine, found, ...(problem && { problem }) });
  }
}

function statusProblems(value: string): readonly ValueProblem[] {
  const expected = "exit codes from 0 to 255 and signals, separated by spaces";
  const words = splitWords(value);
  if (words === null) return [{ found: value, expected, effect: "ignored" }];
  return words
    .filter((word) => readStatus(word) === null)
    .map((found) => ({ found, expected, effect: "ignored" }));
}
