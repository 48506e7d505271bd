/** The pager with the lines of all files at one moment. */
import { counted } from "../../core/view/index.js";
import { isImported } from "../analysis/incident/index.js";
import { clockOf, type Timeline } from "../analysis/timeline/index.js";
import type { FilePlace, Merged } from "./log-files.js";
import { isSameLine, placeOf } from "./sources.js";
import type { Pager, UiState } from "./ui-state.js";

const HOST_WIDTH_MAX = 24;

/** Where the selected line is; undefined while the files are being merged. */
export function selectedPlace({ around, excerpt, file, line }: Pager): FilePlace | undefined {
  return around === undefined ? { file, line } : excerpt?.lines[line - 1]?.place;
}

/** Asks for the lines around the selected line, or else around the present time. */
export function openMerged(ui: UiState, timeline: Timeline): UiState {
  if (!isImported(timeline)) return { ...ui, message: "only real logs have files" };
  if (ui.filesProblem !== null) return { ...ui, message: ui.filesProblem };
  const around = ui.pager === null ? ui.clock : selectedPlace(ui.pager);
  if (around === undefined) return ui;
  const pager = { around, file: "", line: 1, column: 0, excerpt: null, search: null };
  return { ...ui, pager, playing: false, help: false, message: "" };
}

export function withMerged(ui: UiState, pager: Pager, merged: Merged, timeline: Timeline): UiState {
  const { index, untimed } = merged;
  if (merged.lines.length === 0) return { ...ui, pager: null, message: "no line has a time" };
  const clock = clockOf(timeline.header);
  const width = Math.min(HOST_WIDTH_MAX, Math.max(...merged.lines.map(({ host }) => host.length)));
  const lines = merged.lines.map(({ at, host, program, message, text, file, line }) => ({
    text,
    row: `${clock.format(at)} ${host.padEnd(width)} ${program && `${program}: `}${message || text}`,
    place: { file, line },
  }));
  const source = placeOf(timeline.store, ui.cursor);
  const own = merged.lines.findIndex(
    (each) => each.at === pager.around && isSameLine(each, source),
  );
  const line = Math.min(lines.length, Math.max(own, index) + 1);
  const excerpt = { file: "", first: 1, lines, reachesEnd: true, warning: "" };
  const message =
    untimed === 0
      ? ""
      : `left out ${counted(untimed, "line")} without a time; enter opens a line's file`;
  return { ...ui, pager: { ...pager, line, excerpt }, message };
}

/** Leaves the merged lines for the file of the selected one. */
export function inOwnFile(pager: Pager): Pager {
  const place = pager.around === undefined ? undefined : selectedPlace(pager);
  return place === undefined ? pager : { ...place, column: 0, excerpt: null, search: null };
}
