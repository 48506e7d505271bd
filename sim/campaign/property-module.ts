import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { PluginSpec } from "../scenario/index.js";
import { importUserModule } from "../simulation/index.js";
import { namedProperty } from "./named-properties.js";
import { type Property, propertiesOf } from "./property.js";

/** The properties of a check. Functions cannot be sent to other threads or machines, so those need the module. */
export interface PropertySet {
  readonly list: readonly Property[];
  /** The module that exports them; null if they exist only in this thread. */
  readonly module: PluginSpec | null;
}

/** Imports a module of properties, which runs its code once in each thread. @throws what the module throws */
export async function importProperties({ module }: PluginSpec): Promise<{
  readonly properties: readonly Property[];
  readonly exported: Readonly<Record<string, unknown>>;
}> {
  const named = namedProperty(module);
  const exported = await (named === null
    ? importUserModule(pathToFileURL(resolve(module)).href, readFileSync(module, "utf8"))
    : importUserModule(`data:text/javascript,${encodeURIComponent(named)}`, named));
  return { properties: propertiesOf(exported), exported };
}
