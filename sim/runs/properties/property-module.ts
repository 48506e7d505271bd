import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { PluginSpec } from "../../scenario/index.js";
import { importUserModule } from "../../simulation/index.js";
import { namedProperty } from "./named-properties.js";
import { type Property, propertiesOf } from "./property.js";

/** The properties of a check. Functions cannot be sent to other threads or machines, so those need the modules. */
export interface PropertySet {
  readonly list: readonly Property[];
  /** The modules that export them, in order; null if they exist only in this thread. */
  readonly modules: readonly PluginSpec[] | null;
}

/** The properties of one module. */
export interface PropertyModule {
  readonly list: readonly Property[];
  readonly module: PluginSpec;
}

/** Verdicts refer to properties by position, so all threads and machines must join the modules in one order. */
export function joinProperties(parts: readonly PropertyModule[]): PropertySet {
  return { list: parts.flatMap(({ list }) => list), modules: parts.map(({ module }) => module) };
}

/** Imports the modules of a check, one after the other. @throws what a module throws */
export async function importPropertySet(modules: readonly PluginSpec[]): Promise<PropertySet> {
  const list: Property[] = [];
  for (const module of modules) list.push(...(await importProperties(module)).properties);
  return { list, modules };
}

/** Imports a module of properties, which runs its code once in each thread. @throws what the module throws */
export async function importProperties({ module }: PluginSpec): Promise<{
  readonly properties: readonly Property[];
  readonly exported: Readonly<Record<string, unknown>>;
}> {
  const named = namedProperty(module);
  const url = pathToFileURL(resolve(module)).href;
  const exported = await (named === null
    ? importUserModule(url, readFileSync(module, "utf8"))
    : importUserModule(`data:text/javascript,${encodeURIComponent(named)}`, named));
  return { properties: propertiesOf(exported), exported };
}
