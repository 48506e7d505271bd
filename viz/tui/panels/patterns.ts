import { max, range, sum } from "d3";
import { counted, formatCount, printable } from "../../../core/view/index.js";
import { type Line, lineOf, restyle, type Span, span, toWidth, wrapText } from "../cells.js";
import type { PatternRow } from "../ui-state.js";
import type { Scene } from "./scene.js";

const HEADINGS: Readonly<Record<PatternRow["section"], string>> = {
  changes: "what changed",
  rates: "lines of each host and program",
  templates: "all kinds of lines",
};

const BARS = "▁▂▃▄▅▆▇█";

/** Each divides the number of counts. */
const SPARK_WIDTHS = [120, 60, 40, 30, 24, 20];

/** For the whole text of the selected row. */
const DETAIL_ROWS = 3;

/** Whose lines a row has, and for a template one of them. */
export function patternText({ hosts, program, example }: PatternRow): string {
  const where = hosts.size > 2 ? counted(hosts.size, "host") : [...hosts].join(", ");
  return printable(`${where} ${program}`.trim() + (example && `: ${example}`));
}

/** The list of patterns, each with its lines over the whole time of the log. */
export function patternLines(
  { ui, timeline, clock }: Scene,
  width: number,
  height: number,
): Line[] {
  const { rows, row, hidden } = ui.patterns;
  const selected = rows?.[row];
  if (rows === null || selected === undefined)
    return [lineOf([span(rows ? " no line has a time" : " counting all lines…", "title")], width)];
  const cells = SPARK_WIDTHS.find((each) => each <= width / 2.6) ?? 10;
  const digits = Math.max(5, formatCount(max(rows, ({ total }) => total) ?? 0).length);
  const [from, to] = [0, timeline.duration].map((at) => clock.format(at).replace(/\.\d+$/, ""));
  const axis = `${from} ${to?.padStart(cells - (from?.length ?? 0) - 1)}`;
  const head = ` ${"lines".padStart(digits)} ${axis} `;
  const legend = "· none  ! errors or warnings";
  const entries = rows.flatMap((each, i) =>
    each.section === rows[i - 1]?.section ? each : [HEADINGS[each.section], each],
  );
  const room = height - DETAIL_ROWS - 2;
  const centred = entries.indexOf(selected) - Math.floor(room / 2);
  const top = Math.max(0, Math.min(centred, entries.length - room));
  const list = entries.slice(top, top + room).map((entry) => {
    if (typeof entry === "string") return lineOf([span(` ${entry}`, "title")], width);
    const isHidden = hidden.includes(entry.key);
    const mark = isHidden ? "x" : sum(entry.troubles) > 0 ? "!" : " ";
    const total = toWidth(formatCount(entry.total), digits, "right");
    const spans = [
      span(`${mark}${total} `),
      ...sparkline(entry, cells),
      span(` ${patternText(entry)}`),
    ];
    const line = lineOf(spans, width);
    return entry === selected ? restyle(line, "select") : isHidden ? restyle(line, "dim") : line;
  });
  const details = wrapText(patternText(selected), width - 2).slice(0, DETAIL_ROWS);
  return [
    lineOf([span(head, "bold"), span(legend, "dim")], width),
    ...list,
    lineOf([span("─".repeat(width), "dim")], width),
    ...details.map((text) => lineOf([span(` ${text}`)], width)),
  ];
}

/** Its highest bar is full. One line is enough for the lowest, so that only silence is a dot. */
function sparkline({ counts, troubles }: PatternRow, cells: number): Span[] {
  const step = counts.length / cells;
  const inCells = (bins: Uint32Array): number[] =>
    range(0, bins.length, step).map((first) => sum(bins.subarray(first, first + step)));
  const [lines, bad] = [inCells(counts), inCells(troubles)];
  const most = max(lines) ?? 0;
  return lines.map((count, i) => {
    if (count === 0) return span("·", "dim");
    return span(barOf(count, most), bad[i] ? "warn" : "info");
  });
}

/** @param count - from 1 to `most` */
export const barOf = (count: number, most: number): string =>
  BARS.charAt(Math.ceil((count / most) * BARS.length) - 1);
