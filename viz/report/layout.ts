import { aligned, columnWidths, formatCount } from "../../core/view/index.js";

export const WIDTH = 100;
/** Most rows of a table. The others are only counted; `--json` has them all. */
export const ROWS_MAX = 24;

/** Options of `formatReport`. */
export interface TextOptions {
  /** Leaves the OS and the slot out of the table of hosts. */
  readonly hidesOs?: boolean;
  /** Whether to use the colours of a terminal. */
  readonly colour: boolean;
  /** Formats a time of the log, given in µs. Default: as the time since it began. */
  readonly time?: (at: number) => string;
}

export type Tone = "good" | "bad" | "warn" | "dim" | "bold";
const CODES: Readonly<Record<Tone, string>> = {
  good: "32",
  bad: "1;31",
  warn: "33",
  dim: "2",
  bold: "1",
};

export type Toner = (text: string, as: Tone) => string;

export function tonerOf({ colour }: TextOptions): Toner {
  return (text, as) => (colour && text !== "" ? `\u001b[${CODES[as]}m${text}\u001b[0m` : text);
}

export interface Column {
  readonly title: string;
  readonly align: "left" | "right";
}

export function left(title: string): Column {
  return { title, align: "left" };
}

export function right(title: string): Column {
  return { title, align: "right" };
}

/** Formats a table. The widest columns are shortened until a line fits. */
export function table(columns: readonly Column[], all: readonly string[][], tone: Toner): string[] {
  const rows = all.slice(0, ROWS_MAX);
  const cells = [columns.map(({ title }) => title), ...rows];
  const widths = columnWidths(cells);
  narrow(widths, columns);
  const [titles = "", ...lines] = aligned(
    cells.map((row) => columns.map((_, i) => clip(row[i] ?? "", widths[i] ?? 0))),
    { widths, right: columns.flatMap(({ align }, i) => (align === "right" ? i : [])) },
  ).map((line) => `  ${line}`);
  return [tone(titles, "dim"), ...lines, ...rest(all.length)];
}

function narrow(widths: number[], columns: readonly Column[]): void {
  const room = WIDTH - 2 * columns.length;
  for (;;) {
    const excess = widths.reduce((sum, width) => sum + width, 0) - room;
    if (excess <= 0) return;
    const widest = widths.indexOf(Math.max(...widths));
    const next = Math.max(4, (widths[widest] ?? 0) - excess);
    if (next === widths[widest]) return;
    widths[widest] = next;
  }
}

export function rest(total: number): string[] {
  return total > ROWS_MAX ? [`  and ${formatCount(total - ROWS_MAX)} more (--json lists all)`] : [];
}

export function clip(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, Math.max(0, width - 1))}…`;
}

/** Breaks a text at spaces into lines of at most `width` columns, and indents those after the first. */
export function paragraph(text: string, indent: number, width = WIDTH): string[] {
  const lines: string[] = [];
  let restText = text;
  while (restText.length > width) {
    const space = restText.lastIndexOf(" ", width);
    const cut = space > indent + 20 ? space : width;
    lines.push(restText.slice(0, cut));
    restText = " ".repeat(indent) + restText.slice(cut).trimStart();
  }
  return [...lines, restText];
}
