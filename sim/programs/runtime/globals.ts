/**
 * Gives each process its own globals. Its changes are taken away when another process gets the turn, and put back before its
 * next one. A `vm` context would be simpler, but in one `instanceof` fails for Node's objects.
 */
import { createRequire } from "node:module";
import { Baseline, type Properties, propertiesOf } from "./baseline.js";

/** A process, or the properties of a check. */
type Tenant = object;
type Snapshot = Map<object, Properties>;

/** The modules of Node that packages commonly patch. */
const MODULES = "crypto dns events fs fs/promises http https module net os timers util".split(" ");
/** Node keeps the listeners of an emitter in these, and they must agree. */
const LISTENERS: ReadonlySet<PropertyKey> = new Set(["_events", "_eventsCount"]);

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;

/** `globalThis`, its values, Node's modules, and the prototypes of their classes, each as it was before the last load. */
const builtIns = new Map<object, Baseline>();
/** The properties that each process has changed. They hold its own values while it waits, and the shared ones while it runs. */
const changes = new WeakMap<Tenant, Snapshot>();
/** The process whose globals are in place. */
let present: Tenant | null = null;
let sharedGlobals: Baseline;
/** All built-in objects before the present process loaded a module. Comparing them after every turn would take too long. */
let beforeLoad: readonly Baseline[] | null = null;

/** Returns the baseline, or a new one if its object has changed. */
function renewed(baseline: Baseline): Baseline {
  return baseline.isIntact ? baseline : new Baseline(baseline.owner);
}

/** Takes away the changes that `own` does not have yet, and adds them to it. */
function takeNewChanges(own: Snapshot, baseline: Baseline): void {
  const { owner, properties } = baseline;
  for (const key of baseline.changedKeys()) {
    if (LISTENERS.has(key) || own.get(owner)?.has(key)) continue;
    own.getOrInsert(owner, new Map()).set(key, put(owner, key, properties.get(key)));
  }
  baseline.isDoubtful = false;
}

/** Returns the property that it replaces. */
function put(
  owner: object,
  key: PropertyKey,
  property?: PropertyDescriptor,
): PropertyDescriptor | undefined {
  const replaced = getOwnPropertyDescriptor(owner, key);
  if (property === undefined) deleteProperty(owner, key);
  else defineProperty(owner, key, property);
  return replaced;
}

/** Puts the properties in place, and keeps those that they replace. */
function exchange(own: Snapshot): void {
  for (const [owner, properties] of own) {
    for (const [key, property] of properties) properties.set(key, put(owner, key, property));
  }
}

/** Puts the globals of a process in place. With null, the changes that follow are for all processes. */
export function switchGlobals(process: Tenant | null): void {
  if (process === present) return;
  if (present === null) {
    sharedGlobals = renewed(sharedGlobals);
  } else {
    const own = changes.get(present) as Snapshot;
    exchange(own);
    if (!sharedGlobals.isIntact) {
      takeNewChanges(own, sharedGlobals);
      // A script's `var` cannot be taken away.
      sharedGlobals = renewed(sharedGlobals);
    }
    for (const baseline of beforeLoad ?? []) {
      if (!baseline.isIntact) takeNewChanges(own, baseline);
    }
  }
  beforeLoad = null;
  present = process;
  if (process !== null) exchange(changes.getOrInsertComputed(process, () => new Map()));
}

/** Call it before a process runs a module, so that its patches of built-in objects are its own too. */
export function watchBuiltIns(): void {
  if (beforeLoad !== null) return;
  const own = present === null ? undefined : changes.get(present);
  const baselines: Baseline[] = [];
  for (const [owner, last] of builtIns) {
    // The earlier patches of this process are in place. They may have getters, and the next process will not have them.
    const isPatched = own?.has(owner) === true;
    const baseline = isPatched ? new Baseline(owner) : renewed(last);
    if (isPatched) baseline.isDoubtful = true;
    else if (baseline !== last) builtIns.set(owner, baseline);
    baselines.push(baseline);
  }
  beforeLoad = baselines;
}

/** Loads a file for all processes. It must not keep the patches of one, and all need the globals that it sets. */
export function withSharedGlobals<T>(load: () => T): T {
  const process = present;
  const wasWatching = beforeLoad !== null;
  switchGlobals(null);
  try {
    return load();
  } finally {
    switchGlobals(process);
    if (wasWatching) watchBuiltIns();
  }
}

/**
 * Calls `task` between two turns, with globals of its own. It still sees the patches of built-in objects that the present
 * process has made since the last switch, because finding those takes too long.
 */
export function withGlobalsOf<T>(tenant: Tenant, task: () => T): T {
  const process = present;
  const watched = beforeLoad;
  beforeLoad = null;
  switchGlobals(tenant);
  try {
    return task();
  } finally {
    switchGlobals(process);
    beforeLoad = watched;
  }
}

/** A property that is not configurable could never be taken away, and the next process would fail to define it. */
function removable(owner: object, key: PropertyKey, given: PropertyDescriptor): PropertyDescriptor {
  const baseline = builtIns.get(owner);
  if (baseline === undefined) return given;
  baseline.isDoubtful = true;
  if (owner === globalThis) sharedGlobals.isDoubtful = true;
  if (present === null) return given;
  if (getOwnPropertyDescriptor(owner, key)?.configurable === false) return given;
  return Object.create(given, { configurable: { value: true } });
}

function keepPropertiesRemovable(): void {
  for (const api of [Object, Reflect]) {
    const real: (...given: Parameters<typeof removable>) => unknown = api.defineProperty;
    Object.assign(api, {
      defineProperty: (owner: object, key: PropertyKey, given: PropertyDescriptor) =>
        real(owner, key, removable(owner, key, given)),
    });
  }
  const { defineProperties } = Object;
  Object.assign(Object, {
    defineProperties(owner: object, given: PropertyDescriptorMap): object {
      if (!builtIns.has(owner)) return defineProperties(owner, given);
      const all = { ...given };
      for (const key of ownKeys(all))
        Object.defineProperty(owner, key, all[key] as PropertyDescriptor);
      return owner;
    },
  });
}

/** Lists the built-in objects. Call it after the runtime has replaced what it simulates. */
export function installGlobals(): void {
  const require = createRequire(import.meta.url);
  const add = (value: unknown): void => {
    if (Object(value) === value) builtIns.set(value as object, new Baseline(value as object));
  };
  for (const owner of [globalThis, ...MODULES.map((name) => require(`node:${name}`))]) {
    add(owner);
    for (const [key, property] of propertiesOf(owner)) {
      if (owner === globalThis && typeof key === "string") add(property?.value);
      if (/^[A-Z]/.test(String(key))) add(property?.value?.prototype);
    }
  }
  const { stdout, stderr } = process;
  for (const owner of [process, stdout, stderr, performance, Buffer, require.extensions])
    add(owner);
  keepPropertiesRemovable();
  sharedGlobals = new Baseline(globalThis);
}
