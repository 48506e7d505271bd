import {
  DEPENDENCIES,
  type Dependency,
  emptyConfig,
  type UnitConfig,
  zeroService,
} from "../config/index.js";
import type { Limit, ServiceRuntime, SystemdState, Unit } from "../state/index.js";
import {
  activeState,
  announce,
  canonicalName,
  type Dispatch,
  edges,
  type Folders,
  findUnitFiles,
  hasFragment,
  listFolders,
} from "../state/index.js";
import { parseUnitName, type UnitName, type UnitType } from "../unitfile/index.js";
import { readUnit } from "./read-unit.js";

/** Loads a unit and everything it refers to. Returns null if the name is invalid. */
export function loadUnit(dispatch: Dispatch, alias: string): Unit | null {
  const { state } = dispatch;
  const name = canonicalName(state, alias);
  const known = state.units.get(name);
  if (known !== undefined && known.load !== "not-found") return known;
  const parsed = parseUnitName(name);
  if (parsed === null || parsed.instance === "") return null;
  const queue: string[] = [name];
  if (known !== undefined && !hasFragment(state, parsed)) return known;
  if (known === undefined) state.units.set(name, stub(parsed));
  const folders = listFolders(state);
  while (queue.length > 0) {
    const next = queue.shift();
    if (next !== undefined) loadOne(dispatch, folders, next, queue);
  }
  addTargetOrder(state);
  return state.units.get(name) ?? null;
}

function stub(name: UnitName): Unit {
  return {
    name: name.name,
    load: "not-found",
    config: emptyConfig(name.name),
    fragment: "",
    edges: new Map(),
    job: 0,
    nopJob: 0,
    service: name.type === "service" ? newService() : null,
    timer:
      name.type === "timer"
        ? { state: "dead", result: "success", next: null, lastTrigger: null, disabled: new Set() }
        : null,
    path:
      name.type === "path"
        ? { state: "dead", result: "success", existed: new Set(), limit: newLimit() }
        : null,
    socket:
      name.type === "socket"
        ? { state: "dead", result: "success", traffic: false, limit: newLimit() }
        : null,
    mount:
      name.type === "mount"
        ? { state: "dead", result: "success", mounted: false, reloadFailed: false, controlPid: 0 }
        : null,
    active: false,
    startLimit: newLimit(),
    startLimitHit: false,
    autoLimit: newLimit(),
    inactiveExit: null,
    inactiveEnter: null,
    announced: "",
  };
}

const newLimit = (): Limit => ({ begin: null, count: 0 });

function newService(): ServiceRuntime {
  return {
    state: "dead",
    result: "success",
    reloadResult: "success",
    mainPid: 0,
    controlPid: 0,
    mainPidKnown: false,
    mainCommand: null,
    controlCommand: null,
    mainCode: null,
    mainSignal: null,
    forbidRestart: false,
    restarts: 0,
    flushRestarts: false,
    willRestart: false,
  };
}

function loadOne(dispatch: Dispatch, folders: Folders, name: string, queue: string[]): void {
  const { state, out } = dispatch;
  const parsed = parseUnitName(name);
  const unit = state.units.get(name);
  if (parsed === null || unit === undefined) return;
  const files = findUnitFiles(state, parsed, folders);
  const read = readUnit(state, parsed, files);
  unit.load = read.load;
  unit.config = keepRunning(unit, read.config, state);
  unit.fragment = files.fragment;
  for (const what of read.config.unsupported) {
    out.facts.push({ kind: "systemd.unsupported", unit: name, what });
  }
  for (const { file, line, found } of read.config.ignored) {
    out.facts.push({ kind: "systemd.unit-file-ignored-line", unit: name, file, line, found });
  }
  if (unit.load !== "loaded" && unit.load !== "masked") return;
  const add = (kind: Dependency, other: string) => addEdge(state, unit, kind, other, queue);
  for (const { kind, unit: other } of read.config.dependencies) add(kind, other);
  for (const other of files.requires) add("requires", other);
  for (const other of files.wants) add("wants", other);
  if (unit.load === "masked") return;
  const triggered = triggeredBy(read.config);
  if (triggered !== null) {
    add("triggers", triggered);
    add("before", triggered);
  }
  addDefaults(unit, parsed, add);
  announce(dispatch, unit);
}

/** The unit that a timer, path or socket unit starts. */
function triggeredBy({ timer, path, socket }: UnitConfig): string | null {
  if (socket?.accept === true) return null;
  return timer?.unit ?? path?.unit ?? socket?.service ?? null;
}

/**
 * Settings for a running service whose file was removed: it continues, and is stopped with
 * systemd's defaults.
 */
function keepRunning(unit: Unit, config: UnitConfig, state: SystemdState): UnitConfig {
  if (config.service !== null || unit.service === null || unit.service.state === "dead") {
    return config;
  }
  const timeouts = { start: state.timeoutStart, stop: state.timeoutStop };
  return { ...config, service: zeroService(timeouts) };
}

