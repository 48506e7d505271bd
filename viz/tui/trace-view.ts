/** The state of the lanes, which replace the panels if a log has a trace. */
import type { TraceNote } from "../../core/view/index.js";
import { foldedRows, hostsOfTrace, noteSentence, openingOf } from "../analysis/incident/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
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
  return opening === undefined ? null : laidOut(view, opening);
}

function laidOut(view: TraceView, selected: TraceNote): TraceView {
  const { notes, folds, word, trail } = view;
  const passes = (note: TraceNote): boolean =>
    word === "" ||
    note === selected ||
    noteSentence(note).toLowerCase().includes(word.toLowerCase());
  const rows =
    folds && word === ""
      ? foldedRows(notes, [selected, ...trail.slice(0, 1)])
      : notes.filter(passes).map((note) => ({ note, folded: 0 }));
  return { ...view, rows, row: rows.findIndex(({ note }) => note === selected) };
}

export function reduceTrace(ui: UiState, action: TraceAction, timeline: Timeline): UiState {
  const view = ui.trace;
  const note = view?.rows[view.row]?.note;
  if (view === null || note === undefined)
    return {
      ...ui,
      message: "no trace.jsonl of this run is beside the log; check --out writes one",
    };
  const { notes, rows, row, trail } = view;
  const showing = (trace: TraceView): UiState => ({
    ...ui,
    trace,
    playing: false,
    help: false,
    message: "",
  });
  switch (action.kind) {
    case "scroll":
      return showing({
        ...view,
        trail: [],
        row: Math.max(0, Math.min(rows.length - 1, row + action.by)),
      });
    case "filter":
      return showing(laidOut({ ...view, word: action.word }, note));
    case "toggle":
      if (view.isOpen) return reduceTrace(ui, { kind: "to-record" }, timeline);
      return showing({ ...view, isOpen: true });
    case "fold":
      return showing(laidOut({ ...view, folds: !view.folds }, note));
    case "opening":
      return showing(laidOut({ ...view, trail: [] }, openingOf(notes) ?? note));
    case "to-record":
      return moveTo(showing({ ...view, isOpen: false }), timeline, timeline.seekTime(note.at));
    case "cause": {
      const cause = notes.find(({ id }) => id === note.cause);
      if (cause === undefined)
        return { ...ui, message: "no message led to this, but a timer, a start or a fault" };
      return showing(laidOut({ ...view, trail: [...trail, note] }, cause));
    }
    case "effect": {
      const effect = trail.at(-1) ?? notes.find(({ cause }) => cause === note.id);
      if (effect === undefined) return { ...ui, message: "nothing followed from this" };
      return showing(laidOut({ ...view, trail: trail.slice(0, -1) }, effect));
    }
  }
}

/** The selected note in words; "" while the lanes are closed. */
export function selectedText({ trace }: UiState): string {
  const note = trace?.isOpen ? trace.rows[trace.row]?.note : undefined;
  return note === undefined ? "" : noteSentence(note);
}
