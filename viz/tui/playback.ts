import type { Micros } from "../../core/kernel/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { moveTo } from "./moves.js";
import type { UiState } from "./ui-state.js";

/** Playback speed in thousandths, so that ¼ is an integer. */
export const SPEED_MIN = 250;
export const SPEED_MAX = 1_024_000;
/** With idle skip, pauses that would take longer than this in real time are skipped. */
const IDLE_SKIP_AFTER: Micros = 500_000;

export function togglePlay(ui: UiState, timeline: Timeline): UiState {
  if (ui.live) return { ...ui, live: false, message: "stopped following; end continues" };
  if (ui.playing) return { ...ui, playing: false, message: "" };
  const atEnd = ui.cursor >= timeline.length - 1;
  return { ...(atEnd ? moveTo(ui, timeline, -1) : ui), playing: timeline.length > 0, message: "" };
}

export function changeSpeed(ui: UiState, faster: boolean): UiState {
  const speed = faster ? ui.speed * 2 : ui.speed / 2;
  return { ...ui, speed: Math.min(SPEED_MAX, Math.max(SPEED_MIN, speed)), message: "" };
}

/** Lets real time pass during playback. */
export function tick(ui: UiState, elapsed: Micros, timeline: Timeline): UiState {
  if (!ui.playing) return ui;
  const next = timeline.store.at(Math.min(ui.cursor + 1, timeline.length - 1));
  const step = Math.floor((elapsed * ui.speed) / 1000);
  let clock = ui.clock + step;
  if (ui.idleSkip && next - ui.clock > (IDLE_SKIP_AFTER * ui.speed) / 1000) {
    clock = Math.max(clock, next);
  }
  if (clock >= timeline.duration) {
    return { ...moveTo(ui, timeline, timeline.length - 1), playing: false, message: "the end" };
  }
  const cursor = Math.max(ui.cursor, timeline.seekTime(clock));
  if (cursor === ui.cursor) return { ...ui, clock };
  return { ...ui, cursor, clock, detailScroll: 0 };
}
