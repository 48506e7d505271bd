import { HOUR, type Micros } from "../../core/kernel/index.js";
import { formatDuration } from "../../core/view/index.js";
import {
  clockOf,
  daemonHistoryOf,
  type Indexes,
  ServiceHistory,
  subjectsOf,
  type Timeline,
  timesMeant,
} from "../analysis/timeline/index.js";
import type { UiDraft } from "./draft.js";
import type { Matches } from "./filter.js";
import { isTroubleLine } from "./sources.js";
import type { UiState } from "./ui-state.js";

export type Landmark = "violation" | "fault" | "leader" | "bookmark";

/** `later` or `earlier`. */
export function wordFor(direction: 1 | -1): string {
  return direction === 1 ? "later" : "earlier";
}

/** Selects a record. Playback continues from there. */
export function moveTo(ui: UiDraft, timeline: Timeline, index: number): void {
  ui.cursor = Math.max(-1, Math.min(timeline.length - 1, index));
  ui.clock = ui.cursor < 0 ? 0 : timeline.store.at(ui.cursor);
  // The list of messages follows the cursor.
  if (ui.view === "daemons") ui.unitScroll = 0;
  ui.live = false;
  ui.detailScroll = 0;
}

/** Selects a record and stops playback, or shows a message if there is no such record. */
export function jump(ui: UiDraft, timeline: Timeline, index: number, otherwise: string): void {
  if (index < 0) ui.message = otherwise;
  else {
    moveTo(ui, timeline, index);
    ui.playing = false;
  }
}

/** Moves by a number of records that the filter shows. */
export function stepShown(ui: UiDraft, timeline: Timeline, matches: Matches, by: number): void {
  const direction = by > 0 ? 1 : -1;
  let to = ui.cursor;
  for (let left = Math.abs(by); left > 0; left--) {
    const next = matches.beyond(to, direction);
    if (next < 0 && matches.all) to = direction * Infinity;
    if (next < 0) break;
    to = next;
  }
  if (to !== ui.cursor) moveTo(ui, timeline, to);
  else ui.message = `no ${wordFor(direction)} event matches the filter; x removes it`;
}

/** Selects the next record of the selected host that the filter shows. */
export function stepOnHost(
  ui: UiDraft,
  timeline: Timeline,
  matches: Matches,
  direction: 1 | -1,
): void {
  const host = selectedHost(ui, timeline);
  let to = timeline.onHost(ui.cursor, host, direction);
  while (to >= 0 && !matches.test(to)) to = timeline.onHost(to, host, direction);
  jump(ui, timeline, to, `no ${wordFor(direction)} event on ${host}`);
}

/** Selects the next line of real logs that reports trouble, and that the filter shows. */
export function toError(
  ui: UiDraft,
  timeline: Timeline,
  matches: Matches,
  direction: 1 | -1,
): void {
  let to = matches.beyond(ui.cursor, direction);
  while (to >= 0 && !isTroubleLine(timeline.store, to)) to = matches.beyond(to, direction);
  jump(
    ui,
    timeline,
    to,
    `no ${wordFor(direction)} line in this list reports an error or a warning`,
  );
}

export function stepOfKind(ui: UiDraft, timeline: Timeline, direction: 1 | -1): void {
  const kind = timeline.store.kind(ui.cursor);
  const to = ui.cursor < 0 ? -1 : timeline.ofKind(ui.cursor, kind, direction);
  jump(ui, timeline, to, `no ${wordFor(direction)} ${kind}`);
}

export function toLandmark(ui: UiDraft, timeline: Timeline, of: Landmark, direction: 1 | -1): void {
  const none = `no ${wordFor(direction)} ${of === "leader" ? "change of leader" : of}`;
  if (of === "bookmark") {
    const marked = new Set(ui.bookmarks);
    for (const { seq } of ui.notes) marked.add(timeline.store.indexOfSeq(seq));
    const beyond = [...marked].filter((mark) => mark >= 0 && (mark - ui.cursor) * direction > 0);
    const nearest = beyond.sort((a, b) => (a - b) * direction)[0];
    jump(ui, timeline, nearest ?? -1, none);
    return;
  }
  const { marks } = timeline;
  const list: Indexes =
    of === "violation" ? marks.violations : of === "fault" ? marks.faults : marks.leaders;
  const to = direction === 1 ? list.after(ui.cursor) : list.before(ui.cursor);
  const hint = of === "violation" ? "; p shows the next problem" : "";
  jump(ui, timeline, to, `${none}${hint}`);
}

