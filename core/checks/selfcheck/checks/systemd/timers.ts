import { type Micros, SECOND } from "../../../../kernel/index.js";
import type { HostView, Report } from "./step.js";
import { timeSpan } from "./unit-file.js";

/** What systemd.timer(5) promises. */
export const TIMER_INVARIANTS = {
  "systemd-timer-elapses": "a timer elapses when its settings say, neither sooner nor later",
} as const;

/** When a unit last left and entered the inactive state. */
export interface Life {
  left: Micros | null;
  ended: Micros | null;
}

/** What has happened to a timer since it was last started. */
export interface TimerLife {
  readonly started: Micros;
  /** It was started before in this boot, so triggers that count from the boot may be used up. */
  readonly again: boolean;
  elapsed: Micros | null;
}

/** The unit that a timer starts. */
export function timerUnit({ graph, systemd }: HostView, timer: string): string {
  const { values } = graph.settings(systemd, timer);
  return values.get("Unit") ?? timer.replace(/\.timer$/, ".service");
}

const SLACK: Micros = 1.5 * SECOND;
/** The drift of a host's clock decides which of two times comes first if they are closer than this. */
const CLOSE: Micros = 50_000;

/**
 * When a timer that waits since `waiting` elapses next, from the settings that count from an event. Infinity:
 * never. Null if that is not known.
 */
export function nextElapse(
  view: HostView,
  timer: string,
  life: TimerLife,
  booted: Micros,
  waiting: Micros,
  unit: Life,
): Micros | null {
  const { triggers } = view.graph.settings(view.systemd, timer);
  let next = Number.POSITIVE_INFINITY;
  for (const [setting, value] of triggers) {
    const span = timeSpan(value);
    if (span === null || setting === "OnCalendar") return null;
    const isOnce =
      setting === "OnActiveSec" || setting === "OnBootSec" || setting === "OnStartupSec";
    const from =
      setting === "OnActiveSec"
        ? life.started
        : isOnce
          ? booted
          : latest(life.elapsed, setting === "OnUnitActiveSec" ? unit.left : unit.ended);
    if (from === null) continue;
    if (isOnce && from !== life.started && life.again) return null;
    // Such a trigger fires once, and not at all if its time comes while the unit runs.
    const late = waiting - (from + span);
    if (isOnce && life.elapsed !== null && Math.abs(late) < CLOSE) return null;
    if (isOnce && life.elapsed !== null && late > 0) continue;
    next = Math.min(next, from + span);
  }
  return next;
}

function latest(left: Micros | null, right: Micros | null): Micros | null {
  return left === null ? right : right === null ? left : Math.max(left, right);
}

/** Checks that a timer has not elapsed too early, or that a waiting one is not late. */
export function checkElapse(
  timer: string,
  next: Micros | null,
  at: Micros,
  elapses: boolean,
  report: Report<keyof typeof TIMER_INVARIANTS>,
): void {
  if (next === null) return;
  const seconds = (time: Micros) => `${(time / SECOND).toFixed(1)} s`;
  if (elapses && at < next - SLACK) {
    const due = next === Number.POSITIVE_INFINITY ? "never" : `at ${seconds(next)}`;
    report("systemd-timer-elapses", `${timer} elapsed at ${seconds(at)}, but was due ${due}`);
  } else if (!elapses && at > next + 2 * SLACK) {
    report("systemd-timer-elapses", `${timer} was due at ${seconds(next)}, and still waits`);
  }
}
