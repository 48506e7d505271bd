import { aligned, columnWidths, printable } from "../../core/view/index.js";

export const WIDTH = 80;

/** A number stays with its unit. */
const WORD = /\S*\d (?:ms|s|min|h)\b\S*|\S+/g;

/** Breaks a text between words. A word that is too long, such as an ID, stays whole. */
export function paragraph(text: string, first = "", rest = " ".repeat(first.length)): string[] {
  const lines: string[] = [];
  let line = first;
  let isEmpty = true;
  for (const word of (text.match(WORD) ?? []).map(printable)) {
    if (!isEmpty && line.length + 1 + word.length > WIDTH) {
      lines.push(line);
      [line, isEmpty] = [rest, true];
    }
    line += isEmpty ? word : ` ${word}`;
    isEmpty = false;
  }
  return [...lines, line];
}

/** Aligns rows. While they are too wide, the widest column is cut in the middle, where names differ least. */
export function table(rows: readonly (readonly string[])[]): string[] {
  const cells = rows.map((row) => row.map(printable));
  const widths = columnWidths(cells);
  const total = () => widths.reduce((sum, width) => sum + width + 2, -2);
  while (total() > WIDTH) {
    const widest = widths.indexOf(Math.max(...widths));
    widths[widest] = (widths[widest] ?? 0) - 1;
  }
  return aligned(cells.map((row) => row.map((cell, i) => cut(cell, widths[i] ?? 0))));
}

function cut(text: string, width: number): string {
  if (text.length <= width) return text;
  const start = Math.ceil((width - 1) / 2);
  return `${text.slice(0, start)}…${text.slice(text.length - (width - 1 - start))}`;
}

/** Blocks of lines, with an empty line between them. */
export const joinBlocks = (blocks: readonly (readonly string[])[]): string =>
  `${blocks.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n")}\n`;

export const sentence = (text: string): string => text.replace(/\.?$/, ".");
