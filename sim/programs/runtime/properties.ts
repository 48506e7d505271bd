/** Keeps a check's properties apart from the programs in whose thread they are evaluated. */
import { Console } from "node:console";
import { Writable } from "node:stream";
import { importPropertySet, type Property, wordOf } from "../../runs/index.js";
import type { PluginSpec } from "../../scenario/index.js";
import { switchGlobals, withGlobalsOf } from "./globals.js";
import { whileLoading } from "./strays.js";

const TENANT = {};

/** The caller prints this, because the thread's own output would get into the report, or be lost at its end. */
const printed: string[] = [];
const stdout = Object.assign(new Writable(), { write: (text: string) => printed.push(text) > 0 });
const ownConsole = new Console({ stdout, colorMode: false, ignoreErrors: false });

/** Returns what properties have written to the console since the last call. */
export function takePrinted(): string {
  return printed.splice(0).join("");
}

function isolated(property: Property): Property {
  const { holds } = property;
  // Ready-made properties are Orrery's own code, and need no more protection than the simulator.
  if (wordOf(holds) !== null) return property;
  return { ...property, holds: (now) => withGlobalsOf(TENANT, () => holds(now)) };
}

/** Call it between runs. @throws what the module throws */
export async function loadProperties(modules: readonly PluginSpec[]): Promise<Property[]> {
  switchGlobals(TENANT);
  Object.defineProperty(globalThis, "console", { value: ownConsole, writable: true });
  try {
    const { list } = await whileLoading(() => importPropertySet(modules));
    return list.map(isolated);
  } finally {
    switchGlobals(null);
    // The caller has loaded the module too, and has printed this already.
    takePrinted();
  }
}
