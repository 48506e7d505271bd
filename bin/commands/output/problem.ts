import type { Diagnostic } from "../../../core/kernel/index.js";

/** The diagnostic for an output that is not written. */
export function outputProblem(
  file: string,
  found: string,
  advice: string,
  expected = "a file that can be written",
): Diagnostic {
  const position = { file, line: 1, column: 1 };
  return { code: "E_LOG_WRITE", severity: "error", position, found, expected, advice };
}
