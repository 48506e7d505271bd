import type { Micros } from "../../kernel/index.js";
import { queueChecks } from "./job/index.js";
import type { Limit, Unit } from "./state/index.js";
import { activeState, type Dispatch, hashOrder, triggeredUnit } from "./state/index.js";
import {
  armTimer,
  coldplugMount,
  coldplugPath,
  coldplugSocket,
  coldplugTimer,
  mountOf,
  runtimeLeft,
  type Service,
  serviceOf,
  socketOf,
  TIMED,
  triggersChanged,
} from "./unit/index.js";
import { FOREVER } from "./unitfile/index.js";

/**
 * Restores running units after a daemon-reload (manager_coldplug). systemd serializes the state of
 * its units, drops everything else, reads the files again and restores the units. Timeouts
 * therefore restart with the new settings, and units that are active or failed are treated as if
 * they had just become so.
 */
export function coldplug(dispatch: Dispatch): void {
  const back = new Set<string>();
  const { state } = dispatch;
  for (const name of [...hashOrder(state, state.units.keys())]) {
    const unit = state.units.get(name);
    if (unit === undefined) continue;
    if (state.reloadForgetsLimits === true) forgetLimits(unit);
    const service = serviceOf(dispatch, unit);
    if (service !== null) coldplugService(service);
    const socket = socketOf(dispatch, unit);
    if (socket !== null) coldplugSocket(socket);
    const mount = mountOf(dispatch, unit);
    if (mount !== null) coldplugMount(mount);
    coldplugTimer(dispatch, unit);
    // A path unit regards its unit as inactive until that one is restored.
    const triggered = triggeredUnit(dispatch, unit);
    if (triggered !== undefined) coldplugPath(dispatch, unit, !back.has(triggered.name));
    back.add(unit.name);
    const active = activeState(unit);
    if (active === "inactive") continue;
    triggersChanged(dispatch, unit);
    queueChecks(dispatch, unit, active);
  }
}

function forgetLimits(unit: Unit): void {
  const limits: (Limit | undefined)[] = [
    unit.startLimit,
    unit.autoLimit,
    unit.path?.limit,
    unit.socket?.limit,
  ];
  for (const limit of limits) {
    if (limit === undefined) continue;
    limit.begin = null;
    limit.count = 0;
  }
  unit.startLimitHit = false;
}

/**
 * Restores a service after a daemon-reload (service_coldplug). Its timeout follows the new
 * settings.
 */
function coldplugService(service: Service): void {
  const { runtime } = service;
  delete runtime.notified;
  if (TIMED.has(runtime.state)) armTimer(service, timeLeft(service));
}

/** How much longer the current state may last (service_coldplug_timeout). */
function timeLeft(service: Service): Micros {
  const { runtime, config, dispatch, unit } = service;
  const since = (from: Micros | null | undefined, limit: Micros): Micros =>
    limit === FOREVER ? FOREVER : Math.max(0, (from ?? dispatch.now) + limit - dispatch.now);
  switch (runtime.state) {
    case "condition":
    case "start-pre":
    case "start":
    case "start-post":
    case "reload":
      return since(runtime.stateSince, config.timeoutStart);
    case "running":
      return runtimeLeft(service);
    case "stop":
    case "stop-sigterm":
    case "stop-sigkill":
    case "stop-post":
    case "final-sigterm":
    case "final-sigkill":
      return since(runtime.stateSince, config.timeoutStop);
    case "stop-watchdog":
    case "final-watchdog":
      return since(runtime.stateSince, config.timeoutAbort);
    case "auto-restart":
      return since(unit.inactiveEnter, config.restartDelay);
    case "dead":
    case "exited":
    case "failed":
      return FOREVER;
  }
}
