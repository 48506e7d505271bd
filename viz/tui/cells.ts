import { printable, take, widthOf } from "../../core/text/words/index.js";

/** The meaning of a part of a line. A palette determines how it looks. */
export type Style =
  | "plain"
  | "dim"
  | "bold"
  | "title"
  | "good"
  | "warn"
  | "bad"
  | "info"
  | "accent"
  | "select"
  | "selectDim";

export interface Span {
  readonly text: string;
  readonly style: Style;
}

/** A line of the screen. */
export type Line = readonly Span[];

export function span(text: string, style: Style = "plain"): Span {
  return { text, style };
}

/** Fits a text into `width` cells: cuts it and ends it with `…`, or pads it with spaces. */
export function toWidth(text: string, width: number, align: "left" | "right" = "left"): string {
  if (width <= 0) return "";
  const have = widthOf(text);
  if (have <= width) {
    const pad = " ".repeat(width - have);
    return align === "left" ? text + pad : pad + text;
  }
  const kept = take(text, width - 1);
  return `${kept}…${" ".repeat(width - 1 - widthOf(kept))}`;
}

/** A line of exactly `width` cells. Longer content is cut, shorter content is padded. */
export function lineOf(spans: readonly Span[], width: number): Line {
  const line: Span[] = [];
  let left = width;
  for (const { text, style } of spans) {
    if (left <= 0) break;
    const cells = widthOf(text);
    if (cells <= left) {
      if (cells > 0) line.push({ text, style });
      left -= cells;
    } else {
      line.push({ text: toWidth(text, left), style });
      left = 0;
    }
  }
  if (left > 0) line.push({ text: " ".repeat(left), style: "plain" });
  return line;
}

/** Breaks a text into lines of at most `width` cells, between words if possible. A text without words is one empty line. */
export function wrapText(text: string, width: number): string[] {
  const room = Math.max(4, width);
  const lines: string[] = [];
  let line = "";
  for (let word of text.split(/\s+/)) {
    if (line !== "" && widthOf(line) + 1 + widthOf(word) <= room) {
      line += ` ${word}`;
      continue;
    }
    if (line !== "") lines.push(line);
    for (; widthOf(word) > room; word = word.slice(line.length)) {
      line = take(word, room);
      lines.push(line);
    }
    line = word;
  }
  return [...lines, line];
}

/** Places two columns next to each other, with a gap. */
export function beside(
  left: readonly Line[],
  leftWidth: number,
  right: readonly Line[],
  gap: number,
  rightWidth: number,
): Line[] {
  const rows = Math.max(left.length, right.length);
  return Array.from({ length: rows }, (_, i) => [
    ...(left[i] ?? lineOf([], leftWidth)),
    span(" ".repeat(gap)),
    ...(right[i] ?? lineOf([], rightWidth)),
  ]);
}

/** The line in a single style, as for a selected row. */
export function restyle(line: Line, style: Style): Line {
  return [span(line.map((part) => part.text).join(""), style)];
}

/** The text of a line, without styles. */
export function textOfLine(line: Line): string {
  return line.map((part) => part.text).join("");
}

const COLOUR: Readonly<Record<Style, string>> = {
  plain: "",
  dim: "2",
  bold: "1",
  title: "1;36",
  good: "32",
  warn: "33",
  bad: "1;31",
  info: "36",
  accent: "35",
  select: "7",
  selectDim: "1",
};

const NO_COLOUR: Readonly<Record<Style, string>> = {
  plain: "",
  dim: "",
  bold: "1",
  title: "1",
  good: "",
  warn: "",
  bad: "1",
  info: "",
  accent: "",
  select: "7",
  selectDim: "1",
};

/**
 * The line with escape sequences for its styles. Without colour, only bold and inverse are used. Control
 * characters in the text are replaced.
 */
export function paint(line: Line, colour: boolean): string {
  const palette = colour ? COLOUR : NO_COLOUR;
  let painted = "";
  let run = "";
  let runCode = "";
  const flush = (): void => {
    painted += runCode === "" ? run : `\u001b[${runCode}m${run}\u001b[0m`;
    run = "";
  };
  for (const { text, style } of line) {
    const code = palette[style];
    if (code !== runCode) {
      flush();
      runCode = code;
    }
    run += printable(text);
  }
  flush();
  return painted;
}