/** The target that starts units of a type at boot. The units are ordered before it. */
const TYPE_TARGETS: Readonly<Partial<Record<UnitType, string>>> = {
  timer: "timers.target",
  path: "paths.target",
  socket: "sockets.target",
  mount: "local-fs.target",
};

/**
 * Adds the default dependencies, unless the unit sets DefaultDependencies=no (systemd.service(5)
 * and similar pages).
 */
function addDefaults(
  unit: Unit,
  name: UnitName,
  add: (kind: Dependency, other: string) => void,
): void {
  if (!unit.config.defaultDependencies || unit.name === "shutdown.target") return;
  const down = name.type === "mount" ? "umount.target" : "shutdown.target";
  add("conflicts", down);
  add("before", down);
  const target = TYPE_TARGETS[name.type];
  if (target !== undefined) add("before", target);
  if (name.type === "target" || name.type === "mount" || name.type === "slice") return;
  add("requires", "sysinit.target");
  add("after", "sysinit.target");
  if (name.type === "service") add("after", "basic.target");
}

/** Adds a dependency and its inverse, and queues the other unit for loading. */
function addEdge(
  state: SystemdState,
  unit: Unit,
  kind: Dependency,
  alias: string,
  queue: string[],
): void {
  const name = canonicalName(state, alias);
  if (name === unit.name) return;
  const parsed = parseUnitName(name);
  if (parsed === null || parsed.instance === "") return;
  let other = state.units.get(name);
  if (other === undefined) {
    other = stub(parsed);
    state.units.set(name, other);
    queue.push(name);
  }
  edgeSet(unit, kind).add(name);
  edgeSet(other, DEPENDENCIES[kind]).add(unit.name);
}

function edgeSet(unit: Unit, kind: Dependency): Set<string> {
  const present = unit.edges.get(kind);
  if (present !== undefined) return present;
  unit.edges.set(kind, new Set());
  // Read from the map again, because under immer the map returns a draft and not the set that
  // was put in.
  return unit.edges.get(kind) ?? new Set();
}

/**
 * Orders a target after the units it pulls in, unless DefaultDependencies=no is set on either side
 * or the reverse order is configured.
 */
function addTargetOrder(state: SystemdState): void {
  for (const target of state.units.values()) {
    if (target.load !== "loaded" || !target.name.endsWith(".target")) continue;
    if (!target.config.defaultDependencies) continue;
    for (const kind of TARGET_PULLS) {
      for (const name of target.edges.get(kind) ?? []) {
        const other = state.units.get(name);
        if (other === undefined || other.load !== "loaded") continue;
        if (!other.config.defaultDependencies) continue;
        if (target.edges.get("before")?.has(name) === true) continue;
        edgeSet(target, "after").add(name);
        edgeSet(other, "before").add(target.name);
      }
    }
  }
}

/** Dependencies of a target that also order it after the other unit. */
const TARGET_PULLS = ["requires", "requisite", "wants", "bindsTo", "upholds"] as const;

/** daemon-reload: reads all unit files again. Running units continue. */
export function reloadUnits(dispatch: Dispatch): void {
  const { state } = dispatch;
  const names = [...state.units.keys()].sort();
  for (const name of names) {
    const unit = state.units.get(name);
    if (unit !== undefined) unit.edges = new Map();
  }
  const queue = names;
  const folders = listFolders(state);
  while (queue.length > 0) {
    const next = queue.shift();
    if (next !== undefined) loadOne(dispatch, folders, next, queue);
  }
  addTargetOrder(state);
  // The new files may have removed what a job was waiting for, so every waiting job is checked
  // again.
  for (const job of state.jobs.values()) {
    if (job.state === "waiting") state.runQueue.add(job.id);
  }
}

const REFERENCES: readonly Dependency[] = [
  "requires",
  "requisite",
  "wants",
  "bindsTo",
  "partOf",
  "conflicts",
  "before",
  "after",
  "onFailure",
  "onSuccess",
  "triggers",
  "upholds",
  "propagatesReloadTo",
  "reloadPropagatedFrom",
  "propagatesStopTo",
  "stopPropagatedFrom",
];

/** Unloads units that are inactive, have no job and are not referenced (unit_gc_sweep). */
export function collectGarbage(state: SystemdState): void {
  const kept = new Set<string>();
  const queue: string[] = [];
  for (const unit of state.units.values()) {
    const needed = unit.job + unit.nopJob !== 0 || activeState(unit) !== "inactive";
    if (needed || state.refs?.has(unit.name) === true) queue.push(unit.name);
  }
  for (let name = queue.pop(); name !== undefined; name = queue.pop()) {
    if (kept.has(name)) continue;
    kept.add(name);
    const unit = state.units.get(name);
    if (unit === undefined) continue;
    for (const kind of REFERENCES) for (const other of edges(unit, kind)) queue.push(other);
  }
  for (const name of [...state.units.keys()]) {
    if (kept.has(name)) continue;
    const unit = state.units.get(name);
    if (unit === undefined) continue;
    for (const [kind, others] of unit.edges) {
      for (const other of others) {
        state.units.get(other)?.edges.get(DEPENDENCIES[kind])?.delete(name);
      }
    }
    state.units.delete(name);
  }
}
