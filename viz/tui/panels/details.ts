import { widthOf } from "../../../core/text/words/index.js";
import { fieldsOf, formatDuration, isServiceLog, printable } from "../../../core/view/index.js";
import { lastLinesOf, sourceOf } from "../../analysis/incident/index.js";
import {
  type Cause,
  type Change,
  diffViews,
  eventSentence,
  factAt,
} from "../../analysis/timeline/index.js";
import { type Line, lineOf, type Span, span, wrapText } from "../cells.js";
import { EFFECTS_AHEAD_MAX } from "../moves.js";
import { stateDetails, stepDetails } from "./daemon-details.js";
import { hostDetails } from "./host-details.js";
import { rule, type Scene } from "./scene.js";

const CAUSES_SHOWN_MAX = 8;
const EFFECTS_SHOWN_MAX = 8;
const CHANGES_SHOWN_MAX = 40;

/**
 * The selected record: its notes and data, what it changed, its causes and its effects. Instead, the selected host
 * while the table of hosts has the focus.
 */
export function detailLines(scene: Scene, width: number, height: number): Line[] {
  const { ui, timeline } = scene;
  const { store } = timeline;
  if (ui.panel === "hosts") {
    const title = rule(scene, "details", "selected host", "", width);
    const lines =
      ui.view === "daemons" ? stateDetails(scene, width, height) : hostDetails(scene, width);
    return [title, ...lines.slice(0, Math.max(0, height - 1))];
  }
  const at = ui.cursor < 0 ? "" : `#${store.seq(ui.cursor)} ${printable(store.kind(ui.cursor))}`;
  const title = rule(scene, "details", "details", at, width);
  if (height < 2) return [title];
  if (ui.cursor < 0) return [title, lineOf([span(" before the first event", "dim")], width)];
  const count = ui.detailScroll + height;
  const body = stepDetails(scene, width, count) ?? detailBody(scene, width);
  if (ui.view === "daemons" && ui.panel === "details")
    body.push(...stateDetails(scene, width, count - body.length));
  const skipped = Math.max(0, Math.min(ui.detailScroll, body.length - (height - 1)));
  return [title, ...body.slice(skipped, skipped + height - 1)];
}

function detailBody(scene: Scene, width: number): Line[] {
  const { timeline } = scene;
  const { store } = timeline;
  const index = scene.ui.cursor;
  const lines = wrapped([], eventSentence(timeline, index), width);
  const seq = store.seq(index);
  for (const note of scene.ui.notes) {
    if (note.seq === seq)
      lines.unshift(...wrapped([span("✎ ", "accent")], printable(note.text), width));
  }
  const source = sourceOf({ data: fieldsOf(store.data(index)) });
  if (source !== null) {
    const quotes = [...lastLinesOf(factAt(timeline, index)), source].flatMap(
      ({ file, line, text }) =>
        wrapped([span(`${printable(file)}:${line} `, "dim")], printable(text), width),
    );
    return [...lines, ...quotes];
  }
  const outside = store.cause(index) === null;
  if (!outside) lines.push(...causeLines(scene, index, width));
  const changes = diffViews(scene.before, scene.view);
  for (const change of changes.slice(0, CHANGES_SHOWN_MAX)) lines.push(changeLine(change, width));
  if (changes.length > CHANGES_SHOWN_MAX) {
    lines.push(
      lineOf([span(` and ${changes.length - CHANGES_SHOWN_MAX} more changes`, "dim")], width),
    );
  }
  lines.push(...effectLines(scene, index, width));
  if (outside) lines.push(lineOf([span(" ← the log names no cause of this record", "dim")], width));
  if (scene.ui.panel === "details")
    lines.push(...wrapped([span("data ", "dim")], printable(store.dataText(index)), width));
  return lines;
}

function changeLine(change: Change, width: number): Line {
  const subject = printable(change.subject || "cluster");
  return lineOf(
    [
      span(" ~ ", "accent"),
      span(`${subject} ${change.field} `, "dim"),
      span(printable(change.from)),
      span(" → ", "accent"),
      span(printable(change.to), "bold"),
    ],
    width,
  );
}

/** The nearest causes, and the first one, with which the chain began. */
function causeLines(scene: Scene, index: number, width: number): Line[] {
  const { timeline } = scene;
  const { causes, missing } = timeline.causes.of(index);
  const isLong = causes.length > CAUSES_SHOWN_MAX;
  const near = isLong ? causes.slice(0, CAUSES_SHOWN_MAX - 1) : causes;
  const lines = near.map((cause) => causeLine(scene, index, cause, width));
  const first = causes.at(-1);
  if (isLong && first !== undefined) {
    const between = causes.length - near.length - 1;
    if (between > 0) lines.push(lineOf([span(` ← ${between} more events`, "dim")], width));
    lines.push(causeLine(scene, index, first, width));
  }
  if (missing !== null) {
    const where = isServiceLog(scene.timeline.header)
      ? "a request: see orrery log"
      : "not stored in this log";
    lines.push(lineOf([span(` ← #${missing} ${where}`, "dim")], width));
  }
  return lines;
}

function causeLine(scene: Scene, from: number, cause: Cause, width: number): Line {
  const { timeline, clock } = scene;
  if (cause.index >= 0) return relation(scene, from, cause.index, " ← ", width);
  const apart = timeline.store.at(from) - cause.at;
  return lineOf(
    [
      span(" ← ", "accent"),
      span(`#${cause.seq} ${clock.format(cause.at)} `, "dim"),
      span(`${printable(cause.host) || "cluster"} `, "bold"),
      span(printable(cause.what)),
      span(`  (${apart === 0 ? "at once" : `${formatDuration(apart)} before`})`, "dim"),
    ],
    width,
  );
}

function effectLines(scene: Scene, index: number, width: number): Line[] {
  const { store } = scene.timeline;
  const seq = store.seq(index);
  const end = Math.min(store.length, index + EFFECTS_AHEAD_MAX);
  const lines: Line[] = [];
  let count = 0;
  for (let i = index + 1; i < end; i++) {
    if (store.cause(i) !== seq) continue;
    if (++count <= EFFECTS_SHOWN_MAX) lines.push(relation(scene, index, i, " → ", width));
  }
  if (count > EFFECTS_SHOWN_MAX) {
    lines.push(lineOf([span(` → and ${count - EFFECTS_SHOWN_MAX} more`, "dim")], width));
  }
  return lines;
}

function relation(scene: Scene, from: number, to: number, sign: string, width: number): Line {
  const { timeline, clock } = scene;
  const { store } = timeline;
  const apart = Math.abs(store.at(to) - store.at(from));
  const when = `${formatDuration(apart)} ${to < from ? "before" : "later"}`;
  return lineOf(
    [
      span(sign, "accent"),
      span(`#${store.seq(to)} ${clock.format(store.at(to))} `, "dim"),
      span(eventSentence(timeline, to)),
      span(`  (${apart === 0 ? "at once" : when})`, "dim"),
    ],
    width,
  );
}

/** Wraps a text. Its first line follows `head`. */
function wrapped(head: readonly Span[], text: string, width: number): Line[] {
  const indent = head.reduce((sum, part) => sum + widthOf(part.text), 1);
  const isBeside = indent < width / 3;
  const parts = wrapText(text, width - (isBeside ? indent : 3)).slice(0, 40);
  return (isBeside ? parts : ["", ...parts]).map((part, row) => {
    const start = row === 0 ? [span(" "), ...head] : [span(" ".repeat(isBeside ? indent : 3))];
    return lineOf([...start, span(part)], width);
  });
}
