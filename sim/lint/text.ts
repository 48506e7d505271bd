import { basename } from "node:path";
import { INVARIANTS } from "../../core/checks/cluster/index.js";
import {
  CLOUD_CONFIG_MAX_CHARS,
  embeddedUnits,
  findTraps,
  otherFormat,
  validateCloudConfig,
} from "../../core/models/cloudconfig/index.js";
import { parseScenario, readBeside } from "../scenario/index.js";
import { isOutdated, type LintOptions, lintComments } from "./comments.js";
import { GUESS, GUESSED_CODES, type LintCode, type LintFinding, Places } from "./finding.js";
import { lintIgnition } from "./ignition.js";
import { type LintKind, unitOfDropIn } from "./kind.js";
import { placeholdersIn, placeholdersInConfig } from "./placeholders.js";
import { lintQuadlet } from "./quadlet.js";
import { lintUnit } from "./unit.js";

/**
 * Checks the text of a file.
 *
 * @param options - added to the `orrery-lint` comments of the file
 */
export function lintText(
  path: string,
  text: string,
  kind: LintKind,
  options: LintOptions = {},
): readonly LintFinding[] {
  const places = new Places(path, text);
  const comments = lintComments(text, places);
  const os = options.os ?? comments.os;
  const findings = [
    ...comments.findings,
    ...findingsOf(path, text, kind, places, { ...options, ...(os === null ? {} : { os }) }),
  ];
  return findings
    .filter((finding) => {
      const { code, position } = finding;
      if (options.ignore?.includes(code) === true) return false;
      return !comments.ignores(code, position.line) && !isOutdated(finding, os);
    })
    .map((finding) =>
      finding.severity === "warning" && GUESSED_CODES.includes(finding.code)
        ? { ...finding, ...GUESS }
        : finding,
    )
    .sort((left, right) => left.position.line - right.position.line);
}

function findingsOf(
  path: string,
  text: string,
  kind: LintKind,
  places: Places,
  options: LintOptions,
): readonly LintFinding[] {
  switch (kind) {
    case "butane":
    case "ignition":
      return lintIgnition(path, text, kind, places, options);
    case "cloud-config":
      return lintCloudConfig(path, text, places);
    case "unit":
    case "fleet-unit": {
      const dropInOf = unitOfDropIn(path);
      const unit = dropInOf ?? basename(path);
      const forFleet = kind === "fleet-unit";
      const found = path.endsWith(".container")
        ? lintQuadlet(path, text)
        : lintUnit(path, { unit, text, isDropIn: dropInOf !== null, forFleet });
      return [...found, ...placeholderFindings(places, placeholdersIn(text))];
    }
    case "scenario":
      return lintScenario(path, text);
  }
}

function placeholderFindings(
  places: Places,
  placeholders: ReturnType<typeof placeholdersInConfig>,
): LintFinding[] {
  return placeholders.map(({ line, found, isSure }) => ({
    position: places.at(line),
    severity: isSure ? "error" : "warning",
    code: "ORRERY_PLACEHOLDER" satisfies LintCode,
    message: `found the placeholder ${found}. Replace it with its value${isSure ? "" : ", unless a program on the host does"}.`,
  }));
}

/** A socket or another unit may start a service, and a script may have variables of its own with these names. */
const GUESSED_TRAPS = ["configured-not-started", "variable-braced", "variable-prefix"];

function lintCloudConfig(path: string, text: string, places: Places): LintFinding[] {
  if (text.length > CLOUD_CONFIG_MAX_CHARS) {
    const message = `more than ${CLOUD_CONFIG_MAX_CHARS} characters`;
    return [{ position: places.at(1), severity: "error", code: "E_FILE_TOO_LARGE", message }];
  }
  const format = otherFormat(text);
  if (format !== null) {
    const { found, line, advice } = format;
    const code: LintCode = "ORRERY_FORMAT";
    const message = `found ${found}. ${advice}`;
    return [{ position: places.at(line), severity: "error", code, message }];
  }
  const { entries, failed } = validateCloudConfig(text);
  const findings: LintFinding[] = entries.map(({ line, severity, message }) => ({
    position: places.at(line),
    severity,
    code: "CLOUDINIT_VALIDATE" satisfies LintCode,
    message,
  }));
  if (failed !== null) {
    const code: LintCode = "CLOUDINIT_PANIC";
    findings.push({ position: places.at(1), severity: "error", code, message: failed });
  }
  const told = new Set<number>();
  for (const { trap, line, severity, found, advice } of findTraps(text)) {
    const code: LintCode = "ORRERY_TRAP";
    const message = `${trap}: found ${found}. ${advice}`;
    const guess = GUESSED_TRAPS.includes(trap) ? GUESS : {};
    findings.push({ position: places.at(line), severity, code, message, ...guess });
    if (trap === "discovery-url") told.add(line);
  }
  // A discovery URL with a placeholder already has a message.
  const placeholders = placeholdersInConfig(text).filter(({ line }) => !told.has(line));
  findings.push(...placeholderFindings(places, placeholders), ...unitFindings(path, text, places));
  return findings;
}

/** Checks the unit files inside a cloud-config. */
function unitFindings(path: string, text: string, places: Places): LintFinding[] {
  return embeddedUnits(text).flatMap(({ unit, dropIn, text: content, line, inline }) => {
    const item = { unit, text: content, isDropIn: dropIn !== null, forFleet: false };
    const name = dropIn === null ? unit : `${unit}.d/${dropIn}`;
    return lintUnit(path, item).map((finding) => {
      const own = finding.position.line;
      const position = places.at(inline ? line : line + own - 1);
      const where = inline && own > 1 ? `${name}, line ${own}` : name;
      return { ...finding, position, message: `${where}: ${finding.message}` };
    });
  });
}

function lintScenario(path: string, text: string): LintFinding[] {
  const invariants = Object.keys(INVARIANTS);
  const parsed = parseScenario(text, { invariants, file: path, readFile: readBeside(path) });
  const diagnostics = parsed.ok ? parsed.warnings : parsed.diagnostics;
  return diagnostics.map(({ position, severity, code, found, expected, advice }) => ({
    position,
    severity,
    code,
    message: `found ${found}; expected ${expected}. ${advice}`,
    // These say what a run assumes about a host, unless they pass on what Butane, Ignition or podman accepts.
    ...(code === "E_IGNITION" && severity === "warning" && !expected.includes(" accepts")
      ? GUESS
      : {}),
  }));
}
