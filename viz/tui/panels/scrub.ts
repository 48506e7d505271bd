import type { Indexes } from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Span, type Style, span } from "../cells.js";
import type { Scene } from "./scene.js";

/**
 * The scrub bar: a line of marks above a line of time. If several marks share a cell, the most important
 * one is shown: `✗` violation, `▼` beginning of a problem, `◆` bookmark or note, `!` fault, `^` change of leader.
 * The line of time is red where the chosen problem lasts.
 */
export function scrubLines(scene: Scene, width: number): Line[] {
  const bar = width - 2;
  const ticks = tickCells(scene, bar);
  const position = cellOf(scene.ui.clock, scene.timeline.duration, bar);
  const spans: Span[] = [span(" ")];
  for (const tick of ticks) spans.push(tick ?? span(" "));
  const lost = lostCells(scene, bar);
  const time = Array.from({ length: bar }, (_, cell): Span => {
    const isLost = lost[cell] === true;
    if (cell === position) return span("●", isLost ? "bad" : "bold");
    return cell < position ? span("━", isLost ? "bad" : "info") : span("─", isLost ? "bad" : "dim");
  });
  return [lineOf(spans, width), lineOf([span(" "), ...time], width)];
}

/** The cells in which the chosen problem lasts. */
function lostCells({ ui, timeline }: Scene, cells: number): readonly boolean[] {
  const lost = new Array<boolean>(cells).fill(false);
  for (const { from, to } of ui.problem?.spans ?? []) {
    const last = cellOf(to ?? timeline.duration, timeline.duration, cells);
    lost.fill(true, cellOf(from, timeline.duration, cells), last + 1);
  }
  return lost;
}

function cellOf(at: number, duration: number, cells: number): number {
  if (duration <= 0) return 0;
  return Math.max(0, Math.min(cells - 1, Math.floor((at / duration) * cells)));
}

function tickCells(scene: Scene, cells: number): (Span | undefined)[] {
  const { timeline, ui } = scene;
  const ticks = new Array<Span | undefined>(cells).fill(undefined);
  const put = (index: number, sign: string, style: Style): void => {
    ticks[cellOf(timeline.store.at(index), timeline.duration, cells)] = span(sign, style);
  };
  putEach(timeline.marks.leaders, timeline, cells, (index) => put(index, "^", "good"));
  putEach(timeline.marks.faults, timeline, cells, (index) => put(index, "!", "warn"));
  for (const index of ui.bookmarks) put(index, "◆", "accent");
  for (const { seq } of ui.notes) put(timeline.store.indexUpToSeq(seq), "◆", "accent");
  for (const { index } of scene.findings.problems) put(index, "▼", "bad");
  putEach(timeline.marks.violations, timeline, cells, (index) => put(index, "✗", "bad"));
  return ticks;
}

/** Calls back once per cell that has marks, so that a frame takes no longer for a million marks. */
function putEach(
  marks: Indexes,
  timeline: Scene["timeline"],
  cells: number,
  put: (index: number) => void,
): void {
  if (marks.length <= cells) {
    for (let place = 0; place < marks.length; place++) put(marks.at(place));
    return;
  }
  for (let cell = 0; cell < cells; cell++) {
    const from = Math.floor((timeline.duration * cell) / cells) - 1;
    const to = Math.floor((timeline.duration * (cell + 1)) / cells) - 1;
    const index = marks.after(timeline.seekTime(from));
    if (index >= 0 && timeline.store.at(index) <= to) put(index);
  }
}
