import type { PathSpec } from "../config/index.js";
import type { FileChange, PathRuntime, StartOutcome, Unit, UnitResult } from "../state/index.js";
import {
  activeState,
  announce,
  belowLimit,
  type Dispatch,
  directoryHasEntries,
  isInactiveOrFailed,
  isStopPending,
  pathExists,
  pathMatches,
  triggeredUnit,
} from "../state/index.js";
import { showsOnTheWay } from "./file-change.js";

function setPathState(dispatch: Dispatch, unit: Unit, state: PathRuntime["state"]): void {
  if (unit.path === null) return;
  const before = activeState(unit);
  unit.path.state = state;
  announce(dispatch, unit);
  dispatch.changed(unit, before, { reloadFailed: false, willRestart: false });
}

/** Starts a path unit (path_start). */
export function startPath(dispatch: Dispatch, unit: Unit): StartOutcome {
  const { path, config } = unit;
  if (path === null || config.path === null) return "failed";
  if (triggeredUnit(dispatch, unit)?.load !== "loaded") return "failed";
  path.result = "success";
  enterWaiting(dispatch, unit, true, false);
  return "started";
}

/**
 * Restores a path unit after a daemon-reload (path_coldplug). It checks its paths as after a start,
 * unless its unit is active.
 */
export function coldplugPath(dispatch: Dispatch, unit: Unit, unitSeenDown: boolean): void {
  const { path } = unit;
  if (path?.state !== "waiting" && path?.state !== "running") return;
  const other = triggeredUnit(dispatch, unit);
  if (unitSeenDown && other !== undefined) lookForPaths(dispatch, unit, true);
  else enterWaiting(dispatch, unit, true, false);
}

/** Enters `dead` or `failed` (path_enter_dead). */
export function enterPathDead(dispatch: Dispatch, unit: Unit, result: UnitResult): void {
  if (unit.path === null) return;
  if (unit.path.result === "success") unit.path.result = result;
  setPathState(dispatch, unit, unit.path.result === "success" ? "dead" : "failed");
}

/**
 * Checks the paths (path_enter_waiting). The state becomes `running` if one triggers the unit,
 * otherwise `waiting`.
 */
function enterWaiting(dispatch: Dispatch, unit: Unit, initial: boolean, triggered: boolean): void {
  const { path, config } = unit;
  if (path === null || config.path === null) return;
  const other = triggeredUnit(dispatch, unit);
  if (other !== undefined && !isInactiveOrFailed(activeState(other))) {
    setPathState(dispatch, unit, "running");
    return;
  }
  lookForPaths(dispatch, unit, initial || triggered);
}

function lookForPaths(dispatch: Dispatch, unit: Unit, firstLook: boolean): void {
  const { path, config } = unit;
  if (path === null || config.path === null) return;
  for (const [index, spec] of config.path.specs.entries()) {
    if (isGood(dispatch, path, spec, index, firstLook)) {
      enterRunning(dispatch, unit);
      return;
    }
  }
  setPathState(dispatch, unit, "waiting");
}

/**
 * Whether a path triggers the unit (path_spec_check_good). PathChanged= needs an earlier check to
 * compare with.
 */
function isGood(
  dispatch: Dispatch,
  path: PathRuntime,
  spec: PathSpec,
  index: number,
  firstLook: boolean,
): boolean {
  const { state } = dispatch;
  switch (spec.kind) {
    case "PathExists":
      return pathExists(state, spec.path);
    case "PathExistsGlob":
      return pathMatches(state, spec.path);
    case "DirectoryNotEmpty":
      return directoryHasEntries(state, spec.path);
    case "PathChanged":
    case "PathModified": {
      const exists = pathExists(state, spec.path);
      const changed = exists !== path.existed.has(index);
      if (exists) path.existed.add(index);
      else path.existed.delete(index);
      return changed && !firstLook;
    }
  }
}

/** Starts the unit that the path triggers (path_enter_running). */
function enterRunning(dispatch: Dispatch, unit: Unit): void {
  const { path, config } = unit;
  if (path === null || config.path === null || isStopPending(dispatch, unit)) return;
  const { triggerInterval, triggerBurst } = config.path;
  if (!belowLimit(path.limit, triggerInterval, triggerBurst, dispatch.now)) {
    enterPathDead(dispatch, unit, "trigger-limit-hit");
    return;
  }
  const other = triggeredUnit(dispatch, unit);
  if (other === undefined || !dispatch.queue("start", other, "replace")) {
    enterPathDead(dispatch, unit, "resources");
    return;
  }
  setPathState(dispatch, unit, "running");
}

/** Handles an inotify event for a waiting path unit. */
export function pathFileChanged(dispatch: Dispatch, unit: Unit, change: FileChange): void {
  const { path, config } = unit;
  if (path?.state !== "waiting" || config.path === null) return;
  for (const [index, { kind, path: watched }] of config.path.specs.entries()) {
    const file = change.path;
    const own = file === watched || file.slice(0, file.lastIndexOf("/")) === watched;
    if (!own && !showsOnTheWay(dispatch.state, change, watched)) continue;
    const changes = kind === "PathChanged" || kind === "PathModified";
    // A path that did not exist isn't watched itself. Its creation is noticed by checking again.
    if (changes && own && path.existed.has(index)) enterRunning(dispatch, unit);
    else enterWaiting(dispatch, unit, false, false);
    return;
  }
}

/** The triggered unit changed its state or lost its job (path_trigger_notify). */
export function pathTriggerChanged(dispatch: Dispatch, unit: Unit, triggered: Unit): void {
  const { path } = unit;
  if (path === null || (path.state !== "waiting" && path.state !== "running")) return;
  if (triggered.startLimitHit) {
    enterPathDead(dispatch, unit, "unit-start-limit-hit");
    return;
  }
  if (needsLook(path, triggered)) dispatch.deferred.push({ kind: "path", unit: unit.name });
}

/** Checks the paths again after a change of the triggered unit. */
export function checkPaths(dispatch: Dispatch, unit: Unit): void {
  const { path } = unit;
  const triggered = triggeredUnit(dispatch, unit);
  if (path === null || triggered === undefined) return;
  if (path.state !== "waiting" && path.state !== "running") return;
  if (needsLook(path, triggered)) enterWaiting(dispatch, unit, false, true);
}

function needsLook(path: PathRuntime, triggered: Unit): boolean {
  if (triggered.job !== 0) return false;
  return (path.state === "running") === isInactiveOrFailed(activeState(triggered));
}
