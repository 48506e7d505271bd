import { bisectLeft, max, range as numbers, pairs, scaleLinear } from "d3";
import { widthOf } from "../../../core/text/words/index.js";
import { type Bar, type Lane, type Range, viewOf } from "../../analysis/lanes/index.js";
import { clockOf } from "../../analysis/timeline/index.js";
import { startOf, timeTicks } from "../../report/index.js";
import { type Line, lineOf, type Span, type Style, span, toWidth } from "../cells.js";
import { selectedHost } from "../moves.js";
import { barsIn, cellsOf, troubleOf, write } from "./lane-cells.js";
import { barOf } from "./patterns.js";
import { rule, type Scene } from "./scene.js";

const [NAME_MIN, NAME_MAX] = [9, 20];

/** The axis above the lanes, and the marks below them. */
const OTHER_ROWS = 2;

interface Row {
  readonly lane: Lane;
  readonly bars: readonly Bar[];
}

/** The times of the chosen problem's story, or the whole log if the user asks for it or has moved on. */
function rangeOf({ findings, timeline, ui }: Scene): Range {
  const whole: Range = [0, Math.max(timeline.duration, 1)];
  if (ui.problem === null || ui.showsWhole) return whole;
  const view = viewOf(findings.story(ui.problem), timeline.duration);
  return view[0] <= ui.clock && ui.clock <= view[1] && view[0] < view[1] ? view : whole;
}

/** The lanes that have something in a time, those that matter most first. Null while a large log is being read. */
function rankedRows(scene: Scene, range: Range): Row[] | null {
  const { findings, timeline, ui } = scene;
  const lanes = findings.lanesOf(ui.problem);
  if (lanes === null) return null;
  const named = new Set(ui.problem === null ? [] : findings.namedIn(ui.problem));
  const chosen = ui.panel === "hosts" ? selectedHost(ui, timeline) : null;
  const rank = ({ bars, lane: { group, members, name } }: Row): number => {
    if (name === chosen || name === "requests") return 100;
    const trouble = bars.reduce((most, [, , tone]) => Math.max(most, troubleOf(tone)), 0);
    const changes = bars.some(([from, to]) => from > range[0] || to < range[1]);
    // The lanes of the cluster are few, and hold the causes. That of the members only adds up those of the hosts.
    const isCause = group === "cluster" && members === undefined;
    return 8 * Number(isCause) + 2 * trouble + 3 * Number(named.has(name)) + 2 * Number(changes);
  };
  return lanes
    .map((lane) => ({ lane, bars: barsIn(lane, range) }))
    .filter(({ bars }) => bars.length > 0)
    .map((row) => ({ row, rank: rank(row) }))
    .sort((a, b) => b.rank - a.rank)
    .map(({ row }) => row);
}

/** The rows that the picture needs for all its lanes. */
export const pictureRows = (scene: Scene): number =>
  OTHER_ROWS + Number(hasErrors(scene)) + (rankedRows(scene, rangeOf(scene))?.length ?? 1);

const hasErrors = ({ ui }: Scene): boolean => Boolean(ui.patterns.errors?.length);

