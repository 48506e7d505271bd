import type { Micros, Out } from "../../../kernel/index.js";
import { type Dependency, EFFECTS, type Effect } from "../config/index.js";
import type { ActiveState } from "./client.js";
import type { FileChange } from "./file-change.js";
import { hashOrder } from "./hash-order.js";
import type { Job, ServiceState, SystemdState, Unit } from "./state.js";
import type { JobRequest, SystemdEffect, SystemdFact, UnitResult } from "./types.js";

/** Details of a unit's change of state (UnitNotifyFlags). */
export interface ChangeFlags {
  readonly reloadFailed: boolean;
  readonly willRestart: boolean;
}

/** The context of one dispatch: the state, the output, and the work that is still queued. */
export interface Dispatch {
  readonly state: SystemdState;
  readonly now: Micros;
  readonly out: Out<SystemdFact, SystemdEffect>;
  /** Units to check after the event. See `EFFECTS` for the kinds. */
  readonly unneeded: Set<string>;
  readonly upheld: Set<string>;
  readonly bound: Set<string>;
  /** Events that follow this one and its jobs. In systemd they are separate events. */
  readonly deferred: Deferred[];
  /** Jobs run so far in this dispatch. */
  jobsRun: number;
  /** A unit changed its active state, or its sub state within the same active state. */
  changed(unit: Unit, before: ActiveState, flags: ChangeFlags): void;
  /** Queues a job and the jobs it requires. Returns false if that is impossible. */
  queue(type: JobRequest["type"], unit: Unit, mode: JobRequest["mode"]): boolean;
  /** Queues the reloads that follow from a reload of this unit. */
  propagateReload(unit: Unit): void;
}

/** An event that follows immediately, but not within the event that caused it. */
export type Deferred =
  /** execve() of a Type=exec service succeeded. */
  | { readonly kind: "executed"; readonly unit: string; readonly pid: number }
  /** The last process of a unit ended. */
  | { readonly kind: "cgroup-empty"; readonly unit: string }
  /** A path unit checks its paths again after its unit changed. */
  | { readonly kind: "path"; readonly unit: string }
  /** A timer unit is already due. */
  | { readonly kind: "due"; readonly unit: string }
  /** A listening socket unit has pending traffic. */
  | { readonly kind: "traffic"; readonly unit: string }
  /** inotify reports a file. */
  | { readonly kind: "file"; readonly change: FileChange };

/**
 * The job functions that units call. They are passed in, because units cannot import the job
 * folder.
 */
export type DispatchHooks = {
  readonly changed: (
    dispatch: Dispatch,
    unit: Unit,
    before: ActiveState,
    flags: ChangeFlags,
  ) => void;
  readonly queue: (
    dispatch: Dispatch,
    type: JobRequest["type"],
    unit: Unit,
    mode: JobRequest["mode"],
  ) => boolean;
  readonly propagateReload: (dispatch: Dispatch, unit: Unit) => void;
};

/** Creates the context for one stimulus. */
export function createDispatch(
  state: SystemdState,
  now: Micros,
  out: Out<SystemdFact, SystemdEffect>,
  hooks: DispatchHooks,
): Dispatch {
  const dispatch: Dispatch = {
    state,
    now,
    out,
    unneeded: new Set(),
    upheld: new Set(),
    bound: new Set(),
    deferred: [],
    jobsRun: 0,
    changed: (unit, before, flags) => hooks.changed(dispatch, unit, before, flags),
    queue: (type, unit, mode) => hooks.queue(dispatch, type, unit, mode),
    propagateReload: (unit) => hooks.propagateReload(dispatch, unit),
  };
  return dispatch;
}

const SERVICE_ACTIVE: Readonly<Record<ServiceState, ActiveState>> = {
  dead: "inactive",
  condition: "activating",
  "start-pre": "activating",
  start: "activating",
  "start-post": "activating",
  running: "active",
  exited: "active",
  reload: "reloading",
  stop: "deactivating",
  "stop-watchdog": "deactivating",
  "stop-sigterm": "deactivating",
  "stop-sigkill": "deactivating",
  "stop-post": "deactivating",
  "final-watchdog": "deactivating",
  "final-sigterm": "deactivating",
  "final-sigkill": "deactivating",
  failed: "failed",
  "auto-restart": "activating",
};

/**
 * ActiveState of a service in a sub state. A Type=idle service is reported as active while it
 * starts.
 */
export function serviceActiveState(state: ServiceState, idle: boolean): ActiveState {
  const starting =
    state === "condition" || state === "start-pre" || state === "start" || state === "start-post";
  return idle && starting ? "active" : SERVICE_ACTIVE[state];
}

