import type { Entry } from "../validate.js";

/** Formats an entry as it is printed: `line N: <severity>: <message>`. */
export function formatEntry(entry: Entry): string {
  return `line ${entry.line}: ${entry.severity}: ${entry.message}`;
}
