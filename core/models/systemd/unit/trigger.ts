import type { Unit } from "../state/index.js";
import { type Dispatch, linked } from "../state/index.js";
import { pathTriggerChanged } from "./path.js";
import { socketOf, socketTriggerChanged } from "./socket.js";
import { timerTriggerChanged } from "./timer.js";

/**
 * Notifies the timers, paths and sockets of a unit that changed its state or lost its job
 * (unit_trigger_notify).
 */
export function triggersChanged(dispatch: Dispatch, unit: Unit): void {
  for (const trigger of linked(dispatch.state, unit, "triggeredBy")) {
    const socket = socketOf(dispatch, trigger);
    if (trigger.timer !== null) timerTriggerChanged(dispatch, trigger, unit);
    else if (trigger.path !== null) pathTriggerChanged(dispatch, trigger, unit);
    else if (socket !== null) socketTriggerChanged(socket, unit);
  }
}
