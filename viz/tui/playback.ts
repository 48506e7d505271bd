import type { Micros } from "../../core/kernel/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import type { UiDraft } from "./draft.js";
import { moveTo } from "./moves.js";

/** Playback speed in thousandths, so that ¼ is an integer. */
export const SPEED_MIN = 250;
export const SPEED_MAX = 1_024_000;
/** With idle skip, pauses that would take longer than this in real time are skipped. */
const IDLE_SKIP_AFTER: Micros = 500_000;

export function togglePlay(ui: UiDraft, timeline: Timeline): void {
  if (ui.live) {
    ui.live = false;
    ui.message = "stopped following; end continues";
    return;
  }
  if (!ui.playing && ui.cursor >= timeline.length - 1) moveTo(ui, timeline, -1);
  ui.playing = !ui.playing && timeline.length > 0;
}

export function changeSpeed(ui: UiDraft, faster: boolean): void {
  const speed = faster ? ui.speed * 2 : ui.speed / 2;
  ui.speed = Math.min(SPEED_MAX, Math.max(SPEED_MIN, speed));
}

/** Lets real time pass during playback. */
export function tick(ui: UiDraft, elapsed: Micros, timeline: Timeline): void {
  if (!ui.playing) return;
  const next = timeline.store.at(Math.min(ui.cursor + 1, timeline.length - 1));
  const step = Math.floor((elapsed * ui.speed) / 1000);
  let clock = ui.clock + step;
  if (ui.idleSkip && next - ui.clock > (IDLE_SKIP_AFTER * ui.speed) / 1000) {
    clock = Math.max(clock, next);
  }
  if (clock >= timeline.duration) {
    moveTo(ui, timeline, timeline.length - 1);
    ui.playing = false;
    ui.message = "the end";
    return;
  }
  const cursor = Math.max(ui.cursor, timeline.seekTime(clock));
  if (cursor !== ui.cursor) ui.detailScroll = 0;
  ui.cursor = cursor;
  ui.clock = clock;
}
