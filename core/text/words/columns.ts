type Rows = readonly (readonly string[])[];

interface Alignment {
  /** The columns that are aligned to the right, counted from 0. */
  readonly right?: readonly number[];
  /** Default: `columnWidths`. A longer cell is not cut. */
  readonly widths?: readonly number[];
}

/** The length of the longest cell in each column. */
export function columnWidths(rows: Rows): number[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, cell.length);
  return widths;
}

/** A line for each row, with two spaces between columns and none at the end. */
export function aligned(
  rows: Rows,
  { right = [], widths = columnWidths(rows) }: Alignment = {},
): string[] {
  const pad = (cell: string, i: number): string =>
    right.includes(i) ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0);
  return rows.map((row) => row.map(pad).join("  ").trimEnd());
}

const LABEL_WIDTH = 12;

/** Indented lines of a label and a text. A label that repeats the one above it is left out. */
export function labelled(rows: readonly (readonly [label: string, text: string])[]): string[] {
  return rows.map(
    ([label, text], i) =>
      `  ${(rows[i - 1]?.[0] === label ? "" : label).padEnd(LABEL_WIDTH)}${text}`,
  );
}
