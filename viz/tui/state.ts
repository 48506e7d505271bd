import type { Micros } from "../../core/kernel/index.js";
import { unreachable } from "../../core/kernel/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import {
  clientOf,
  daemonHistoryOf,
  ServiceHistory,
  subjectsOf,
} from "../analysis/timeline/index.js";
import { type Matches, quoted } from "./filter.js";
import { noteAt, toggleBookmark, toggleChanges, writeNote } from "./marks.js";
import { openMerged } from "./merged.js";
import {
  goTo,
  jump,
  type Landmark,
  moveTo,
  selectedHost,
  stepOfKind,
  stepOnHost,
  stepShown,
  toCause,
  toEffect,
  toLandmark,
  wordFor,
} from "./moves.js";
import {
  filterOrSearch,
  goToLine,
  openFile,
  type PagerAction,
  reducePager,
  searchFor,
} from "./pager.js";
import { workRows } from "./panels/work.js";
import { type PatternAction, reducePatterns } from "./patterns.js";
import { changeSpeed, tick, togglePlay } from "./playback.js";
import {
  chooseWorst,
  moveStep,
  nextProblem,
  renewProblem,
  toggleWhy,
  usualPanel,
} from "./story-steps.js";
import { reduceTrace, type TraceAction } from "./trace-view.js";
import type { Note, Panel, PromptKind, UiState, View } from "./ui-state.js";

export { initialUi, type UiState } from "./ui-state.js";

const PANELS: readonly Panel[] = ["hosts", "units", "events", "details"];

/** An action of the user, or the passing of time. */
export type Action =
  | { readonly kind: "toggle-play" }
  | { readonly kind: "tick"; readonly elapsed: Micros }
  | { readonly kind: "step"; readonly by: number }
  | { readonly kind: "step-host" | "step-kind"; readonly direction: 1 | -1 }
  | { readonly kind: "landmark"; readonly of: Landmark; readonly direction: 1 | -1 }
  | { readonly kind: "follow-cause" | "follow-effect" }
  /** Chooses the worst problem, and goes to its cause unless `stay`. */
  | { readonly kind: "worst-problem"; readonly stay: boolean }
  | { readonly kind: "problem"; readonly direction: 1 | -1 }
  | { readonly kind: "edge"; readonly end: boolean }
  | { readonly kind: "move"; readonly by: number }
  | { readonly kind: "speed"; readonly faster: boolean }
  | { readonly kind: "toggle-idle-skip" | "toggle-help" | "bookmark" | "cancel" | "quit" }
  | { readonly kind: "toggle-why" | "toggle-changes" | "toggle-details" | "toggle-whole" | "shell" }
  | { readonly kind: "view"; readonly view: View }
  | { readonly kind: "panel"; readonly by: number }
  | { readonly kind: "filter-host" | "filter-kind" | "clear-filter" }
  | { readonly kind: "prompt"; readonly of: PromptKind }
  | { readonly kind: "type"; readonly text: string }
  | { readonly kind: "erase" | "submit" }
  | { readonly kind: "open-file" }
  | { readonly kind: "merge-files" }
  | { readonly kind: "pager"; readonly action: PagerAction }
  | { readonly kind: "patterns"; readonly action: PatternAction }
  | { readonly kind: "trace"; readonly action: TraceAction }
  | { readonly kind: "go"; readonly to: string }
  /** The notes are those of the file now, or could not be saved. */
  | { readonly kind: "notes"; readonly notes: readonly Note[]; readonly problem: string }
  /** The log has grown, or will not grow any more. */
  | { readonly kind: "grown"; readonly isOver: boolean };

