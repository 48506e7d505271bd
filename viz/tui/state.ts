import type { Micros } from "../../core/kernel/index.js";
import { isImported } from "../analysis/incident/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import {
  clientOf,
  daemonHistoryOf,
  ServiceHistory,
  subjectsOf,
} from "../analysis/timeline/index.js";
import { changeUi, leave, showDetails, type UiDraft } from "./draft.js";
import { type Matches, quoted } from "./filter.js";
import { noteAt, toggleBookmark, toggleChanges, writeNote } from "./marks.js";
import { openMerged } from "./merged.js";
import {
  goTo,
  type Landmark,
  moveTo,
  selectedHost,
  stepOfKind,
  stepOnHost,
  stepShown,
  toCause,
  toEffect,
  toError,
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
  | { readonly kind: "follow-cause" | "follow-effect" | "previous-error" }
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
  /** The files could not be read again. */
  | { readonly kind: "unread"; readonly problem: string }
  /** The log has grown, or will not grow any more. */
  | { readonly kind: "grown"; readonly isOver: boolean };

/** Returns the next state. Pure. The cursor always stays within the log. */
export function reduceUi(
  ui: UiState,
  action: Action,
  timeline: Timeline,
  matches: Matches,
): UiState {
  const change = CHANGES[action.kind] as Change<Action>;
  return changeUi(ui, (draft) => {
    const { kind } = action.kind === "pager" || action.kind === "patterns" ? action.action : action;
    if (!KEEP_MESSAGE.includes(kind)) draft.message = "";
    change(draft, action, timeline, matches);
  });
}

/** These come without a key, so the result of the last key stays on the screen. */
const KEEP_MESSAGE: readonly (Action | PagerAction | PatternAction)["kind"][] = [
  "tick",
  "notes",
  "grown",
  "worst-problem",
  "read",
  "merged",
  "counted",
  "failed",
];

type Change<Of> = (ui: UiDraft, action: Of, timeline: Timeline, matches: Matches) => void;

const CHANGES: { readonly [Kind in Action["kind"]]: Change<Action & { kind: Kind }> } = {
  tick: (ui, { elapsed }, timeline) => tick(ui, elapsed, timeline),
  "toggle-play": (ui, _, timeline) => togglePlay(ui, timeline),
  step: (ui, { by }, timeline, matches) => stepShown(ui, timeline, matches, by),
  "step-host": (ui, { direction }, timeline, matches) =>
    stepOnHost(ui, timeline, matches, direction),
  "step-kind": (ui, { direction }, timeline) => stepOfKind(ui, timeline, direction),
  landmark: (ui, { of, direction }, timeline) => toLandmark(ui, timeline, of, direction),
  "follow-cause": (ui, _, timeline) => toCause(ui, timeline),
  // Real logs have no effects, so their key is free for errors, as in a file.
  "follow-effect": (ui, _, timeline, matches) =>
    isImported(timeline) ? toError(ui, timeline, matches, 1) : toEffect(ui, timeline),
  "previous-error": (ui, _, timeline, matches) => toError(ui, timeline, matches, -1),
  "worst-problem": (ui, { stay }, timeline) => chooseWorst(ui, timeline, stay),
  problem: (ui, { direction }, timeline) => nextProblem(ui, timeline, direction),
  edge(ui, { end }, timeline) {
    moveTo(ui, timeline, end ? timeline.length - 1 : -1);
    ui.live = end && ui.grows;
  },
  move: (ui, { by }, timeline, matches) => move(ui, timeline, matches, by),
  speed: (ui, { faster }) => changeSpeed(ui, faster),
  "toggle-idle-skip"(ui) {
    ui.idleSkip = !ui.idleSkip;
    ui.message = `idle skip ${ui.idleSkip ? "on" : "off"}`;
  },
  "toggle-help"(ui) {
    ui.help = !ui.help;
    ui.helpScroll = 0;
  },
  bookmark: (ui, _, timeline) => toggleBookmark(ui, timeline),
  "toggle-why": (ui, _, timeline) => toggleWhy(ui, timeline),
  "toggle-changes": toggleChanges,
  "toggle-details"(ui) {
    const wasOpen = ui.panel === "details" && ui.about === "record";
    showDetails(ui, "record");
    if (wasOpen) ui.panel = "events";
  },
  "toggle-whole"(ui, _, timeline) {
    ui.showsWhole = ui.view !== "overview" || !ui.showsWhole;
    if (ui.view !== "overview") chooseView(ui, timeline, "overview");
  },
  shell(ui) {
    if (ui.hasShell) leave(ui, "shell");
    else ui.message = "only the run of real programs has hosts with a shell";
  },
  view: (ui, { view }, timeline) => chooseView(ui, timeline, view),
  panel(ui, { by }) {
    const panels = ui.view === "overview" ? PANELS.filter((each) => each !== "units") : PANELS;
    ui.panel = panels[(panels.indexOf(ui.panel) + by + panels.length) % panels.length] ?? "events";
  },
  "filter-host": (ui, _, timeline) =>
    toggleTerm(ui, `host:^${quoted(selectedHost(ui, timeline))}$`),
  "filter-kind"(ui, _, { store }) {
    if (ui.cursor >= 0) toggleTerm(ui, `kind:^${quoted(store.kind(ui.cursor))}$`);
  },
  "clear-filter"(ui) {
    ui.filter = "";
  },
  prompt: (ui, { of }, timeline) => openPrompt(ui, timeline, of),
  type({ prompt }, { text }) {
    if (prompt !== null) prompt.text += text;
  },
  erase({ prompt }) {
    if (prompt !== null) prompt.text = [...prompt.text].slice(0, -1).join("");
  },
  submit: (ui, _, timeline) => submit(ui, timeline),
  "open-file": (ui, _, timeline) => openFile(ui, timeline),
  "merge-files": (ui, _, timeline) => openMerged(ui, timeline),
  pager: (ui, { action }, timeline) => reducePager(ui, action, timeline),
  patterns: (ui, { action }, timeline) => reducePatterns(ui, action, timeline),
  trace: (ui, { action }, timeline) => reduceTrace(ui, action, timeline),
  go: (ui, { to }, timeline) => goTo(ui, timeline, to),
  notes(ui, { notes, problem }) {
    ui.notes = notes;
    ui.message = problem || ui.message;
  },
  grown: (ui, { isOver }, timeline) => grow(ui, timeline, isOver),
  unread(ui, { problem }) {
    ui.grows = false;
    ui.live = false;
    ui.message = `cannot read the logs again: ${problem}`;
  },
  cancel,
  quit: (ui) => leave(ui, null),
};

function chooseView(ui: UiDraft, timeline: Timeline, view: View): void {
  const lacks = (subject: "etcd" | "daemons" | "updates"): boolean =>
    !subjectsOf(timeline).has(subject);
  if (view === "raft" && lacks("etcd")) ui.message = "this log has no etcd";
  else if (view === "daemons" && lacks("daemons"))
    ui.message = "this log has no steps of your own daemons";
  else if (view === "updates" && clientOf(timeline.header) !== null && lacks("updates"))
    ui.message = "this log has no updates";
  else {
    const isOtherLayout = (view === "overview") !== (ui.view === "overview");
    ui.view = view;
    ui.unitScroll = 0;
    ui.help = false;
    if (isOtherLayout && ui.about === "record") ui.panel = usualPanel(ui);
  }
}

/** Stays at the end of a growing log, if that is selected. */
function grow(ui: UiDraft, timeline: Timeline, isOver: boolean): void {
  const { live } = ui;
  renewProblem(ui, timeline);
  if (live) moveTo(ui, timeline, timeline.length - 1);
  ui.grows = !isOver;
  ui.live = live && !isOver;
  if (isOver) ui.message = "the log is complete";
}

/** Closes what is open: the input, else the help, else the file, else what replaces the details. */
function cancel(ui: UiDraft): void {
  if (ui.prompt !== null) ui.prompt = null;
  else if (ui.help) ui.help = false;
  else if (ui.pager !== null) ui.pager = null;
  else if (ui.patterns.isOpen) ui.patterns.isOpen = false;
  else if (ui.trace?.isOpen) ui.trace.isOpen = false;
  else if (ui.about !== "record" || ui.view === "daemons" || ui.view === "overview") {
    ui.panel = usualPanel(ui);
    ui.about = "record";
  }
}

/** Moves up or down in the focused panel. */
function move(ui: UiDraft, timeline: Timeline, matches: Matches, by: number): void {
  const within = (count: number, place: number): number => Math.max(0, Math.min(count - 1, place));
  const { cursor, panel, about } = ui;
  if (ui.help) ui.helpScroll = Math.max(0, ui.helpScroll + by);
  else if (panel === "hosts") {
    ui.host = within(
      (ServiceHistory.of(timeline)?.ids ?? timeline.latest.hosts).length,
      ui.host + by,
    );
  } else if (panel === "units" && ui.view === "daemons") {
    // The latest message is at the bottom, so the list scrolls back from there.
    ui.unitScroll = within(
      daemonHistoryOf(timeline).messages.countUpTo(cursor),
      ui.unitScroll - by,
    );
  } else if (panel === "units") {
    const count = Math.max(timeline.latest.units.size, workRows(timeline, cursor).length);
    ui.unitScroll = within(count, ui.unitScroll + by);
  } else if (panel === "events") {
    stepShown(ui, timeline, matches, by);
    if (ui.cursor !== cursor) ui.playing = false;
    else ui.message ||= `no ${wordFor(by > 0 ? 1 : -1)} event`;
  } else if (about === "why" || (about === "record" && usualPanel(ui) === "details")) {
    moveStep(ui, timeline, by);
  } else ui.detailScroll = Math.max(0, ui.detailScroll + by);
}

/** A filter changes the list of events, for which the story may have left no room. */
function showEvents(ui: UiDraft): void {
  if (ui.view === "overview" && ui.about === "record") ui.panel = "events";
}

function toggleTerm(ui: UiDraft, term: string): void {
  const terms = ui.filter.split(/\s+/).filter((part) => part !== "");
  const rest = terms.filter((part) => part !== term);
  ui.filter = (rest.length < terms.length ? rest : [...rest, term]).join(" ");
  showEvents(ui);
}

function openPrompt(ui: UiDraft, timeline: Timeline, of: PromptKind): void {
  if (of === "note" && ui.cursor < 0) {
    ui.message = "no event is selected";
    return;
  }
  const earlier: Partial<Record<PromptKind, string | undefined>> = {
    filter: ui.filter,
    words: ui.pager?.words,
  };
  ui.prompt = { kind: of, text: of === "note" ? noteAt(ui, timeline) : (earlier[of] ?? "") };
  ui.playing = false;
  ui.live = false;
}

function submit(ui: UiDraft, timeline: Timeline): void {
  if (ui.prompt === null) return;
  const [kind, text] = [ui.prompt.kind, ui.prompt.text.trim()];
  ui.prompt = null;
  if (kind === "goto") goTo(ui, timeline, text);
  else if (kind === "note") writeNote(ui, timeline, text);
  else if (kind === "search") searchFor(ui, text);
  else if (kind === "words") openMerged(ui, timeline, { words: text });
  else if (kind === "line") goToLine(ui, text);
  else if (ui.trace?.isOpen) reduceTrace(ui, { kind: "filter", word: text }, timeline);
  else {
    showEvents(ui);
    filterOrSearch(ui, timeline, text);
  }
}
