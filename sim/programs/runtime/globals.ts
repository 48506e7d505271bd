/**
 * Gives each process its own globals. Its changes are taken away when another process gets the turn, and put back before its
 * next one. A `vm` context would be simpler, but in one `instanceof` fails for Node's objects.
 */
import { createRequire } from "node:module";

/** Undefined stands for a property that does not exist. */
type Properties = Map<PropertyKey, PropertyDescriptor | undefined>;
/** A process, or the properties of a check. */
type Tenant = object;
type Snapshot = Map<object, Properties>;

/** The modules of Node that packages commonly patch. */
const MODULES = "crypto dns events fs fs/promises http https module net os timers util".split(" ");
/** Node keeps the listeners of an emitter in these, and they must agree. */
const LISTENERS: ReadonlySet<PropertyKey> = new Set(["_events", "_eventsCount"]);

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;

const getterOf = Reflect.get(Object.prototype, "__lookupGetter__") as (key: PropertyKey) => unknown;

/** `globalThis`, its values, Node's modules, and the prototypes of their classes. */
const builtIns = new Set<object>();
/** The properties that each process has changed. They hold its own values while it waits, and the shared ones while it runs. */
const changes = new WeakMap<Tenant, Snapshot>();
/** The process whose globals are in place. */
let present: Tenant | null = null;
let sharedGlobals: Properties = new Map();
/** Of the shared globals. -1 if a property may have been added that `countGlobals` misses. */
let sharedCount = 0;
/** All built-in objects before the present process loaded a module. Comparing them after every turn would take too long. */
let beforeLoad: Snapshot | null = null;

function propertiesOf(owner: object): Properties {
  const properties: Properties = new Map();
  for (const key of ownKeys(owner)) properties.set(key, getOwnPropertyDescriptor(owner, key));
  return properties;
}

function changedKeys(owner: object, before: Properties): PropertyKey[] {
  let remaining = 0;
  const changed: PropertyKey[] = ownKeys(owner).filter((key) => {
    const old = before.get(key);
    if (old === undefined) return true;
    remaining++;
    const now = getOwnPropertyDescriptor(owner, key);
    return !Object.is(old.value, now?.value) || old.get !== now?.get;
  });
  if (remaining === before.size) return changed;
  return [...changed, ...[...before.keys()].filter((key) => !Object.hasOwn(owner, key))];
}

/** Counts the properties that an assignment can add. */
function countGlobals(): number {
  return Object.keys(globalThis).length + Object.getOwnPropertySymbols(globalThis).length;
}

/** Spares most turns `changedKeys`, which takes longer than they do. */
function areGlobalsShared(): boolean {
  const globals = globalThis as Record<PropertyKey, unknown>;
  for (const [key, { get, value } = {}] of sharedGlobals) {
    if (get ? getterOf.call(globals, key) !== get : !Object.is(globals[key], value)) return false;
  }
  return countGlobals() === sharedCount;
}

/** Takes away the changes that `own` does not have yet, and adds them to it. */
function takeNewChanges(own: Snapshot, owner: object, before: Properties): void {
  for (const key of changedKeys(owner, before)) {
    if (LISTENERS.has(key) || own.get(owner)?.has(key)) continue;
    own.getOrInsert(owner, new Map()).set(key, put(owner, key, before.get(key)));
  }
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
    sharedGlobals = propertiesOf(globalThis);
    sharedCount = countGlobals();
  } else {
    const own = changes.get(present) as Snapshot;
    exchange(own);
    if (sharedCount < 0 || !areGlobalsShared()) {
      takeNewChanges(own, globalThis, sharedGlobals);
      sharedCount = countGlobals();
    }
    for (const [owner, before] of beforeLoad ?? []) takeNewChanges(own, owner, before);
  }
  beforeLoad = null;
  present = process;
  if (process !== null) exchange(changes.getOrInsertComputed(process, () => new Map()));
}

/** Call it before a process runs a module, so that its patches of built-in objects are its own too. */
export function watchBuiltIns(): void {
  beforeLoad ??= new Map([...builtIns].map((owner) => [owner, propertiesOf(owner)]));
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
  if (present === null || !builtIns.has(owner)) return given;
  if (owner === globalThis) sharedCount = -1;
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
    if (Object(value) === value) builtIns.add(value as object);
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
}