/** The lanes of the log over time, below an axis. The last line has the cursor, the moments of the story and the user's marks. */
export function pictureLines(scene: Scene, width: number, height: number): Line[] {
  if (height <= OTHER_ROWS) return [];
  const { findings, timeline, ui } = scene;
  const range = rangeOf(scene);
  const ranked = rankedRows(scene, range);
  const pending = findings.awaitsSearch ? "p draws it" : "reading the log";
  if (ranked === null) return [rule(scene, "hosts", "over time", pending, width)];
  const order = findings.lanesOf(ui.problem) ?? [];
  const showsErrors = hasErrors(scene) && height > OTHER_ROWS + 1;
  const rows = ranked
    .slice(0, height - OTHER_ROWS - Number(showsErrors))
    .sort((a, b) => order.indexOf(a.lane) - order.indexOf(b.lane));
  const longest = Math.max(NAME_MIN, ...rows.map(({ lane }) => widthOf(lane.name)));
  const gutter = Math.min(longest, NAME_MAX, Math.floor(width / 5));
  const columns = width - gutter - 4;
  const x = scaleLinear(range, [0, columns]).clamp(true);
  const cellOf = (at: number): number => Math.min(columns - 1, Math.round(x(at)));
  const host = ui.panel === "hosts" || ui.hasShell ? selectedHost(ui, timeline) : null;
  const named = (name: string, style: Style, cells: readonly Span[], sign = " "): Line =>
    lineOf(
      [span(sign, style), span(`${toWidth(name, gutter, "right")} `, style), span(" "), ...cells],
      width,
    );
  const lanes = rows.map(({ bars, lane: { group, name } }) => {
    const isChosen = group === "host" && name === host;
    // The end of a name differs more often than its beginning.
    const short = name.length > gutter ? `…${name.slice(1 - gutter)}` : name;
    return named(
      short,
      isChosen ? "bold" : "plain",
      cellsOf(bars, x, columns),
      isChosen ? "›" : " ",
    );
  });
  const hidden = ranked.length - rows.length;
  const isFocused = ui.panel === "hosts";
  return [
    named(
      "over time",
      isFocused ? "title" : "dim",
      axisCells(scene, range, cellOf, columns),
      isFocused ? "▸" : "─",
    ),
    ...(showsErrors ? [named("errors", "plain", errorCells(scene, x.invert, columns))] : []),
    ...lanes,
    named(hidden > 0 ? `${hidden} more` : "", "dim", markCells(scene, range, cellOf, columns)),
  ];
}

/** How many lines of all files report an error or a warning. The cells are centred on their times, as those of the lanes. */
function errorCells({ ui }: Scene, timeOf: (column: number) => number, columns: number): Span[] {
  const errors = ui.patterns.errors ?? [];
  const edges = numbers(columns + 1).map((cell) =>
    bisectLeft(errors, cell < columns ? timeOf(cell - 0.5) : timeOf(cell) + 1),
  );
  const counts = pairs(edges, (before, after) => after - before);
  const most = max(counts) ?? 0;
  return counts.map((count) => (count === 0 ? span(" ") : span(barOf(count, most), "warn")));
}

function axisCells(
  { timeline }: Scene,
  range: Range,
  cellOf: (at: number) => number,
  columns: number,
): Span[] {
  const cells = Array.from({ length: columns }, () => span("─", "dim"));
  let free = 0;
  // The rest of the screen is in the zone of the log.
  const utc = startOf(timeline.header);
  const start = utc === null ? null : utc + clockOf(timeline.header).offsetAt(range[0]);
  for (const { at, text } of timeTicks(range, start, columns / 12)) {
    const cell = cellOf(at);
    if (cell < free || cell + text.length + 1 > columns) continue;
    write(cells, cell, `┬${text}`, "dim");
    free = cell + text.length + 2;
  }
  return cells;
}

const STEP_SIGNS = { step: ["╵", "dim"], origin: ["►", "warn"], loss: ["✗", "bad"] } as const;

/** If marks share a cell, the later one in this list shows. */
function markCells(
  { findings, timeline, ui }: Scene,
  [from, to]: Range,
  cellOf: (at: number) => number,
  columns: number,
): Span[] {
  const { store } = timeline;
  const steps = ui.problem === null ? [] : findings.story(ui.problem).steps;
  const own = [...ui.bookmarks, ...ui.notes.map(({ seq }) => store.indexUpToSeq(seq))];
  const marks: readonly (readonly [at: number, sign: string, style: Style])[] = [
    ...Object.entries(STEP_SIGNS).flatMap(([of, look]) =>
      steps.filter(({ role }) => role === of).map(({ at }) => [at, ...look] as const),
    ),
    ...timeline.chronicle.violations.map(({ at }) => [at, ...STEP_SIGNS.loss] as const),
    ...own.map((index) => [store.at(index), "◆", "accent"] as const),
    [ui.clock, "▲", "bold"],
  ];
  const cells = Array.from({ length: columns }, () => span(" "));
  for (const [at, sign, style] of marks)
    if (at >= from && at <= to) cells[cellOf(at)] = span(sign, style);
  return cells;
}
