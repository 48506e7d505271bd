import { type Draft, Immer, isDraft, original } from "immer";
import type { Pager, PatternList, TraceView, UiState } from "./ui-state.js";

type Writable<Value> = { -readonly [Key in keyof Value]: Value[Key] };

export type PagerDraft = Writable<Pager>;

/** The state while an action changes it. Its lists and problems belong to the log, so they are replaced and never changed. */
export interface UiDraft
  extends Writable<Omit<UiState, "pager" | "patterns" | "prompt" | "trace">> {
  pager: PagerDraft | null;
  patterns: Writable<PatternList>;
  prompt: Draft<UiState["prompt"]>;
  trace: Writable<TraceView> | null;
}

// Freezing would reach the problems and notes of the log.
const { produce } = new Immer({ autoFreeze: false });

/** Returns the state after `change`, which is the same object if nothing has changed. */
export const changeUi = (ui: UiState, change: (draft: UiDraft) => void): UiState =>
  produce<UiState, UiDraft>(ui, (draft) => void change(draft));

/** A part of the state without immer's proxy, for code that compares by identity. It lacks the changes of this action. */
export const unproxied = <Part>(part: Part): Part =>
  isDraft(part) ? (original(part as object) as Part) : part;

/** Stops the playback and closes the help, because something else needs the screen. */
export function makeRoom(ui: UiDraft): void {
  ui.playing = false;
  ui.help = false;
}

/** Gives the details the focus, and shows them from their top. */
export function showDetails(ui: UiDraft, about: UiState["about"]): void {
  ui.about = about;
  ui.panel = "details";
  ui.detailScroll = 0;
  ui.help = false;
}

/** Leaves the screen for good, or for a purpose after which the user comes back. */
export function leave(ui: UiDraft, purpose: UiState["leavesFor"]): void {
  ui.leavesFor = purpose;
  ui.done = true;
  ui.playing = false;
}
