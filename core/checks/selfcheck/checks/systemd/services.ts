import { type Micros, SECOND } from "../../../../kernel/index.js";
import type { HostView, Report, Status } from "./step.js";
import { timeSpan, type UnitSettings } from "./unit-file.js";

/** What systemd.service(5) promises about the states of a service. */
export const SERVICE_INVARIANTS = {
  "systemd-phases": "a service runs all its commands, in order",
  "systemd-timeouts": "a service starts, reloads and stops within its timeouts, and may use them",
  "systemd-restart-policy": "Restart= decides which ends of a service restart it",
  "systemd-restart-delay": "a service restarts after RestartSec=, neither sooner nor later",
  "systemd-start-limit-holds": "a unit starts no more often than its start limit allows",
} as const;

type Invariant = keyof typeof SERVICE_INVARIANTS;

/** The states of a service in the order in which it passes through them. */
const ORDER = [
  "condition",
  "start-pre",
  "start",
  "start-post",
  "running",
  "stop",
  "stop-sigterm",
  "stop-post",
  "final-sigterm",
  "dead",
  "auto-restart",
] as const;

const SAME: Readonly<Record<string, (typeof ORDER)[number]>> = {
  exited: "running",
  reload: "running",
  "stop-watchdog": "stop-sigterm",
  "stop-sigkill": "stop-sigterm",
  "final-watchdog": "final-sigterm",
  "final-sigkill": "final-sigterm",
  failed: "dead",
};

const placeOf = (sub: string): number => ORDER.findIndex((each) => each === (SAME[sub] ?? sub));
const place = (sub: (typeof ORDER)[number]): number => ORDER.indexOf(sub);

/** Clocks drift, and hosts need a moment. */
const SLACK: Micros = 1.5 * SECOND;

/** Checks a service's change of state. */
export function checkServiceChange(
  { graph, systemd }: HostView,
  unit: string,
  from: Status,
  to: Status,
  isCalm: boolean,
  report: Report<Invariant>,
): void {
  const settings = graph.settings(systemd, unit);
  if (settings.commands.size === 0) return;
  const starts = from.sub === "dead" || from.sub === "failed" || from.sub === "auto-restart";
  const before = starts ? -1 : placeOf(from.sub);
  const after = placeOf(to.sub);
  // A start beyond its limit ends a service at once, also one that is still stopping.
  const isCutShort = systemd.units.get(unit)?.startLimitHit === true && to.active === "failed";
  const skipped = isCutShort ? null : skippedPhase(settings, before, after, from, to);
  if (skipped !== null) {
    report("systemd-phases", `${unit} went from ${from.sub} to ${to.sub} without ${skipped}`);
  }
  if (before >= 0 && after < before) {
    report("systemd-phases", `${unit} went back from ${from.sub} to ${to.sub}`);
  }
  checkDuration(settings, unit, from, to, isCalm, report);
}

/** The phase that a service has left out although its file has commands for it, or null. */
function skippedPhase(
  { commands, values }: UnitSettings,
  before: number,
  after: number,
  from: Status,
  to: Status,
): string | null {
  const has = (list: string) => (commands.get(list) ?? 0) > 0;
  const isBetween = (sub: (typeof ORDER)[number]) => place(sub) > before && place(sub) < after;
  const up = place("running");
  if (after <= up) {
    if (isBetween("condition") && has("ExecCondition")) return "ExecCondition=";
    if (isBetween("start-pre") && has("ExecStartPre")) return "ExecStartPre=";
    const waits = /^(oneshot|notify|forking|exec|dbus)$/.test(values.get("Type") ?? "");
    if (isBetween("start") && waits && has("ExecStart")) return "its start";
    if (isBetween("start-post") && has("ExecStartPost")) return "ExecStartPost=";
    return null;
  }
  if (before < 0 || to.result === "resources" || to.result === "start-limit-hit") return null;
  const wasUp = before === up && from.sub !== "reload";
  if (wasUp && isBetween("stop") && has("ExecStop") && to.result === "success") return "ExecStop=";
  if (isBetween("stop-post") && has("ExecStopPost")) return "ExecStopPost=";
  return null;
}

/** The commands and the timeout that a state can last for. */
const TIMED: Readonly<Record<string, readonly [commands: string, timeout: string]>> = {
  condition: ["ExecCondition", "TimeoutStartSec"],
  "start-pre": ["ExecStartPre", "TimeoutStartSec"],
  start: ["ExecStart", "TimeoutStartSec"],
  "start-post": ["ExecStartPost", "TimeoutStartSec"],
  reload: ["ExecReload", "TimeoutStartSec"],
  stop: ["ExecStop", "TimeoutStopSec"],
  "stop-sigterm": ["", "TimeoutStopSec"],
  "stop-sigkill": ["", "TimeoutStopSec"],
  "stop-post": ["ExecStopPost", "TimeoutStopSec"],
  "final-sigterm": ["", "TimeoutStopSec"],
  "final-sigkill": ["", "TimeoutStopSec"],
};

