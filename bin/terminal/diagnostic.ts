import { type Diagnostic, formatDiagnostic } from "../../core/kernel/index.js";
import { withoutSecrets } from "../../sim/secrets/index.js";

/** Formats a diagnostic for the terminal, without the secrets of the input that it quotes. Options and arguments have no line numbers, so these are left out. */
export function diagnosticText(diagnostic: Diagnostic): string {
  const { file } = diagnostic.position;
  const text = formatDiagnostic({ ...diagnostic, found: withoutSecrets(diagnostic.found) });
  return file.startsWith("--") ? text.replace(`${file}:1:1:`, `${file}:`) : text;
}
