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
import type { Matches } from "./filter.js";
import type { UiState } from "./ui-state.js";

export type Landmark = "violation" | "fault" | "leader" | "bookmark";

/** `later` or `earlier`. */
export function wordFor(direction: 1 | -1): string {
  return direction === 1 ? "later" : "earlier";
}

/** Selects a record. Playback continues from there. */
export function moveTo(ui: UiState, timeline: Timeline, index: number): UiState {
  const cursor = Math.max(-1, Math.min(timeline.length - 1, index));
  const clock = cursor < 0 ? 0 : timeline.store.at(cursor);
  // The list of messages follows the cursor.
  const unitScroll = ui.view === "daemons" ? 0 : ui.unitScroll;
  return { ...ui, cursor, clock, unitScroll, live: false, detailScroll: 0, message: "" };
}

/** Selects a record and stops playback, or shows a message if there is no such record. */
export function jump(ui: UiState, timeline: Timeline, index: number, otherwise: string): UiState {
  if (index < 0) return { ...ui, message: otherwise };
  return { ...moveTo(ui, timeline, index), playing: false };
}

/** Moves by a number of records that the filter shows. */
export function stepShown(ui: UiState, timeline: Timeline, matches: Matches, by: number): UiState {
  const direction = by > 0 ? 1 : -1;
  let to = ui.cursor;
  for (let left = Math.abs(by); left > 0; left--) {
    const next = matches.beyond(to, direction);
    if (next < 0 && matches.all) return moveTo(ui, timeline, direction * Infinity);
    if (next < 0) break;
    to = next;
  }
  const none = `no ${wordFor(direction)} event matches the filter; x removes it`;
  return to === ui.cursor ? { ...ui, message: none } : moveTo(ui, timeline, to);
}

/** Selects the next record of the selected host that the filter shows. */
export function stepOnHost(
  ui: UiState,
  timeline: Timeline,
  matches: Matches,
  direction: 1 | -1,
): UiState {
  const host = selectedHost(ui, timeline);
  let to = timeline.onHost(ui.cursor, host, direction);
  while (to >= 0 && !matches.test(to)) to = timeline.onHost(to, host, direction);
  return jump(ui, timeline, to, `no ${wordFor(direction)} event on ${host}`);
}

export function stepOfKind(ui: UiState, timeline: Timeline, direction: 1 | -1): UiState {
  const kind = timeline.store.kind(ui.cursor);
  const to = ui.cursor < 0 ? -1 : timeline.ofKind(ui.cursor, kind, direction);
  return jump(ui, timeline, to, `no ${wordFor(direction)} ${kind}`);
}

export function toLandmark(
  ui: UiState,
  timeline: Timeline,
  of: Landmark,
  direction: 1 | -1,
): UiState {
  const none = `no ${wordFor(direction)} ${of === "leader" ? "change of leader" : of}`;
  if (of === "bookmark") {
    const marked = new Set(ui.bookmarks);
    for (const { seq } of ui.notes) marked.add(timeline.store.indexOfSeq(seq));
    const beyond = [...marked].filter((mark) => mark >= 0 && (mark - ui.cursor) * direction > 0);
    const nearest = beyond.sort((a, b) => (a - b) * direction)[0];
    return jump(ui, timeline, nearest ?? -1, none);
  }
  const { marks } = timeline;
  const list: Indexes =
    of === "violation" ? marks.violations : of === "fault" ? marks.faults : marks.leaders;
  const to = direction === 1 ? list.after(ui.cursor) : list.before(ui.cursor);
  const hint = of === "violation" ? "; p shows the next problem" : "";
  return jump(ui, timeline, to, `${none}${hint}`);
}

/** Number of records that are searched for effects. */
export const EFFECTS_AHEAD_MAX = 20_000;

export function toCause(ui: UiState, timeline: Timeline): UiState {
  if (ui.cursor < 0) return ui;
  if (subjectsOf(timeline).has("daemons")) {
    const history = daemonHistoryOf(timeline);
    const step = history.causeOf(ui.cursor);
    if (step >= 0 || history.messages.receivedBy(ui.cursor) !== undefined)
      return jump(ui, timeline, step, "the step that sent this message is not in this log");
  }
  if (timeline.store.cause(ui.cursor) === null) {
    return { ...ui, message: "this event has no cause in the log: it came from outside" };
  }
  const { causes } = timeline.causes.of(ui.cursor);
  const record = causes.find((cause) => cause.index >= 0);
  return jump(ui, timeline, record?.index ?? -1, "no record of this log led to this event");
}

/** Selects the first record that the selected one caused. */
export function toEffect(ui: UiState, timeline: Timeline): UiState {
  const { store } = timeline;
  if (ui.cursor < 0) return ui;
  if (store.kind(ui.cursor) === "host.daemon-stepped") {
    const step = daemonHistoryOf(timeline).effectOf(ui.cursor);
    return jump(ui, timeline, step, "this step led to no other step of the log");
  }
  const seq = store.seq(ui.cursor);
  const end = Math.min(store.length, ui.cursor + EFFECTS_AHEAD_MAX);
  let to = ui.cursor + 1;
  while (to < end && store.cause(to) !== seq) to++;
  return jump(ui, timeline, to < end ? to : -1, "this event caused no record of the log");
}

/**
 * Goes to `#seq`, `@time`, a time without `@`, or `50%`. If the log doesn't store the `seq`, it selects the
 * record before. A time of day without `@` is one of the clock that the screen shows, on the nearest day.
 */
export function goTo(ui: UiState, timeline: Timeline, text: string): UiState {
  const seq = /^#(\d+)$/.exec(text)?.[1];
  if (seq !== undefined) {
    const moved = moveTo(ui, timeline, timeline.store.indexUpToSeq(Number(seq)));
    const exact = timeline.store.seq(moved.cursor) === Number(seq);
    return {
      ...moved,
      playing: false,
      message: exact ? "" : `#${seq} is not in the log; moved to the record before it`,
    };
  }
  const at = timeOf(text, timeline, ui.clock);
  if (at === null) {
    return { ...ui, message: `invalid position: ${text} (try @12.5s, @1:02:03, #1234 or 50%)` };
  }
  const moved = moveTo(ui, timeline, timeline.seekTime(at));
  const clock = Math.max(moved.clock, Math.min(at, timeline.duration));
  const beyond = at > timeline.duration;
  const end = `the log ends ${formatDuration(at - timeline.duration)} earlier`;
  const message = beyond ? end : `at ${clockOf(timeline.header).format(clock)}`;
  return { ...moved, clock, playing: false, message };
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
