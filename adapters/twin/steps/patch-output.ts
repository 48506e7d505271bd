/** The output of a patch: while it runs, and after it has failed. */
import { quotableMessage } from "../status/index.js";

/** The script of a change must not write to its connection, because it would hang with it, in the middle of dpkg. */
export const PATCH_LOG = "/run/orrery/patch.log";

export const PATCH_LOG_WORD = `"$R${PATCH_LOG}"`;

/** Prints the lines after the first `shown` ones. */
export const patchLinesScript = (shown: number): string =>
  `tail -n +${shown + 1} ${PATCH_LOG_WORD} 2>/dev/null`;

/** The first line of an error of dpkg, apt, dnf or rpm. Those of dpkg come first, because apt only says that dpkg has failed. */
const ERRORS = [/^dpkg(?:-\w+)?: (?:error|dependency|unrecoverable)/, /^(?:E: |errors?\b)/i];

/** The first error with its indented lines, and the last line, which is often the same for all errors. */
export function patchErrorIn(output: string): string {
  const lines = output.trim().split(/\r*\n/);
  const last = lines.at(-1) ?? "";
  const first = ERRORS.map((error) => lines.findIndex((line) => error.test(line))).find(
    (i) => i >= 0,
  );
  if (first === undefined) return quotableMessage(last);
  const end = lines.findIndex((line, i) => i > first && !/^\s/.test(line));
  const error = lines.slice(first, end < 0 ? undefined : end).map((line) => line.trim());
  return [error.join(" "), ...(end < 0 ? [] : [last])].map(quotableMessage).join("; ");
}