/** Number of records that are searched for effects. */
export const EFFECTS_AHEAD_MAX = 20_000;

export function toCause(ui: UiDraft, timeline: Timeline): void {
  if (ui.cursor < 0) return;
  const history = subjectsOf(timeline).has("daemons") ? daemonHistoryOf(timeline) : null;
  const step = history?.causeOf(ui.cursor) ?? -1;
  if (step >= 0 || history?.messages.receivedBy(ui.cursor) !== undefined) {
    jump(ui, timeline, step, "the step that sent this message is not in this log");
  } else if (timeline.store.cause(ui.cursor) === null) {
    ui.message = "this event has no cause in the log: it came from outside";
  } else {
    const record = timeline.causes.of(ui.cursor).causes.find((cause) => cause.index >= 0);
    jump(ui, timeline, record?.index ?? -1, "no record of this log led to this event");
  }
}

/** Selects the first record that the selected one caused. */
export function toEffect(ui: UiDraft, timeline: Timeline): void {
  const { store } = timeline;
  if (ui.cursor < 0) return;
  if (store.kind(ui.cursor) === "host.daemon-stepped") {
    const step = daemonHistoryOf(timeline).effectOf(ui.cursor);
    jump(ui, timeline, step, "this step led to no other step of the log");
    return;
  }
  const seq = store.seq(ui.cursor);
  const end = Math.min(store.length, ui.cursor + EFFECTS_AHEAD_MAX);
  let to = ui.cursor + 1;
  while (to < end && store.cause(to) !== seq) to++;
  jump(ui, timeline, to < end ? to : -1, "this event caused no record of the log");
}

/**
 * Goes to `#seq`, `@time`, a time without `@`, or `50%`. If the log doesn't store the `seq`, it selects the
 * record before. A time of day without `@` is one of the clock that the screen shows, on the nearest day.
 */
export function goTo(ui: UiDraft, timeline: Timeline, text: string): void {
  const seq = /^#(\d+)$/.exec(text)?.[1];
  const at = seq === undefined ? timeOf(text, timeline, ui.clock) : null;
  if (seq !== undefined) {
    moveTo(ui, timeline, timeline.store.indexUpToSeq(Number(seq)));
    ui.playing = false;
    if (timeline.store.seq(ui.cursor) !== Number(seq))
      ui.message = `#${seq} is not in the log; moved to the record before it`;
  } else if (at !== null) {
    moveTo(ui, timeline, timeline.seekTime(at));
    ui.playing = false;
    ui.clock = Math.max(ui.clock, Math.min(at, timeline.duration));
    const end = `the log ends ${formatDuration(at - timeline.duration)} earlier`;
    ui.message = at > timeline.duration ? end : `at ${clockOf(timeline.header).format(ui.clock)}`;
  } else ui.message = `invalid position: ${text} (try @12.5s, @1:02:03, #1234 or 50%)`;
}

function timeOf(text: string, timeline: Timeline, now: Micros): Micros | null {
  const percent = /^(\d+(?:\.\d+)?)%$/.exec(text)?.[1];
  if (percent !== undefined) return Math.floor((timeline.duration * Number(percent)) / 100);
  // A time just after the last record means the end, and not the day before.
  const meant = timesMeant(timeline.header, text, timeline.duration + HOUR);
  if ("reason" in meant) return null;
  const times = meant.times.map((at) => Math.max(0, at));
  return times.sort((a, b) => Math.abs(a - now) - Math.abs(b - now))[0] ?? null;
}

/** The name of the selected host; "" without one. */
export function selectedHost({ host }: UiState, timeline: Timeline): string {
  const history = ServiceHistory.of(timeline);
  return (history?.host(history.ids[host] ?? "") ?? timeline.latest.hosts[host])?.name ?? "";
}
