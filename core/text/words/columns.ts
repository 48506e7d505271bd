import { widthOf } from "./width.js";

type Rows = readonly (readonly string[])[];

interface Alignment {
  /** The columns that are aligned to the right, counted from 0. */
  readonly right?: readonly number[];
  /** Default: `columnWidths`. A longer cell is not cut. */
  readonly widths?: readonly number[];
}

/** The width of the widest cell in each column. */
export function columnWidths(rows: Rows): number[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell));
  return widths;
}

/** A line for each row, with two spaces between columns and none at the end. */
export function aligned(
  rows: Rows,
  { right = [], widths = columnWidths(rows) }: Alignment = {},
): string[] {
  const pad = (cell: string, i: number): string => {
    const spaces = " ".repeat(Math.max(0, (widths[i] ?? 0) - widthOf(cell)));
    return right.includes(i) ? spaces + cell : cell + spaces;
  };
  return rows.map((row) => row.map(pad).join("  ").trimEnd());
}

/** A table whose cells are Markdown. */
export function markdownTable(head: readonly string[], rows: Rows): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replace(/(?<!\\)\|/g, "\\|")).join(" | ")} |`;
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n");
}

const LABEL_WIDTH = 12;

/** Indented lines of a label and a text. A label that repeats the one above it is left out. */
export function labelled(rows: readonly (readonly [label: string, text: string])[]): string[] {
  return rows.map(
    ([label, text], i) =>
      `  ${(rows[i - 1]?.[0] === label ? "" : label).padEnd(LABEL_WIDTH)}${text}`,
  );
}
