import { type Diagnostic, formatDiagnostic } from "../../core/kernel/index.js";

/** Formats a diagnostic for the terminal. Options and arguments have no line numbers, so these are left out. */
export function diagnosticText(diagnostic: Diagnostic): string {
  const { file } = diagnostic.position;
  const text = formatDiagnostic(diagnostic);
  return file.startsWith("--") ? text.replace(`${file}:1:1:`, `${file}:`) : text;
}