/** Returns the next state. Pure. The cursor always stays within the log. */
export function reduceUi(
  ui: UiState,
  action: Action,
  timeline: Timeline,
  matches: Matches,
): UiState {
  switch (action.kind) {
    case "tick":
      return tick(ui, action.elapsed, timeline);
    case "toggle-play":
      return togglePlay(ui, timeline);
    case "step":
      return stepShown(ui, timeline, matches, action.by);
    case "step-host":
      return stepOnHost(ui, timeline, matches, action.direction);
    case "step-kind":
      return stepOfKind(ui, timeline, action.direction);
    case "landmark":
      return toLandmark(ui, timeline, action.of, action.direction);
    case "follow-cause":
      return toCause(ui, timeline);
    case "follow-effect":
      return toEffect(ui, timeline);
    case "worst-problem":
      return chooseWorst(ui, timeline, action.stay);
    case "problem":
      return nextProblem(ui, timeline, action.direction);
    case "edge":
      return action.end
        ? { ...moveTo(ui, timeline, timeline.length - 1), live: ui.grows }
        : moveTo(ui, timeline, -1);
    case "move":
      return move(ui, timeline, matches, action.by);
    case "speed":
      return changeSpeed(ui, action.faster);
    case "toggle-idle-skip":
      return { ...ui, idleSkip: !ui.idleSkip, message: `idle skip ${ui.idleSkip ? "off" : "on"}` };
    case "toggle-help":
      return { ...ui, help: !ui.help, helpScroll: 0, message: "" };
    case "bookmark":
      return toggleBookmark(ui);
    case "toggle-why":
      return toggleWhy(ui, timeline);
    case "toggle-changes":
      return toggleChanges(ui);
    case "toggle-details": {
      const isOpen = ui.panel === "details" && ui.about === "record";
      const panel = isOpen ? "events" : "details";
      return { ...ui, panel, about: "record", detailScroll: 0, help: false, message: "" };
    }
    case "toggle-whole":
      if (ui.view !== "overview")
        return chooseView({ ...ui, showsWhole: true }, timeline, "overview");
      return { ...ui, showsWhole: !ui.showsWhole, message: "" };
    case "shell":
      if (!ui.hasShell)
        return { ...ui, message: "only the run of real programs has hosts with a shell" };
      return { ...ui, leavesFor: "shell", done: true, playing: false };
    case "view":
      return chooseView(ui, timeline, action.view);
    case "panel": {
      const panels = ui.view === "overview" ? PANELS.filter((each) => each !== "units") : PANELS;
      const place = panels.indexOf(ui.panel) + action.by + panels.length;
      return { ...ui, panel: panels[place % panels.length] ?? "events", message: "" };
    }
    case "filter-host": {
      const host = selectedHost(ui, timeline);
      return toggleTerm(ui, `host:^${quoted(host)}$`);
    }
    case "filter-kind":
      if (ui.cursor < 0) return ui;
      return toggleTerm(ui, `kind:^${quoted(timeline.store.kind(ui.cursor))}$`);
    case "clear-filter":
      return { ...ui, filter: "", message: "" };
    case "prompt":
      return openPrompt(ui, timeline, action.of);
    case "type":
      if (ui.prompt === null) return ui;
      return { ...ui, prompt: { ...ui.prompt, text: ui.prompt.text + action.text }, message: "" };
    case "erase":
      if (ui.prompt === null) return ui;
      return {
        ...ui,
        prompt: { ...ui.prompt, text: [...ui.prompt.text].slice(0, -1).join("") },
        message: "",
      };
    case "submit":
      return submit(ui, timeline);
    case "open-file":
      return openFile(ui, timeline);
    case "merge-files":
      return openMerged(ui, timeline);
    case "pager":
      return reducePager(ui, action.action, timeline);
    case "patterns":
      return reducePatterns(ui, action.action, timeline);
    case "trace":
      return reduceTrace(ui, action.action, timeline);
    case "go":
      return goTo(ui, timeline, action.to);
    case "notes":
      return { ...ui, notes: action.notes, message: action.problem || ui.message };
    case "grown":
      return grow(renewProblem(ui, timeline), timeline, action.isOver);
    case "cancel":
      return cancel(ui);
    case "quit":
      return { ...ui, done: true, playing: false };
    default:
      return unreachable(action);
  }
}

function chooseView(ui: UiState, timeline: Timeline, view: View): UiState {
  if (view === "raft" && !subjectsOf(timeline).has("etcd"))
    return { ...ui, message: "this log has no etcd" };
  if (view === "daemons" && !subjectsOf(timeline).has("daemons"))
    return { ...ui, message: "this log has no steps of your own daemons" };
  if (
    view === "updates" &&
    clientOf(timeline.header) !== null &&
    !subjectsOf(timeline).has("updates")
  )
    return { ...ui, message: "this log has no updates" };
  const chosen = { ...ui, view, unitScroll: 0, help: false, message: "" };
  const isOtherLayout = (view === "overview") !== (ui.view === "overview");
  return isOtherLayout && ui.about === "record" ? { ...chosen, panel: usualPanel(chosen) } : chosen;
}

/** Stays at the end of a growing log, if that is selected. */
function grow(ui: UiState, timeline: Timeline, isOver: boolean): UiState {
  const { message, live } = ui;
  const moved = live ? { ...moveTo(ui, timeline, timeline.length - 1), message } : ui;
  if (isOver) return { ...moved, grows: false, live: false, message: "the log is complete" };
  return { ...moved, grows: true, live };
}

