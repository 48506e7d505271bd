import { isImported } from "../analysis/incident/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { showDetails, type UiDraft } from "./draft.js";
import type { Note, UiState } from "./ui-state.js";

/** The note of a marked line that has no other. */
const MARKED = "marked";

/** Marks the selected record, or removes its mark. In real logs a mark is also a note, so that the postmortem has it. */
export function toggleBookmark(ui: UiDraft, timeline: Timeline): void {
  const others = ui.bookmarks.filter((mark) => mark !== ui.cursor);
  const note = ui.cursor >= 0 && isImported(timeline) ? noteAt(ui, timeline) : null;
  const isMarked = others.length < ui.bookmarks.length || note === MARKED;
  if (note === "" || note === MARKED) writeNote(ui, timeline, isMarked ? "" : MARKED);
  if (ui.cursor < 0) ui.message = "no event is selected";
  else if (isMarked) {
    ui.bookmarks = others;
    ui.message = "bookmark removed";
  } else {
    ui.bookmarks = [...others, ui.cursor].sort((a, b) => a - b);
    ui.message = "bookmarked; d elsewhere shows what changed";
  }
}

/** The mark to compare the selected record with: the last one before it, else the first one after it; else -1. */
export function markToCompare({ bookmarks, cursor }: UiState): number {
  const before = bookmarks.filter((mark) => mark < cursor).at(-1);
  return before ?? bookmarks.find((mark) => mark > cursor) ?? -1;
}

/** Shows what changed between a mark and the selected record, or the record again. */
export function toggleChanges(ui: UiDraft): void {
  if (ui.about === "changes") {
    ui.about = "record";
    ui.detailScroll = 0;
  } else if (markToCompare(ui) >= 0) showDetails(ui, "changes");
  else ui.message = "mark another event first: b marks one, d shows what changed since";
}

/** The note that the user edits for the selected record; "" if it has none. */
export function noteAt(ui: UiState, timeline: Timeline): string {
  const seq = timeline.store.seq(ui.cursor);
  return ui.notes.find((note) => note.seq === seq)?.text ?? "";
}

/** Writes the note of the selected record; an empty text removes it. */
export function writeNote(ui: UiDraft, timeline: Timeline, text: string): void {
  if (noteAt(ui, timeline) === text) return;
  const seq = timeline.store.seq(ui.cursor);
  const others = ui.notes.filter((note) => note.seq !== seq);
  const written: readonly Note[] = text === "" ? [] : [{ seq, text }];
  ui.notes = [...others, ...written].sort((a, b) => a.seq - b.seq);
  ui.message = text === "" ? "note removed" : "note written";
}