/** ActiveState of a unit. */
export function activeState(unit: Unit): ActiveState {
  if (unit.service !== null) {
    return serviceActiveState(unit.service.state, unit.config.service?.type === "idle");
  }
  switch (subState(unit)) {
    case "dead":
      return "inactive";
    case "failed":
      return "failed";
    case "mounting":
    case "mounting-done":
    case "start-pre":
    case "start-chown":
    case "start-post":
      return "activating";
    case "remounting":
    case "remounting-sigterm":
    case "remounting-sigkill":
      return "reloading";
    case "unmounting":
    case "unmounting-sigterm":
    case "unmounting-sigkill":
    case "stop-pre":
    case "stop-pre-sigterm":
    case "stop-pre-sigkill":
    case "stop-post":
    case "final-sigterm":
    case "final-sigkill":
      return "deactivating";
    default:
      return "active";
  }
}

/** SubState of a unit. */
export function subState(unit: Unit): string {
  const { service, timer, path, socket, mount } = unit;
  return (service ?? timer ?? path ?? socket ?? mount)?.state ?? (unit.active ? "active" : "dead");
}

/** Result= of a unit. Targets and slices cannot fail. */
export function resultOf(unit: Unit): UnitResult {
  const { service, timer, path, socket, mount } = unit;
  return (service ?? timer ?? path ?? socket ?? mount)?.result ?? "success";
}

/** Whether the unit is active or reloading. */
export const isActiveOrReloading = (state: ActiveState) =>
  state === "active" || state === "reloading";

/** Whether the unit is active, reloading or starting. */
export const isActiveOrActivating = (state: ActiveState) =>
  state === "active" || state === "reloading" || state === "activating";

/** Whether the unit is inactive or failed. */
export const isInactiveOrFailed = (state: ActiveState) =>
  state === "inactive" || state === "failed";

/** Whether the unit is inactive, failed or stopping. */
export const isInactiveOrDeactivating = (state: ActiveState) =>
  state === "inactive" || state === "failed" || state === "deactivating";

const NONE: readonly string[] = [];

/** Names of the units that this unit has a dependency on. */
export function edges(unit: Unit, kind: Dependency): Iterable<string> {
  return unit.edges.get(kind) ?? NONE;
}

/** Whether a unit has any dependency of a kind. */
export const hasEdges = (unit: Unit, kind: Dependency): boolean =>
  (unit.edges.get(kind)?.size ?? 0) > 0;

/**
 * The units that an effect of this unit's dependencies applies to. Returns a list, because the
 * graph may change while it is used.
 */
export function affected(state: SystemdState, unit: Unit, effect: Effect): Unit[] {
  const units: Unit[] = [];
  for (const kind of hashOrder(state, EFFECTS[effect])) units.push(...linked(state, unit, kind));
  return units;
}

/** The units that this unit has a dependency of a kind on. */
export function linked(state: SystemdState, unit: Unit, kind: Dependency): Unit[] {
  const units: Unit[] = [];
  for (const name of hashOrder(state, edges(unit, kind))) {
    const other = state.units.get(name);
    if (other !== undefined) units.push(other);
  }
  return units;
}

/** The unit that a timer, path or socket unit starts. */
export const triggeredUnit = (dispatch: Dispatch, unit: Unit): Unit | undefined =>
  linked(dispatch.state, unit, "triggers")[0];

/** Whether the unit is ordered after the other. */
export const isAfter = (unit: Unit, other: Unit) =>
  unit.edges.get("after")?.has(other.name) === true;

/**
 * systemd's rate limit (basic/ratelimit.c): at most `burst` events in a window that starts with the
 * first. An event at the very end belongs to the next window. Restarts on the timers' grid hit that
 * moment exactly, and a real service that did so went on restarting.
 */
export function belowLimit(
  limit: { begin: Micros | null; count: number },
  interval: Micros,
  burst: number,
  now: Micros,
): boolean {
  if (interval <= 0 || burst <= 0) return true;
  if (limit.begin === null || now - limit.begin >= interval) {
    limit.begin = now;
    limit.count = 1;
    return true;
  }
  if (limit.count >= burst) return false;
  limit.count++;
  return true;
}

/** Announces a unit whose state has changed since the last announcement (PropertiesChanged). */
export function announce(dispatch: Dispatch, unit: Unit): void {
  const { out } = dispatch;
  const active = activeState(unit);
  const sub = subState(unit);
  const result = resultOf(unit);
  const state = active === "failed" ? `${active} ${sub} ${result}` : `${active} ${sub}`;
  if (state === unit.announced || (unit.announced === "" && state === "inactive dead")) return;
  unit.announced = state;
  out.facts.push({ kind: "systemd.unit", unit: unit.name, load: unit.load, active, sub, result });
  out.effects.push({
    kind: "unit-changed",
    status: {
      name: unit.name,
      description: unit.config.description,
      loadState: unit.load,
      activeState: active,
      subState: sub,
    },
  });
}

/** The job of a unit, or null. Jobs of type nop don't count. */
export function jobOf(dispatch: Dispatch, unit: string): Job | null {
  const { units, jobs } = dispatch.state;
  return jobs.get(units.get(unit)?.job ?? 0) ?? null;
}

/** Whether a stop of the unit is queued (unit_stop_pending). */
export const isStopPending = (dispatch: Dispatch, unit: Unit) =>
  jobOf(dispatch, unit.name)?.type === "stop";
