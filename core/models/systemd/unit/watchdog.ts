import type { Micros } from "../../../kernel/index.js";
import type { Dispatch, ServiceRuntime, Unit } from "../state/index.js";
import { FOREVER } from "../unitfile/index.js";

/** The part of a service that the watchdog needs. */
interface Watched {
  readonly dispatch: Dispatch;
  readonly unit: Unit;
  readonly runtime: ServiceRuntime;
}

/** Name of the watchdog's timer. */
const timerOf = (unit: Unit) => `watchdog/${unit.name}`;

/** The program sent WATCHDOG=1, so the interval starts again (service_reset_watchdog). */
export function resetWatchdog(service: Watched): void {
  const { watchdog = 0 } = service.runtime;
  stopWatchdog(service);
  if (watchdog !== 0 && watchdog !== FOREVER) armWatchdog(service, watchdog);
}

/** Disables the watchdog (service_stop_watchdog). */
export function stopWatchdog({ dispatch, unit, runtime }: Watched): void {
  if (runtime.watchdogAt === undefined) return;
  dispatch.out.effects.push({ kind: "cancel-timer", timer: timerOf(unit) });
  delete runtime.watchdogAt;
}

/** Delays the watchdog: it expires after `delay` at the earliest. */
export function extendWatchdog(service: Watched, delay: Micros): void {
  const { dispatch, runtime } = service;
  const { watchdogAt } = runtime;
  if (watchdogAt === undefined || watchdogAt >= dispatch.now + delay) return;
  armWatchdog(service, delay);
}

function armWatchdog({ dispatch, unit, runtime }: Watched, delay: Micros): void {
  dispatch.out.effects.push({ kind: "arm-timer", timer: timerOf(unit), delay });
  runtime.watchdogAt = dispatch.now + delay;
}
