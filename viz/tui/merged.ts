/** The pager with the lines of all files at one moment. */
import type { Micros } from "../../core/kernel/index.js";
import { counted } from "../../core/view/index.js";
import { isImported } from "../analysis/incident/index.js";
import { clockOf, type Timeline } from "../analysis/timeline/index.js";
import { makeRoom, type PagerDraft, type UiDraft } from "./draft.js";
import type { Choice, FilePlace, Merged } from "./log-files.js";
import { isSameLine, placeOf } from "./sources.js";
import type { Pager } from "./ui-state.js";

const HOST_WIDTH_MAX = 24;

/** Where the selected line is; undefined while the files are being merged. */
export function selectedPlace({ around, excerpt, file, line }: Pager): FilePlace | undefined {
  return around === undefined ? { file, line } : excerpt?.lines[line - 1]?.place;
}

/** If they cannot be read, the message says why. */
export function canReadFiles(ui: UiDraft, timeline: Timeline): boolean {
  const problem = isImported(timeline) ? ui.filesProblem : "only real logs have files";
  if (problem !== null) ui.message = problem;
  return problem === null;
}

/** Asks for the lines around the selected line, or else around the present time. */
export function openMerged(ui: UiDraft, timeline: Timeline, choice: Choice = {}): void {
  const around = ui.pager === null ? ui.clock : selectedPlace(ui.pager);
  if (canReadFiles(ui, timeline) && around !== undefined) mergedAt(ui, around, choice);
}

/** The filter stays unless `choice` has another. */
function mergedAt(ui: UiDraft, around: Micros | FilePlace, choice: Choice = {}): void {
  const { words = "", only = "", column = 0 } = ui.pager?.around === undefined ? {} : ui.pager;
  const empty = { file: "", line: 1, excerpt: null, search: null };
  ui.pager = { ...empty, around, column, words, only, hidden: ui.patterns.hidden, ...choice };
  makeRoom(ui);
}

/** Reads on, if a move would leave the lines that are at hand. Returns whether it does. */
export function readsOn(ui: UiDraft, { excerpt, hasMore, line }: Pager, by: number): boolean {
  if (excerpt === null || !hasMore?.[by < 0 ? "before" : "after"]) return false;
  const around = Number.isFinite(by) ? excerpt.lines.at(by < 0 ? 0 : -1)?.place : by;
  if (around === undefined || excerpt.lines[line - 1 + by] !== undefined) return false;
  mergedAt(ui, around);
  return true;
}

const noTrouble = (seeks: 1 | -1): string =>
  `no ${seeks > 0 ? "later" : "earlier"} line reports an error or a warning`;

/** Selects the next or previous line of all files that reports trouble. */
export function toTrouble(ui: UiDraft, pager: PagerDraft, seeks: 1 | -1, timeline: Timeline): void {
  const { excerpt, hasMore, line } = pager;
  if (excerpt === null) return;
  const found = excerpt.lines[seeks > 0 ? "findIndex" : "findLastIndex"](
    ({ isTrouble }, i) => isTrouble && seeks * (i + 1 - line) > 0,
  );
  if (found >= 0) pager.line = found + 1;
  else if (hasMore?.[seeks < 0 ? "before" : "after"] === false) ui.message = noTrouble(seeks);
  else openMerged(ui, timeline, { seeks });
}

export function showMerged(
  ui: UiDraft,
  pager: PagerDraft,
  merged: Merged,
  timeline: Timeline,
): void {
  const { index, untimed } = merged;
  const { around = 0, seeks, words, hidden } = pager;
  if (merged.lines.length === 0) {
    if (words) mergedAt(ui, around, { words: "" });
    else ui.pager = null;
    const why = hidden?.length ? "all lines are hidden; r and x show them" : "no line has a time";
    ui.message = words ? `no line matches ${words}` : why;
    return;
  }
  const clock = clockOf(timeline.header);
  const width = Math.min(HOST_WIDTH_MAX, Math.max(...merged.lines.map(({ host }) => host.length)));
  const lines = merged.lines.map(({ at, host, program, message, text, file, line, isTrouble }) => ({
    text,
    isTrouble,
    row: `${clock.format(at)} ${host.padEnd(width)} ${program && `${program}: `}${message || text}`,
    place: { file, line },
  }));
  const source = placeOf(timeline.store, ui.cursor);
  const own = merged.lines.findIndex(
    (each) => each.at === pager.around && isSameLine(each, source),
  );
  pager.line = Math.min(lines.length, Math.max(own, index) + 1);
  pager.hasMore = merged.hasMore;
  pager.excerpt = { file: "", first: 1, lines, reachesEnd: true, warning: "" };
  const found = merged.lines[index];
  const hasMoved = typeof around === "number" || !isSameLine(around, found ?? null);
  if (seeks !== undefined && !(hasMoved && found?.isTrouble)) ui.message = noTrouble(seeks);
  else if (untimed > 0)
    ui.message ||= `left out ${counted(untimed, "line")} without a time; enter opens a line's file`;
}

/** Leaves the merged lines for the file of the selected one. */
export function inOwnFile(pager: Pager): Pager {
  const place = pager.around === undefined ? undefined : selectedPlace(pager);
  return place === undefined ? pager : { ...place, column: 0, excerpt: null, search: null };
}
