import { MILLISECOND, type Micros } from "../../../kernel/index.js";
import type { ExitStatuses, ServiceConfig } from "../config/index.js";
import type { ServiceRuntime } from "../state/index.js";
import { FOREVER } from "../unitfile/index.js";

/** Whether Restart= and its exceptions ask for a restart (service_shall_restart). */
export function shallRestart(runtime: ServiceRuntime, config: ServiceConfig): boolean {
  if (runtime.forbidRestart) return false;
  if (isAmong(config.restartPrevent, runtime.mainCode, runtime.mainSignal)) return false;
  if (isAmong(config.restartForce, runtime.mainCode, runtime.mainSignal)) return true;
  const { result } = runtime;
  switch (config.restart) {
    case "no":
      return false;
    case "always":
      return result !== "exec-condition";
    case "on-success":
      return result === "success";
    case "on-failure":
      return result !== "success" && result !== "exec-condition";
    case "on-abnormal":
      return result !== "success" && result !== "exit-code" && result !== "exec-condition";
    case "on-watchdog":
      return result === "watchdog";
    case "on-abort":
      return result === "signal" || result === "core-dump";
  }
}

/** Whether an exit code or signal is in the list. */
export function isAmong(list: ExitStatuses, code: number | null, signal: string | null): boolean {
  return (
    (code !== null && list.codes.includes(code)) ||
    (signal !== null && list.signals.includes(signal))
  );
}

/** The default accuracy of sd-event's timers. To save wakeups, they fire only at multiples of it. */
const TIMER_GRID: Micros = 250 * MILLISECOND;

/**
 * Extends RestartSec= to the next point of the timers' grid. The real grid has an offset that depends on the boot ID;
 * here it begins with the boot. A timer that is already due fires without a wakeup.
 */
export function delayOnGrid(uptime: Micros, delay: Micros): Micros {
  if (delay === 0 || delay === FOREVER) return delay;
  return Math.ceil((uptime + delay) / TIMER_GRID) * TIMER_GRID - uptime;
}