const DEFAULT_TIMEOUT: Micros = 90 * SECOND;

/** How long a state may last: for each of its commands, and for all of them. Null if unknown. */
export function timeLimit(
  { commands, values }: UnitSettings,
  sub: string,
): { readonly each: Micros; readonly all: Micros } | null {
  if (sub === "running") {
    const runtime = timeSpan(values.get("RuntimeMaxSec") ?? "infinity");
    // A reload doesn't begin it again.
    return runtime === null ? null : { each: 0, all: runtime };
  }
  const [list, setting] = TIMED[sub] ?? [];
  if (list === undefined || setting === undefined) return null;
  const isOneshot = values.get("Type") === "oneshot" || (commands.get("ExecStart") ?? 0) === 0;
  const text = values.get(setting) ?? values.get("TimeoutSec");
  const endless = setting === "TimeoutStartSec" && isOneshot;
  const read = text === undefined ? DEFAULT_TIMEOUT : timeSpan(text);
  if (read === null) return null;
  const each = (text === undefined && endless) || read === 0 ? Number.POSITIVE_INFINITY : read;
  return { each, all: each * Math.max(1, commands.get(list) ?? 1) };
}

function checkDuration(
  settings: UnitSettings,
  unit: string,
  from: Status,
  to: Status,
  isCalm: boolean,
  report: Report<Invariant>,
): void {
  const limit = timeLimit(settings, from.sub);
  if (limit === null) return;
  const lasted = to.since - from.since;
  const text = `${unit} was in ${from.sub} for ${(lasted / SECOND).toFixed(1)} s`;
  if (isCalm && lasted > limit.all * 1.01 + SLACK) report("systemd-timeouts", `${text}, too long`);
  const timedOut = to.result === "timeout" && from.result === "success";
  if (timedOut && lasted < limit.each * 0.99 - SLACK) {
    report("systemd-timeouts", `${text}, and that was its timeout`);
  }
}

/** Checks a service that has not changed its state: it must not stay in it for longer than its timeout. */
export function checkStay(
  { graph, systemd }: HostView,
  unit: string,
  { sub, since }: Status,
  at: Micros,
  report: Report<Invariant>,
): void {
  const limit = timeLimit(graph.settings(systemd, unit), sub);
  if (limit === null || at - since <= limit.all * 1.01 + SLACK) return;
  report("systemd-timeouts", `${unit} stays in ${sub}`);
}

/**
 * Whether a service restarts after it has ended with this result (the table in systemd.service(5)). Null if
 * that depends on more than the result.
 */
export function restarts({ values, commands }: UnitSettings, result: string): boolean | null {
  const others = ["RestartPreventExitStatus", "RestartForceExitStatus", "SendSIGKILL"];
  if (others.some((key) => values.has(key)) || commands.has("ExecCondition")) return null;
  const isClean = result === "success";
  const isKilled = result === "signal" || result === "core-dump";
  if (!isClean && !isKilled && !/^(exit-code|timeout|watchdog|oom-kill)$/.test(result)) return null;
  switch (values.get("Restart") ?? "no") {
    case "no":
      return false;
    case "always":
      return true;
    case "on-success":
      return isClean;
    case "on-failure":
      return !isClean;
    case "on-abnormal":
      return !isClean && result !== "exit-code";
    case "on-abort":
      return isKilled;
    case "on-watchdog":
      return result === "watchdog";
    default:
      return null;
  }
}

/** RestartSec=, or null if this reader doesn't know its form. */
export const restartDelay = ({ values }: UnitSettings): Micros | null =>
  timeSpan(values.get("RestartSec") ?? "100ms");

/** Counts the starts of one unit as StartLimitIntervalSec= and StartLimitBurst= do. */
export class StartCounter {
  #begin: Micros = Number.NEGATIVE_INFINITY;
  #count = 0;

  /** Notes a start. Returns false if the limit forbids it. */
  start({ values }: UnitSettings, at: Micros): boolean {
    const interval = timeSpan(
      values.get("StartLimitIntervalSec") ?? values.get("StartLimitInterval") ?? "10s",
    );
    const burst = Number(values.get("StartLimitBurst") ?? 5);
    if (interval === null || interval === 0 || burst === 0) return true;
    const passed = (at - this.#begin) / interval;
    if (passed > 1.01) {
      this.#begin = at;
      this.#count = 0;
    } else if (passed > 0.99 || this.#count < 0) {
      // It depends on the host's clock whether a new interval has begun. So the beginnings of the next ones are unknown
      // too, until a whole interval passes without a start.
      this.#begin = at;
      this.#count = Number.NEGATIVE_INFINITY;
    }
    this.#count++;
    return this.#count <= burst;
  }
}
