/** The state of the lanes, which replace the panels if a log has a trace. */
import type { TraceNote } from "../../core/view/index.js";
import { foldedRows, hostsOfTrace, noteSentence, openingOf } from "../analysis/incident/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { makeRoom, type UiDraft, unproxied } from "./draft.js";
import { moveTo } from "./moves.js";
import type { TraceView, UiState } from "./ui-state.js";

export type TraceAction =
  | { readonly kind: "scroll"; readonly by: number }
  | { readonly kind: "filter"; readonly word: string }
  | { readonly kind: "toggle" | "fold" | "cause" | "effect" | "opening" | "to-record" };

/** Null for an empty trace. */
export function traceViewOf(notes: readonly TraceNote[], isOpen: boolean): TraceView | null {
  const opening = openingOf(notes);
  const view = {
    notes,
    hosts: hostsOfTrace(notes),
    isOpen,
    folds: true,
    word: "",
    rows: [],
    row: 0,
    trail: [],
  };
  return opening === undefined ? null : { ...view, ...layOut(view, opening) };
}

function layOut(view: TraceView, selected: TraceNote): Pick<TraceView, "rows" | "row"> {
  const { notes, folds, word, trail } = view;
  const passes = (note: TraceNote): boolean =>
    word === "" ||
    note === selected ||
    noteSentence(note).toLowerCase().includes(word.toLowerCase());
  const rows =
    folds && word === ""
      ? foldedRows(notes, [selected, ...trail.slice(0, 1)])
      : notes.filter(passes).map((note) => ({ note, folded: 0 }));
  return { rows, row: rows.findIndex(({ note }) => note === selected) };
}

export function reduceTrace(ui: UiDraft, action: TraceAction, timeline: Timeline): void {
  const view = unproxied(ui.trace);
  const note = view?.rows[view.row]?.note;
  const { trace } = ui;
  if (trace === null || view === null || note === undefined) {
    ui.message = "no trace.jsonl of this run is beside the log; check --out writes one";
    return;
  }
  const { notes, rows, row, trail } = view;
  const select = (selected: TraceNote, change: Partial<TraceView>): void => {
    Object.assign(trace, change, layOut({ ...view, ...change }, selected));
  };
  switch (action.kind) {
    case "scroll":
      trace.trail = [];
      trace.row = Math.max(0, Math.min(rows.length - 1, row + action.by));
      break;
    case "filter":
      select(note, { word: action.word });
      break;
    case "fold":
      select(note, { folds: !view.folds });
      break;
    case "opening":
      select(openingOf(notes) ?? note, { trail: [] });
      break;
    case "toggle":
    case "to-record":
      trace.isOpen = action.kind === "toggle" && !view.isOpen;
      if (!trace.isOpen) moveTo(ui, timeline, timeline.seekTime(note.at));
      break;
    case "cause": {
      const cause = notes.find(({ id }) => id === note.cause);
      if (cause !== undefined) select(cause, { trail: [...trail, note] });
      else ui.message = "no message led to this, but a timer, a start or a fault";
      break;
    }
    case "effect": {
      const effect = trail.at(-1) ?? notes.find(({ cause }) => cause === note.id);
      if (effect !== undefined) select(effect, { trail: trail.slice(0, -1) });
      else ui.message = "nothing followed from this";
    }
  }
  makeRoom(ui);
}

/** The selected note in words; "" while the lanes are closed. */
export function selectedText({ trace }: UiState): string {
  const note = trace?.isOpen ? trace.rows[trace.row]?.note : undefined;
  return note === undefined ? "" : noteSentence(note);
}
