/**
 * Markdown, YAML and Ansible indent the logs that they quote. An indented line usually continues the message before it, so that
 * margin must go first.
 */
import type { Collected } from "./collected.js";
import { readLogger } from "./logger.js";
import { readPrefix } from "./prefix.js";

/** journalctl indents the further lines of a message by its whole prefix, which is wider. */
const LOST_MARGIN_MAX = 12;

const indentOf = (line: string): string => /^[ \t]*/.exec(line)?.[0] ?? "";

export const withoutMargin = (line: string, margin: string): string =>
  margin !== "" && line.startsWith(margin) ? line.slice(margin.length) : line;

/** The indentation that all of these lines share. */
export function marginOf(lines: readonly string[]): string {
  const indents = lines.filter((line) => line.trim() !== "").map(indentOf);
  const [least = ""] = indents.sort((a, b) => a.length - b.length);
  return indents.every((indent) => indent.startsWith(least)) ? least : "";
}

/** Finds the margin of each log that is quoted within other text. */
export class Quotation {
  #margin = "";

  /** Returns the next line without its margin. @param before - the message that an indented line would continue */
  unindent(line: string, before: Collected | null): string {
    if (line.startsWith(" ") || line.startsWith("\t")) {
      if (!line.startsWith(this.#margin) && line.trim() !== "") this.#margin = "";
      if (beginsQuotation(line, before)) this.#margin = indentOf(line);
    } else if (line !== "") this.#margin = "";
    return withoutMargin(line, this.#margin);
  }
}

function beginsQuotation(line: string, before: Collected | null): boolean {
  const text = line.trimStart();
  if (before?.stamp) {
    // A selection with the mouse often misses the margin of its first line.
    const isSecond = before.line === 1 && before.lines === 1 && before.host !== "";
    return (
      isSecond && indentOf(line).length <= LOST_MARGIN_MAX && readPrefix(text)?.host === before.host
    );
  }
  const isOfLog =
    /^-- (?:Logs|Journal|Boot) /.test(text) ||
    Boolean((readPrefix(text) ?? readLogger(text))?.stamp);
  return isOfLog && (before === null || !readLogger(before.text)?.stamp);
}
