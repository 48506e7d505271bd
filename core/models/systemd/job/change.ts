import type { ActiveState, Unit } from "../state/index.js";
import {
  activeState,
  affected,
  type ChangeFlags,
  type Dispatch,
  isActiveOrActivating,
  isActiveOrReloading,
  isAfter,
  isInactiveOrDeactivating,
  isInactiveOrFailed,
  jobOf,
} from "../state/index.js";
import { emergencyAction, triggersChanged } from "../unit/index.js";
import {
  checkBoundLater,
  checkUnneededLater,
  checkUpheldLater,
  processJob,
  triggerAll,
} from "./job.js";

/**
 * Handles a unit's change of state: updates its job and the units that depend on it (unit_notify).
 */
export function unitChanged(
  dispatch: Dispatch,
  unit: Unit,
  before: ActiveState,
  flags: ChangeFlags,
): void {
  const { now } = dispatch;
  const after = activeState(unit);
  if (isInactiveOrFailed(before) && !isInactiveOrFailed(after)) unit.inactiveExit = now;
  if (!isInactiveOrFailed(before) && isInactiveOrFailed(after)) unit.inactiveEnter = now;
  const job = jobOf(dispatch, unit.name);
  if (job === null || processJob(dispatch, job, after, flags)) {
    if (isInactiveOrFailed(before) && isActiveOrActivating(after)) {
      startRetroactively(dispatch, unit);
    } else if (isActiveOrActivating(before) && isInactiveOrDeactivating(after)) {
      stopRetroactively(dispatch, unit);
    }
  }
  if (!flags.willRestart) {
    if (before !== "failed" && after === "failed") triggerAll(dispatch, unit, "onFailure");
    if (!isInactiveOrFailed(before) && after === "inactive") {
      triggerAll(dispatch, unit, "onSuccess");
    }
  }
  triggersChanged(dispatch, unit);
  if (before !== "failed" && after === "failed") emergencyAction(dispatch, unit, "FailureAction");
  else if (!isInactiveOrFailed(before) && after === "inactive")
    emergencyAction(dispatch, unit, "SuccessAction");
  queueChecks(dispatch, unit, after);
}

/**
 * Queues checks of the units that depend on this one being active or inactive. They run after the
 * event.
 */
export function queueChecks(dispatch: Dispatch, unit: Unit, after: ActiveState): void {
  const { state } = dispatch;
  if (isInactiveOrFailed(after)) {
    for (const other of affected(state, unit, "checksUnneeded")) {
      checkUnneededLater(dispatch, other);
    }
    for (const other of affected(state, unit, "checksBound")) checkBoundLater(dispatch, other);
    checkUpheldLater(dispatch, unit);
  }
  if (isActiveOrReloading(after)) {
    for (const other of affected(state, unit, "checksUpheld")) checkUpheldLater(dispatch, other);
    checkUnneededLater(dispatch, unit);
    checkBoundLater(dispatch, unit);
  }
}

/** Starts the dependencies of a unit that became active without a job, and stops its conflicts. */
function startRetroactively(dispatch: Dispatch, unit: Unit): void {
  const { state } = dispatch;
  for (const [effect, mode] of [
    ["retroactiveStartReplace", "replace"],
    ["retroactiveStartFail", "fail"],
  ] as const) {
    for (const other of affected(state, unit, effect)) {
      if (isAfter(unit, other) || isActiveOrActivating(activeState(other))) continue;
      dispatch.queue("start", other, mode);
    }
  }
  for (const other of affected(state, unit, "retroactiveStopOnStart")) {
    if (!isInactiveOrDeactivating(activeState(other))) dispatch.queue("stop", other, "replace");
  }
}

/** Stops the units that are bound to a unit that became inactive without a job. */
function stopRetroactively(dispatch: Dispatch, unit: Unit): void {
  for (const other of affected(dispatch.state, unit, "retroactiveStopOnStop")) {
    if (!isInactiveOrDeactivating(activeState(other))) dispatch.queue("stop", other, "replace");
  }
}
