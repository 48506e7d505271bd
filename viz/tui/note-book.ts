import type { Subscription } from "rxjs";
import type { Player } from "./player.js";
import type { Note } from "./ui-state.js";

/** Where the notes of a log are kept. */
export interface NoteBook {
  /** Reads the notes. */
  read(): readonly Note[];
  /** For a report: also the notes whose record is no longer in the log. Default: `read`. */
  all?(): readonly Note[];
  /**
   * Saves what the user changed, and leaves the notes that others wrote in the meantime. Returns all notes, or what is
   * wrong.
   */
  save(
    before: readonly Note[],
    after: readonly Note[],
  ): { readonly notes: readonly Note[] } | { readonly problem: string };
}

/** Saves each change of a player's notes. */
export function keepNotes(player: Player, book: NoteBook): Subscription {
  let known = player.ui.notes;
  return player.changes.subscribe(() => {
    const { notes } = player.ui;
    if (notes === known) return;
    const saved = book.save(known, notes);
    known = "notes" in saved ? saved.notes : notes;
    const problem = "problem" in saved ? saved.problem : "";
    player.dispatch({ kind: "notes", notes: known, problem });
  });
}
