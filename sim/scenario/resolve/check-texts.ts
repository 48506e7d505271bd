import type { Diagnostic } from "../../../core/kernel/index.js";
import {
  classifyUserData,
  findTraps,
  otherFormat,
  parseCloudConfig,
} from "../../../core/models/cloudconfig/index.js";
import { parseUnit } from "../../../core/models/fleet/index.js";
import { excerpt, type Path, type SourceDocument } from "../yaml/document.js";

/**
 * Checks user data as coreos-cloudinit does. A cloud-config that cannot be applied is an error. Findings
 * of its validator, and a first line of a script that it ignores, are warnings. The validator's notes
 * that etcd2 and fleet are deprecated are omitted, because they apply to every cloud-config of the time.
 *
 * @param included - file that contains the text; null if it is part of the scenario
 */
export function checkCloudConfig(
  source: SourceDocument,
  path: Path,
  text: string,
  included: string | null,
  warnings: Diagnostic[],
): void {
  const file = included ?? "cloud-config";
  const placed = (diagnostic: Diagnostic): Diagnostic => {
    if (included !== null) return diagnostic;
    const { line, column } = diagnostic.position;
    return { ...diagnostic, position: source.positionWithin(path, line, column) };
  };
  if (classifyUserData(text) === "script") {
    for (const { line, severity, found, advice } of findTraps(text)) {
      const position = { file, line, column: 1 };
      const expected = "a script for bash";
      warnings.push(
        placed({ code: "E_CLOUD_CONFIG", severity, position, found, expected, advice }),
      );
    }
    return;
  }
  const other = otherFormat(text);
  if (other !== null) {
    const { found, line, advice } = other;
    const position = { file, line, column: 1 };
    const expected = "a cloud-config or a script";
    const code = "E_CLOUD_CONFIG";
    warnings.push(placed({ code, severity: "warning", position, found, expected, advice }));
    return;
  }
  const parsed = parseCloudConfig(text, file);
  if (!parsed.ok) {
    for (const diagnostic of parsed.diagnostics) source.problems.push(placed(diagnostic));
    return;
  }
  const relevant = parsed.warnings.filter(({ found }) => !found.startsWith("deprecated key"));
  const stops = relevant.length === 0 ? [] : findTraps(text);
  for (const diagnostic of relevant) {
    const value = diagnostic.found.replace(/^invalid value /, "");
    const stop = stops.find(({ trap, found }) => trap === "apply-fails" && found.includes(value));
    const advice = stop?.advice ?? diagnostic.advice;
    warnings.push({ ...placed(diagnostic), advice, severity: "warning" });
  }
}

/** Checks that fleet accepts the text as a unit file. */
export function checkUnitFile(source: SourceDocument, path: Path, text: string): void {
  const parsed = parseUnit(text);
  if (parsed.ok) return;
  const found = excerpt(parsed.error);
  const advice = "Correct the file. fleetctl would refuse it too.";
  source.report(path, "E_UNIT_FILE", found, "a unit file: [Section] and Key=value lines", advice);
}
