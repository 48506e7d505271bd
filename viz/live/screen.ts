import { Box, renderToString, Text } from "ink";
import { createElement, type ReactElement } from "react";
import { printable } from "../../core/view/index.js";
import type { Drawing, LiveView, Size } from "./view.js";

const BAR_COLUMNS_MAX = 30;

/** Longer cells are cut, except the last of a row. */
const CELL_COLUMNS_MAX = 32;

const GAP = 2;

/**
 * Ink's `render` would repaint by itself, but it also installs signal handlers for the life of the process. Node runs those only
 * between tasks, so Ctrl-C would no longer end a long computation.
 */
export const draw: Drawing = (view, size) =>
  renderToString(createElement(Screen, { view, size }), { columns: size.columns }).split("\n");

/** A line with the bar and the title, and the rows that fit below it. */
export function Screen({ view, size }: { view: LiveView; size: Size }): ReactElement {
  const { title, done = 0, total = 0, rows = [] } = view;
  const room = size.rows - 1;
  const shown = rows.length <= room ? rows : rows.slice(0, Math.max(room - 1, 0));
  const hidden = room > 0 ? rows.length - shown.length : 0;
  const barColumns = Math.min(BAR_COLUMNS_MAX, Math.floor(size.columns / 4));
  const heading = total > 0 ? [bar(done / total, barColumns), title] : [title];
  const table = shown.map((row) => (typeof row === "string" ? [row] : row));
  const widths = widthsOf(table);
  return createElement(
    Box,
    { flexDirection: "column", width: size.columns, overflowX: "hidden" },
    line(heading, [barColumns], 0),
    ...table.map((cells) => line(cells, widths, GAP)),
    hidden > 0 && line([`and ${hidden} more`], [], GAP),
  );
}

function bar(share: number, columns: number): string {
  const filled = Math.floor(Math.min(Math.max(share, 0), 1) * columns);
  return "█".repeat(filled).padEnd(columns, "░");
}

function widthsOf(table: readonly (readonly string[])[]): number[] {
  const widths: number[] = [];
  for (const cells of table) {
    cells.slice(0, -1).forEach(({ length }, column) => {
      widths[column] = Math.min(Math.max(widths[column] ?? 0, length), CELL_COLUMNS_MAX);
    });
  }
  return widths;
}

/** The last cell takes the room that the others leave. */
function line(cells: readonly string[], widths: readonly number[], indent: number): ReactElement {
  const boxes = cells.flatMap((cell, column) => {
    const width = column < cells.length - 1 ? widths[column] : undefined;
    if (width === 0) return [];
    const text = createElement(Text, { wrap: "truncate-end" }, printable(cell));
    return createElement(Box, width === undefined ? {} : { width, flexShrink: 0 }, text);
  });
  return createElement(Box, { height: 1, paddingLeft: indent, columnGap: GAP }, ...boxes);
}
