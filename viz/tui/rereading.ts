/** Carries the state of the screen over to a later reading of the same real logs, whose records have other numbers. */
import { countWhile } from "../../core/kernel/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { changeUi } from "./draft.js";
import { Findings } from "./findings.js";
import { moveTo } from "./moves.js";
import { isSameLine, placeOf } from "./sources.js";
import { chooseWorst, usualPanel } from "./story-steps.js";
import type { Note, UiState } from "./ui-state.js";

export function carriedOver(
  ui: UiState,
  before: Timeline,
  now: Timeline,
  notes: readonly Note[],
): UiState {
  const moved = (index: number): number => indexIn(now, before, index);
  const { problem } = ui;
  const same = Findings.of(now).problems.find(
    ({ kind, index }) => kind === problem?.kind && index === moved(problem.index),
  );
  return changeUi(ui, (draft) => {
    draft.notes = notes;
    draft.bookmarks = ui.bookmarks.map(moved);
    draft.patterns.isStale ||= ui.grows;
    if (same === undefined || ui.live) {
      chooseWorst(draft, now, true);
      if (draft.problem === null || problem === null) draft.panel = usualPanel(draft);
    } else draft.problem = same;
    if (ui.live) moveTo(draft, now, now.length - 1);
    else draft.cursor = moved(ui.cursor);
    draft.live = ui.live;
  });
}

/** The record of the same line, and if possible of the same kind; else the last one of that time. */
function indexIn({ store, length }: Timeline, before: Timeline, index: number): number {
  if (index < 0) return index;
  const [at, place] = [before.store.at(index), placeOf(before.store, index)];
  const end = countWhile(length, (i) => store.at(i) <= at);
  let found = end - 1;
  for (let i = end - 1; place !== null && i >= 0 && store.at(i) === at; i--) {
    if (!isSameLine(place, placeOf(store, i))) continue;
    if (store.kind(i) === before.store.kind(index)) return i;
    found = i;
  }
  return found;
}
