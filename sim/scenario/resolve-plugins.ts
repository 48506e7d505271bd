import { createHash } from "node:crypto";
import { dirname, join, sep } from "node:path";
import type { Includes } from "./include.js";
import type { Names } from "./names.js";
import type { PluginSpec, Scenario } from "./scenario.js";
import type { RawScenario } from "./schema.js";

/** Describes the module at `path`, whose content is `text`. Its line ends don't count, because checkouts change them. */
export function pluginSpecOf(path: string, text: string): PluginSpec {
  const hash = createHash("sha256").update(text.replaceAll("\r\n", "\n")).digest("hex");
  return { module: path.replaceAll(sep, "/"), hash };
}

/** Reads the modules of a scenario's plugins, without running them. `file` is the scenario's path. */
export function resolvePlugins(
  raw: RawScenario,
  includes: Includes,
  file: string,
): Pick<Scenario, "plugins"> {
  const plugins = raw.plugins.flatMap((name, i) => {
    const text = includes.file(["plugins", i], name);
    return text === null ? [] : pluginSpecOf(join(dirname(file), name), text);
  });
  return plugins.length === 0 ? {} : { plugins };
}

/** @param known - names of all invariants; without them, any name is accepted */
export function resolveSkipped(
  raw: RawScenario,
  names: Names,
  known: readonly string[] | undefined,
): Pick<Scenario, "skipInvariants"> {
  for (const [i, name] of raw.skip_invariants.entries()) {
    if (known?.includes(name) === false)
      names.unknown(["skip_invariants", i], "invariant", name, known);
  }
  return raw.skip_invariants.length === 0 ? {} : { skipInvariants: raw.skip_invariants };
}
