/** The pager with the lines of all files at one moment. */
import type { Micros } from "../../core/kernel/index.js";
import { counted } from "../../core/view/index.js";
import { isImported } from "../analysis/incident/index.js";
import { clockOf, type Timeline } from "../analysis/timeline/index.js";
import type { Choice, FilePlace, Merged } from "./log-files.js";
import { isSameLine, placeOf } from "./sources.js";
import type { Pager, UiState } from "./ui-state.js";

const HOST_WIDTH_MAX = 24;

/** Where the selected line is; undefined while the files are being merged. */
export function selectedPlace({ around, excerpt, file, line }: Pager): FilePlace | undefined {
  return around === undefined ? { file, line } : excerpt?.lines[line - 1]?.place;
}

/** Null if the files can be read. */
export const whyNoFiles = (ui: UiState, timeline: Timeline): string | null =>
  isImported(timeline) ? ui.filesProblem : "only real logs have files";

/** Asks for the lines around the selected line, or else around the present time. */
export function openMerged(ui: UiState, timeline: Timeline, choice: Choice = {}): UiState {
  const problem = whyNoFiles(ui, timeline);
  if (problem !== null) return { ...ui, message: problem };
  const around = ui.pager === null ? ui.clock : selectedPlace(ui.pager);
  return around === undefined ? ui : mergedAt(ui, around, choice);
}

/** The filter stays unless `choice` has another. */
function mergedAt(ui: UiState, around: Micros | FilePlace, choice: Choice = {}): UiState {
  const { words = "", only = "", column = 0 } = ui.pager?.around === undefined ? {} : ui.pager;
  const empty = { file: "", line: 1, excerpt: null, search: null };
  const pager = { ...empty, around, column, words, only, hidden: ui.patterns.hidden, ...choice };
  return { ...ui, pager, playing: false, help: false, message: "" };
}

/** Reads on, if a move would leave the lines that are at hand. Null if it would not. */
export function readingOn(ui: UiState, pager: Pager, by: number): UiState | null {
  const { excerpt, hasMore, line } = pager;
  if (excerpt === null || !hasMore?.[by < 0 ? "before" : "after"]) return null;
  if (!Number.isFinite(by)) return mergedAt(ui, by);
  const edge = excerpt.lines.at(by < 0 ? 0 : -1)?.place;
  return edge && excerpt.lines[line - 1 + by] === undefined ? mergedAt(ui, edge) : null;
}

const noTrouble = (seeks: 1 | -1): string =>
  `no ${seeks > 0 ? "later" : "earlier"} line reports an error or a warning`;

/** Selects the next or previous line of all files that reports trouble. */
export function toTrouble(ui: UiState, pager: Pager, seeks: 1 | -1, timeline: Timeline): UiState {
  const { excerpt, hasMore, line } = pager;
  if (excerpt === null) return ui;
  const found = excerpt.lines[seeks > 0 ? "findIndex" : "findLastIndex"](
    ({ isTrouble }, i) => isTrouble && seeks * (i + 1 - line) > 0,
  );
  if (found >= 0) return { ...ui, pager: { ...pager, line: found + 1 }, message: "" };
  return hasMore?.[seeks < 0 ? "before" : "after"] === false
    ? { ...ui, message: noTrouble(seeks) }
    : openMerged(ui, timeline, { seeks });
}

export function withMerged(ui: UiState, pager: Pager, merged: Merged, timeline: Timeline): UiState {
  const { hasMore, index, untimed } = merged;
  const { around = 0, seeks, words, hidden } = pager;
  if (merged.lines.length === 0)
    return words
      ? { ...mergedAt(ui, around, { words: "" }), message: `no line matches ${words}` }
      : {
          ...ui,
          pager: null,
          message: hidden?.length
            ? "all lines are hidden; r and x show them"
            : "no line has a time",
        };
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
  const line = Math.min(lines.length, Math.max(own, index) + 1);
  const excerpt = { file: "", first: 1, lines, reachesEnd: true, warning: "" };
  const found = merged.lines[index];
  const hasMoved = typeof around === "number" || !isSameLine(around, found ?? null);
  const message =
    seeks !== undefined && !(hasMoved && found?.isTrouble)
      ? noTrouble(seeks)
      : ui.message === "" && untimed > 0
        ? `left out ${counted(untimed, "line")} without a time; enter opens a line's file`
        : ui.message;
  return { ...ui, pager: { ...pager, line, excerpt, hasMore }, message };
}

/** Leaves the merged lines for the file of the selected one. */
export function inOwnFile(pager: Pager): Pager {
  const place = pager.around === undefined ? undefined : selectedPlace(pager);
  return place === undefined ? pager : { ...place, column: 0, excerpt: null, search: null };
}
