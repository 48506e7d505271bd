import { Command, InvalidArgumentError, Option } from "commander";
import { filesOf, type LintFile } from "../../../adapters/files/input/index.js";
import { type Diagnostic, formatDiagnostic } from "../../../core/kernel/index.js";
import { foreignFormat } from "../../../core/models/cloudconfig/index.js";
import {
  formatFinding,
  isLintCode,
  kindOf,
  LINT_CODES,
  LINT_KINDS,
  type LintFinding,
  type LintKind,
  lintText,
} from "../../../sim/lint/index.js";
import { errorIn, readText, readVerbatim } from "../../../sim/scenario/index.js";
import { fileKind } from "../../input/file-kind.js";
import { fileOrScenario } from "../../input/scenarios.js";
import { type DataFlags, formatOption, printData } from "../../terminal/data.js";
import { conclude, EXIT } from "../../terminal/exit.js";

interface LintFlags extends DataFlags {
  readonly as?: LintKind;
  readonly osVersion?: string;
  readonly filesDir?: string;
  readonly ignore?: readonly string[];
}

/** `orrery lint FILE…`: checks configuration files before a host reads them. */
export function lintCommand(): Command {
  const codes = Object.entries(LINT_CODES).map(([code, what]) => `  ${code.padEnd(19)} ${what}`);
  return new Command("lint")
    .description("check cloud-configs, Butane and Ignition configs, unit files and scenarios")
    .argument("<files...>", "files or folders to check")
    .addOption(new Option("--as <kind>", "check the files as this kind").choices(LINT_KINDS))
    .option(
      "--os-version <version>",
      "OS version that the files are for, such as 1000.0.0",
      readVersion,
    )
    .addOption(
      new Option("--ignore <codes>", "codes to leave out, separated by commas").argParser(
        readCodes,
      ),
    )
    .option("--files-dir <folder>", "folder of Butane's local files (default: that of the config)")
    .option("--json", "print the findings as JSON")
    .addOption(formatOption())
    .addHelpText(
      "after",
      `
Prints one line for each finding: file:line:column: severity CODE: message. The name or
first line of a file determines its kind. Folders are searched for files of these kinds. Unit files with
a section [X-Fleet] are also checked with fleet's rules.

Files can set these options in a comment: # orrery-lint os=1000.0.0 ignore=CODE,CODE
At the top of a file, the comment applies to the whole file. Elsewhere it applies to the next line.

Exit codes: 0 no findings or only guesses, 1 findings, 2 a file cannot be read or has an unknown kind.

Codes (scenarios can also have the E_… codes of "orrery run"):
${codes.join("\n")}

Examples:
  orrery lint user-data units/
  orrery lint --os-version 1000.0.0 --ignore SYSTEMD_OLD user-data
  orrery lint --files-dir files/ node.bu
  orrery lint --as fleet-unit web@.service
  orrery lint --json scenarios/`,
    )
    .action(lint);
}

function readVersion(text: string): string {
  if (/^\d+(?:\.\d+)*$/.test(text)) return text;
  throw new InvalidArgumentError("Write a version such as 1000.0.0.");
}

function readCodes(text: string, before: readonly string[] = []): readonly string[] {
  const codes = text.split(",").map((code) => code.trim());
  const unknown = codes.find((code) => !isLintCode(code));
  if (unknown === undefined) return [...before, ...codes];
  throw new InvalidArgumentError(`${JSON.stringify(unknown)} is not a lint code.`);
}

/** The result for one file. */
type Outcome =
  | { readonly kind: "findings"; readonly findings: readonly LintFinding[] }
  | { readonly kind: "unreadable"; readonly problems: readonly Diagnostic[] }
  | { readonly kind: "skipped" };

function lint(paths: readonly string[], flags: LintFlags): void {
  const { files, problems: missing } = filesOf(paths.map(fileOrScenario));
  const problems = [...missing];
  const findings: LintFinding[] = [];
  let looked = 0;
  let skipped = 0;
  for (const file of files) {
    const outcome = lintFile(file, flags);
    if (outcome.kind === "unreadable") problems.push(...outcome.problems);
    if (outcome.kind === "skipped") skipped++;
    if (outcome.kind !== "findings") continue;
    looked++;
    findings.push(...outcome.findings);
  }
  if (looked === 0 && problems.length === 0) {
    problems.push(unknownKind(paths.join(" "), `${skipped} files of other kinds`));
  }
  if (flags.json === true) {
    printData({ files: looked, findings, problems }, flags);
  } else {
    for (const finding of findings) console.log(formatFinding(finding));
    for (const problem of problems) console.error(formatDiagnostic(problem));
  }
  if (problems.length > 0) process.exitCode = EXIT.badInput;
  else conclude(findings.some(isCertain) ? "failed" : "passed");
}

/** A guess must not fail a user's pipeline. */
const isCertain = ({ isGuess }: LintFinding): boolean => isGuess !== true;

function lintFile({ path, asked }: LintFile, flags: LintFlags): Outcome {
  // All other kinds are files of other programs.
  const text = (flags.as ?? fileKind(path)) === "scenario" ? readText(path) : readVerbatim(path);
  if (!text.ok) {
    // A folder may contain pictures and archives.
    const binary = text.diagnostics.every(({ code }) => code !== "E_FILE_UNREADABLE");
    if (!asked && binary && flags.as === undefined && kindOf(path, "") === null) {
      return { kind: "skipped" };
    }
    return { kind: "unreadable", problems: text.diagnostics };
  }
  const { osVersion: os } = flags;
  const kind = flags.as ?? kindOf(path, text.value);
  // A file for another tool is named for what it is, but only if it was asked for.
  const foreign = kind === null && asked && foreignFormat(text.value) !== null;
  if (kind !== null || foreign) {
    return {
      kind: "findings",
      findings: lintText(path, text.value, kind ?? "cloud-config", {
        ...flags,
        ...(os !== undefined && { os }),
      }),
    };
  }
  if (!asked) return { kind: "skipped" };
  const found = text.value === "" ? "an empty file" : "a file of an unknown kind";
  return { kind: "unreadable", problems: [unknownKind(path, found)] };
}

function unknownKind(file: string, found: string): Diagnostic {
  return errorIn(
    file,
    found,
    "a cloud-config, a Butane or Ignition config, a unit file or a scenario",
    `Set the kind with --as ${LINT_KINDS.join(" or --as ")}.`,
  );
}
