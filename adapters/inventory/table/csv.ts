import { type Problems, placeOf } from "../problems.js";

/** A row of a table, with the number of its line. */
export interface CsvRow {
  readonly line: number;
  readonly cells: readonly string[];
}

export const SEPARATORS = [",", ";", "\t", "|"] as const;

export type Separator = (typeof SEPARATORS)[number];

/**
 * Splits a text into rows and cells as RFC 4180 describes, without those that are empty. Spaces around cells don't count. A cell
 * in quotes may contain separators, line ends, and quotes that are written twice.
 *
 * @param rowsMax - stops after this many rows
 */
export function readCsv(
  text: string,
  separator: Separator,
  problems: Problems | null,
  rowsMax = Number.POSITIVE_INFINITY,
): CsvRow[] {
  const plain = new RegExp(`[^${separator === "|" ? "\\|" : separator}\\r\\n]*`, "y");
  const rows: CsvRow[] = [];
  let line = 1;
  for (let at = 0; at < text.length && rows.length < rowsMax;) {
    const start = line;
    const cells: string[] = [];
    for (;;) {
      at = skipSpaces(text, at, separator);
      let cell = "";
      if (text[at] === '"') {
        const end = endOfQuotes(text, at);
        if (end === null) {
          const advice = "Close the quotes, or remove them.";
          const expected = "a quote at the end of the cell";
          problems?.refuse(placeOf(text, at), "E_INVENTORY_VALUE", "open quotes", expected, advice);
          return rows;
        }
        const quoted = text.slice(at + 1, end);
        cell = quoted.replaceAll('""', '"');
        line += newlines(quoted);
        at = end + 1;
      }
      plain.lastIndex = at;
      cell += plain.exec(text)?.[0] ?? "";
      at = plain.lastIndex;
      cells.push(cell.trim());
      if (text[at] !== separator) break;
      at++;
    }
    if (cells.some((cell) => cell !== "")) rows.push({ line: start, cells });
    at += text.startsWith("\r\n", at) ? 2 : 1;
    line++;
  }
  return rows;
}

function skipSpaces(text: string, from: number, separator: Separator): number {
  let at = from;
  while (text[at] === " " || (text[at] === "\t" && separator !== "\t")) at++;
  return at;
}

/** The offset of the quote that closes a cell; null if there is none. */
function endOfQuotes(text: string, start: number): number | null {
  let end = text.indexOf('"', start + 1);
  while (end >= 0 && text[end + 1] === '"') end = text.indexOf('"', end + 2);
  return end < 0 ? null : end;
}

const newlines = (text: string): number => text.match(/\r\n|\r|\n/g)?.length ?? 0;
