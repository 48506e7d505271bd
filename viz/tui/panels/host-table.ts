import type { HostView } from "../../../core/view/index.js";
import { type Line, lineOf, restyle, type Span, type Style, span, toWidth } from "../cells.js";
import type { Scene } from "./scene.js";

/** A column of a table with a row for each host. Columns are separated by one space. */
export interface HostColumn {
  readonly title: string;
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

/** A heading, then as many hosts as fit, with the selected one among them. */
export function hostTableLines(
  table: HostTable,
  scene: Scene,
  width: number,
  height: number,
): Line[] {
  if (height <= 0) return [];
  const columns = fitting(table.columns(scene, width), table.leastImportant, width);
  const all = table.rows(scene);
  const selected = all.findIndex(({ name }) => name === scene.view.hosts[scene.ui.host]?.name);
  const note = all.length > height - 1 ? ` ${selected + 1} of ${all.length} ` : "";
  const focused = scene.ui.panel === "hosts";
  const title = headings(columns, width, focused, note);
  const first = scrollTo(selected, all.length, height - 1);
  const rows = all.slice(first, first + height - 1).map((host, i) => {
    const line = hostLine(host, columns, scene, width);
    if (first + i !== selected) return line;
    return restyle(line, focused ? "select" : "selectDim");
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
  const titles = toWidth(`${focused ? "▸" : " "}${text}`, width - note.length);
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
