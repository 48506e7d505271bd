import { widthOf } from "../../../core/text/words/index.js";
import type { HostView } from "../../../core/view/index.js";
import { type Line, lineOf, restyle, type Span, type Style, span, toWidth } from "../cells.js";
import type { Scene } from "./scene.js";

/** A column of a table with a row for each host. Columns are separated by one space. */
export interface HostColumn {
  readonly title: string;
  /** At the least. It gets what is free if its cells need more. */
  readonly width: number;
  readonly align?: "left" | "right";
  readonly cell: (host: HostView, scene: Scene) => readonly [text: string, style: Style];
}

/** The hosts of a view, as a table. */
export interface HostTable {
  readonly columns: (scene: Scene, width: number) => readonly HostColumn[];
  /** Titles of columns that a narrow screen leaves out, in this order. */
  readonly leastImportant: readonly string[];
  readonly rows: (scene: Scene) => readonly HostView[];
}

/** Leaves out columns until the others fit. */
function fitting(
  columns: readonly HostColumn[],
  leastImportant: readonly string[],
  width: number,
): readonly HostColumn[] {
  const total = columns.reduce((sum, column) => sum + column.width + 1, 0);
  const [title, ...rest] = leastImportant;
  if (total <= width || title === undefined) return columns;
  const others = columns.filter((column) => column.title !== title);
  return fitting(others, rest, width);
}

/** Gives the free cells of a row to the columns whose texts would be cut, from the left. */
function widened(
  columns: readonly HostColumn[],
  hosts: readonly HostView[],
  scene: Scene,
  width: number,
): HostColumn[] {
  let free = columns.reduce((left, column) => left - column.width - 1, width);
  return columns.map((column) => {
    const longest = Math.max(...hosts.map((host) => widthOf(column.cell(host, scene)[0])));
    const more = Math.max(0, Math.min(free, longest - column.width));
    free -= more;
    return { ...column, width: column.width + more };
  });
}

/** The hosts that fit: those around the selected one while the table has the focus, and else first those of the problem. */
function shownOf(
  all: readonly HostView[],
  selected: number,
  { ui, findings }: Scene,
  rows: number,
): readonly HostView[] {
  const first = scrollTo(selected, all.length, rows);
  const around = all.slice(first, first + rows);
  if (all.length <= rows || ui.panel === "hosts" || ui.problem === null) return around;
  const byName = new Map(all.map((host) => [host.name, host]));
  const named = findings.namedIn(ui.problem).flatMap((name) => byName.get(name) ?? []);
  const shown = new Set([...new Set([...named, ...around])].slice(0, rows));
  return all.filter((host) => shown.has(host));
}

/** A heading, then as many hosts as fit. */
export function hostTableLines(
  table: HostTable,
  scene: Scene,
  width: number,
  height: number,
): Line[] {
  if (height <= 0) return [];
  const all = table.rows(scene);
  const selected = all.findIndex(({ name }) => name === scene.view.hosts[scene.ui.host]?.name);
  const shown = shownOf(all, selected, scene, height - 1);
  const focused = scene.ui.panel === "hosts";
  const place = focused
    ? ` ${selected + 1} of ${all.length} `
    : ` ${all.length - shown.length} more `;
  const note = shown.length < all.length ? place : "";
  // The note must not cut a heading.
  const room = width - note.length;
  const fitted = fitting(table.columns(scene, width), table.leastImportant, room);
  const columns = widened(fitted, shown, scene, room);
  const title = headings(columns, width, focused, note);
  const rows = shown.map((host) => {
    const line = hostLine(host, columns, scene, width);
    // Without the focus it keeps its colours, which may show what is wrong.
    if (host !== all[selected]) return line;
    return focused ? restyle(line, "select") : [span("›", "dim"), ...line.slice(1)];
  });
  return [title, ...rows];
}

/** The titles of the columns, with the focus and a note at the end, if there is one. */
function headings(
  columns: readonly HostColumn[],
  width: number,
  focused: boolean,
  note: string,
): Line {
  const text = columns.map((c) => toWidth(c.title, c.width, c.align)).join(" ");
  const style = focused ? "title" : "dim";
  const titles = toWidth(`${focused ? "▸" : " "}${text.trimEnd()}`, width - note.length);
  return lineOf([span(titles, style), span(note, style)], width);
}

function hostLine(
  host: HostView,
  columns: readonly HostColumn[],
  scene: Scene,
  width: number,
): Line {
  const spans: Span[] = [];
  for (const column of columns) {
    const [text, style] = column.cell(host, scene);
    spans.push(span(" "), span(toWidth(text, column.width, column.align), style));
  }
  return lineOf(spans, width);
}

/** The first row to show, so that the selected one is visible in a list of `count` rows. */
export function scrollTo(selected: number, count: number, height: number): number {
  if (count <= height) return 0;
  const centred = selected - Math.floor(height / 2);
  return Math.max(0, Math.min(count - height, centred));
}
