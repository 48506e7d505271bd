import type { Timeline } from "../analysis/timeline/index.js";
import type { Note, UiState } from "./ui-state.js";

/** Marks the selected record, or removes its mark. */
export function toggleBookmark(ui: UiState): UiState {
  if (ui.cursor < 0) return { ...ui, message: "no event is selected" };
  const marked = ui.bookmarks.includes(ui.cursor);
  const others = ui.bookmarks.filter((mark) => mark !== ui.cursor);
  const bookmarks = marked ? others : [...others, ui.cursor].sort((a, b) => a - b);
  const message = marked ? "bookmark removed" : "bookmarked; d elsewhere shows what changed";
  return { ...ui, bookmarks, message };
}

/** The mark to compare the selected record with: the last one before it, else the first one after it; else -1. */
export function markToCompare({ bookmarks, cursor }: UiState): number {
  const before = bookmarks.filter((mark) => mark < cursor).at(-1);
  return before ?? bookmarks.find((mark) => mark > cursor) ?? -1;
}

/** Shows what changed between a mark and the selected record, or the record again. */
export function toggleChanges(ui: UiState): UiState {
  if (ui.about === "changes") return { ...ui, about: "record", detailScroll: 0, message: "" };
  if (markToCompare(ui) < 0) {
    return { ...ui, message: "mark another event first: b marks one, d shows what changed since" };
  }
  return { ...ui, about: "changes", panel: "details", detailScroll: 0, help: false, message: "" };
}

/** The note that the user edits for the selected record; "" if it has none. */
export function noteAt(ui: UiState, timeline: Timeline): string {
  const seq = timeline.store.seq(ui.cursor);
  return ui.notes.find((note) => note.seq === seq)?.text ?? "";
}

/** Writes the note of the selected record; an empty text removes it. */
export function writeNote(ui: UiState, timeline: Timeline, text: string): UiState {
  const seq = timeline.store.seq(ui.cursor);
  const before = ui.notes.find((note) => note.seq === seq);
  if ((before?.text ?? "") === text) return { ...ui, message: "" };
  const others = ui.notes.filter((note) => note !== before);
  const written: readonly Note[] = text === "" ? [] : [{ seq, text }];
  const notes = [...others, ...written].sort((a, b) => a.seq - b.seq);
  return { ...ui, notes, message: text === "" ? "note removed" : "note written" };
}
