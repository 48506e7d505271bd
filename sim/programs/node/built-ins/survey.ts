/** Compares the Node that is running with the catalog. */
import { builtinModules, createRequire } from "node:module";
import {
  GLOBALS,
  HARMLESS_MODULES,
  type Members,
  MODULES,
  REFUSED_MODULES,
  words,
} from "./catalog.js";

/** A function that programs must not call. */
interface Forbidden {
  readonly owner: object;
  readonly name: string;
  /** Its name in messages. */
  readonly what: string;
}

const require = createRequire(import.meta.url);

/** Undefined if this Node lacks the module, or does not offer it to threads. */
export function builtIn(id: string): object | undefined {
  try {
    return require(`node:${id}`);
  } catch {
    return undefined;
  }
}

/** Some getters throw, such as `process.connected` in a thread. */
export function isFunction(owner: object, name: string): boolean {
  try {
    return typeof Reflect.get(owner, name) === "function";
  } catch {
    return false;
  }
}

/** Whether a preloaded file or the runtime has assigned it: a global, or an override such as `process.on`. */
function isAssigned(owner: object, name: string): boolean {
  if (owner === globalThis) return Object.prototype.propertyIsEnumerable.call(owner, name);
  return name in Object(Object.getPrototypeOf(owner));
}

function forbiddenIn(
  prefix: string,
  owner: object | undefined,
  members: Members = {},
): Forbidden[] {
  if (owner === undefined) return [];
  const allowed = new Set([members.simulated, members.harmless, members.real].flatMap(words));
  return Object.getOwnPropertyNames(owner)
    .filter((name) => !allowed.has(name) && !isAssigned(owner, name) && isFunction(owner, name))
    .map((name) => ({ owner, name, what: `${prefix}.${name}` }));
}

/** Lists the functions that the catalog refuses or lacks. */
export function forbiddenFunctions(): Forbidden[] {
  const listed = builtinModules.map((id) => id.replace(/^node:/, ""));
  const ids = [...new Set([...listed, ...Object.keys(MODULES), ...REFUSED_MODULES])];
  const inModules = ids
    .filter((id) => !HARMLESS_MODULES.includes(id) && !id.startsWith("internal/"))
    .flatMap((id) => {
      // Stored logs name both forms of `dns` alike.
      const prefix = id === "dns/promises" ? "dns" : id.replace("/", ".");
      return forbiddenIn(prefix, builtIn(id), MODULES[id]);
    });
  const inGlobals = Object.entries(GLOBALS).flatMap(([path, members]) => {
    const owner = path
      .split(".")
      .reduce<object | undefined>((outer, name) => Object(outer)[name], globalThis);
    return forbiddenIn(path, owner, members);
  });
  return [...inModules, ...inGlobals];
}