/** Closes what is open: the input, else the help, else the file, else what replaces the details. */
function cancel(ui: UiState): UiState {
  if (ui.prompt !== null) return { ...ui, prompt: null, message: "" };
  if (ui.help) return { ...ui, help: false, message: "" };
  if (ui.pager !== null) return { ...ui, pager: null, message: "" };
  if (ui.patterns.isOpen)
    return { ...ui, patterns: { ...ui.patterns, isOpen: false }, message: "" };
  if (ui.trace?.isOpen) return { ...ui, trace: { ...ui.trace, isOpen: false }, message: "" };
  const keepsFocus = ui.about === "record" && ui.view !== "daemons" && ui.view !== "overview";
  const panel = keepsFocus ? ui.panel : usualPanel(ui);
  return { ...ui, about: "record", panel, message: "" };
}

/** Moves up or down in the focused panel. */
function move(ui: UiState, timeline: Timeline, matches: Matches, by: number): UiState {
  if (ui.help) return { ...ui, helpScroll: Math.max(0, ui.helpScroll + by) };
  switch (ui.panel) {
    case "hosts": {
      const last = (ServiceHistory.of(timeline)?.ids ?? timeline.latest.hosts).length - 1;
      return { ...ui, host: Math.max(0, Math.min(last, ui.host + by)), message: "" };
    }
    case "units": {
      if (ui.view === "daemons") {
        // The latest message is at the bottom, so the list scrolls back from there.
        const count = daemonHistoryOf(timeline).messages.countUpTo(ui.cursor);
        return { ...ui, unitScroll: Math.max(0, Math.min(count - 1, ui.unitScroll - by)) };
      }
      const last =
        Math.max(1, timeline.latest.units.size, workRows(timeline, ui.cursor).length) - 1;
      return { ...ui, unitScroll: Math.max(0, Math.min(last, ui.unitScroll + by)) };
    }
    case "details":
      if (ui.about === "why" || (ui.about === "record" && usualPanel(ui) === "details"))
        return moveStep(ui, timeline, by);
      return { ...ui, detailScroll: Math.max(0, ui.detailScroll + by) };
    case "events": {
      const moved = stepShown(ui, timeline, matches, by);
      if (moved.cursor !== ui.cursor) return { ...moved, playing: false };
      return jump(ui, timeline, -1, moved.message || `no ${wordFor(by > 0 ? 1 : -1)} event`);
    }
    default:
      return unreachable(ui.panel);
  }
}

/** A filter changes the list of events, for which the story may have left no room. */
const withEvents = (ui: UiState): UiState =>
  ui.view === "overview" && ui.about === "record" ? { ...ui, panel: "events" } : ui;

function toggleTerm(ui: UiState, term: string): UiState {
  const terms = ui.filter.split(/\s+/).filter((part) => part !== "");
  const rest = terms.filter((part) => part !== term);
  const next = rest.length < terms.length ? rest : [...rest, term];
  return { ...withEvents(ui), filter: next.join(" "), message: "" };
}

function openPrompt(ui: UiState, timeline: Timeline, of: PromptKind): UiState {
  if (of === "note" && ui.cursor < 0) return { ...ui, message: "no event is selected" };
  const earlier: Partial<Record<PromptKind, string | undefined>> = {
    filter: ui.filter,
    words: ui.pager?.words,
  };
  const text = of === "note" ? noteAt(ui, timeline) : (earlier[of] ?? "");
  return { ...ui, prompt: { kind: of, text }, playing: false, live: false, message: "" };
}

function submit(ui: UiState, timeline: Timeline): UiState {
  if (ui.prompt === null) return ui;
  const text = ui.prompt.text.trim();
  const closed = { ...ui, prompt: null };
  switch (ui.prompt.kind) {
    case "goto":
      return goTo(closed, timeline, text);
    case "note":
      return writeNote(closed, timeline, text);
    case "filter":
      if (ui.trace?.isOpen) return reduceTrace(closed, { kind: "filter", word: text }, timeline);
      return filterOrSearch(withEvents(ui), timeline, text);
    case "search":
      return searchFor(closed, text);
    case "words":
      return openMerged(closed, timeline, { words: text });
    case "line":
      return goToLine(closed, text);
    default:
      return unreachable(ui.prompt.kind);
  }
}
