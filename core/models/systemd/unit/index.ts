/**
 * What each unit type does: how services, sockets, mounts, timers and paths start, run, stop and fail.
 * The functions follow systemd's own in src/core and name them in their comments.
 *
 * `startUnit`, `stopUnit` and `reloadUnit` are called for a job. They return a `StartOutcome`, which tells
 * the job whether it is done, in progress or has failed. Everything else handles an event, such as a
 * process that ended, an expired timeout, an sd_notify message, traffic on a socket or a changed file:
 *
 * ```ts
 * const service = serviceOf(dispatch, unit);
 * if (service !== null) serviceTimer(service);
 * ```
 *
 * Units never call the job functions directly. They announce changes through their `Dispatch`.
 */

export { canReload, reloadUnit, startUnit, stopUnit } from "./actions.js";
export { emergencyAction } from "./emergency.js";
export { changeFile, changeFileNow } from "./file-change.js";
export { coldplugMount, mountOf, mountProcessExited, mountTimer } from "./mount.js";
export { processNotified, watchdogExpired, watchdogMissed } from "./notify.js";
export { oomKilled } from "./oom.js";
export { checkPaths, coldplugPath, pathFileChanged } from "./path.js";
export { pidFileWritten } from "./pid-file.js";
export { hasProcesses, kill, releaseIdle } from "./process-table.js";
export {
  armTimer,
  executed,
  runtimeLeft,
  type Service,
  serviceOf,
  setState,
  TIMED,
} from "./service.js";
export { cgroupEmpty, processExited, processReady, serviceTimer } from "./service-events.js";
export { socketOf, socketsDrained, socketTraffic } from "./socket.js";
export { coldplugSocket, socketProcessExited, socketTimer } from "./socket-events.js";
export { clockChanged, coldplugTimer, elapseTimer } from "./timer.js";
export { triggersChanged } from "./trigger.js";
