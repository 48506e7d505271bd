import { resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  combinePlugins,
  MEANINGS,
  type Plugin,
  PluginError,
  problemOfPlugin,
  RETIRED_CHECKS,
} from "../../core/checks/cluster/index.js";
import { type Diagnostic, formatDiagnostic, type Parsed } from "../../core/kernel/index.js";
import { FACT_DESCRIPTIONS, FACT_KINDS } from "../../core/view/index.js";
import {
  errorIn,
  loadDotenvs,
  nearest,
  type PluginSpec,
  pluginSpecOf,
  readVerbatim,
  type Scenario,
  withAccepted,
} from "../scenario/index.js";
import { programsStartedIn } from "./daemons.js";
import { hasPath, loadProgram, notePath, programFilesOf } from "./programs.js";
import { importUserModule } from "./user-module.js";

/** The modules that this thread has loaded. Like Node's own cache of modules, it only grows. */
const modules = new Map<string, Plugin>();
/** Plugins that were passed as objects. */
const objects = new WeakMap<PluginSpec, Plugin>();

const keyOf = ({ module, hash }: PluginSpec): string => `${hash} ${module}`;
const loaded = (spec: PluginSpec): Plugin | undefined =>
  objects.get(spec) ?? modules.get(keyOf(spec));

/**
 * Returns the scenario with more plugins. A module, given by its path or URL, works everywhere once `loadPlugins` has loaded
 * it. An object works at once, but only in this thread, and `orrery verify` needs `--plugin` to repeat its runs.
 *
 * @throws PluginError if an object is no plugin, or a module cannot be read
 */
export function withPlugins(
  scenario: Scenario,
  plugins: readonly (Plugin | string | URL)[],
): Scenario {
  if (plugins.length === 0) return scenario;
  const all = [...(scenario.plugins ?? []), ...plugins.map(specOf)];
  return { ...scenario, plugins: all };
}

function specOf(plugin: Plugin | string | URL): PluginSpec {
  if (typeof plugin === "string" || plugin instanceof URL) {
    const path = typeof plugin === "string" ? plugin : fileURLToPath(plugin);
    const text = readVerbatim(path, "a plugin's module");
    if (text.ok) return pluginSpecOf(path, text.value);
    throw new PluginError(text.diagnostics.map(formatDiagnostic).join("\n"));
  }
  const problem = problemOfPlugin(plugin, isTaken);
  if (problem !== null) throw new PluginError(`found ${problem}; expected ${EXPECTED}`);
  const spec = { module: "", hash: "" };
  objects.set(spec, plugin);
  return spec;
}

const areaOf = (kind: string): string => kind.slice(0, kind.indexOf("."));
const isTaken = (kind: string): boolean =>
  Object.keys(FACT_DESCRIPTIONS).some((own) => areaOf(own) === areaOf(kind));

const EXPECTED = "a plugin with daemons, facts and invariants, or some of them";

/**
 * Loads the modules of a scenario's plugins, which runs their code, and of its programs. Call it once before the scenario's first run. Campaigns,
 * `cluster()` and the commands do that themselves.
 *
 * @param locate - returns the path of a module, for scenarios that come from elsewhere
 */
export async function loadPlugins(
  scenario: Scenario,
  locate: (spec: PluginSpec) => Parsed<string> = ({ module }) => ({
    ok: true,
    value: module,
    warnings: [],
  }),
): Promise<Parsed<Scenario>> {
  const { plugins = [] } = scenario;
  const programs = programFilesOf(scenario);
  for (const spec of [...plugins, ...programs]) {
    const isProgram = programs.includes(spec);
    if (isProgram ? hasPath(spec) : loaded(spec) !== undefined) continue;
    const path = locate(spec);
    if (!path.ok) return path;
    const problem = await (isProgram ? loadProgram : load)(spec, path.value);
    if (problem !== null) return { ok: false, diagnostics: [problem].flat() };
  }
  const dotenvs = loadDotenvs(scenario, (spec) => {
    const path = locate(spec);
    return path.ok ? [path.value] : [];
  });
  if (!dotenvs.ok) return dotenvs;
  if (plugins.length === 0) return { ok: true, value: scenario, warnings: [] };
  return examined.getOrInsertComputed(scenario, () => examine(scenario, plugins));
}

/** Each seed loads its scenario's plugins, and a seed of daemons takes hardly longer than this. */
const examined = new WeakMap<Scenario, Parsed<Scenario>>();

function examine(scenario: Scenario, plugins: readonly PluginSpec[]): Parsed<Scenario> {
  const problem = problemOfAll(scenario);
  if (problem !== null) return { ok: false, diagnostics: [problem] };
  return {
    ok: true,
    value: withAccepted(
      scenario,
      scenario.allowUntested ?? [],
      Object.keys(combinePlugins(pluginsOf(scenario)).invariants),
    ),
    warnings: plugins.flatMap((spec) => unusedIn(scenario, spec)),
  };
}

/** Warns of a plugin none of whose daemons a unit starts, because the runs would then hold without testing it. */
function unusedIn({ hosts, units, timeline }: Scenario, spec: PluginSpec): Diagnostic[] {
  const programs = (loaded(spec)?.daemons ?? []).map(({ program }) => program);
  const started = programsStartedIn([hosts, units, timeline]);
  if (programs.length === 0 || programs.some((program) => started.has(program))) return [];
  const similar = nearest(programs[0] ?? "", [...started]);
  const found = `no unit that starts the daemon ${programs.join(" or ")}`;
  const advice = similar === null ? "Add one." : `A unit starts ${similar}, which is not modelled.`;
  return [
    {
      ...refusal(
        spec.module || "plugins",
        found,
        `a unit with ExecStart=/…/${programs[0]}`,
        advice,
      ),
      severity: "warning",
    },
  ];
}

async function load(spec: PluginSpec, path: string): Promise<Diagnostic | null> {
  if (path === "") {
    return refusal(
      "plugins",
      "a plugin that was passed as an object",
      "a module",
      "Other threads need its path or URL.",
    );
  }
  const text = readVerbatim(path, "a plugin's module");
  if (!text.ok) return text.diagnostics[0] ?? null;
  if (pluginSpecOf(path, text.value).hash !== spec.hash) {
    return refusal(
      path,
      "a module that has changed",
      `the one with SHA-256 ${spec.hash}`,
      "Run the scenario again.",
    );
  }
  let plugin: unknown;
  try {
    // Without the query, Node would return what it has loaded before the file changed.
    const url = `${pathToFileURL(resolve(path)).href}?${spec.hash.slice(0, 8)}`;
    plugin = (await importUserModule(url, text.value)).default;
  } catch (error) {
    const found = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const advice = `Try it with: node ${path}`;
    return refusal(path, found, "a JavaScript module that Node can import", advice);
  }
  const problem = problemOfPlugin(plugin, isTaken);
  if (problem !== null) {
    return refusal(
      path,
      problem,
      `${EXPECTED}, as the default export`,
      "docs/reference/daemons.md has an example.",
    );
  }
  modules.set(keyOf(spec), plugin as Plugin);
  notePath(spec, path);
  return null;
}

/** Finds names that two plugins have, and names of invariants that none has. */
function problemOfAll(scenario: Scenario): Diagnostic | null {
  const file = scenario.plugins?.at(-1)?.module || "plugins";
  try {
    const plugins = pluginsOf(scenario);
    const { expect, skipInvariants = [] } = scenario;
    const references = [
      {
        what: "invariant",
        named: [
          ...expect.flatMap((each) => (each.kind === "invariant" ? each.name : [])),
          ...skipInvariants,
        ],
        known: [
          ...MEANINGS.keys(),
          ...RETIRED_CHECKS,
          ...Object.keys(combinePlugins(plugins).invariants),
        ],
      },
      {
        what: "kind of fact",
        named: expect.flatMap((each) => (each.kind === "facts" ? each.fact : [])),
        known: [...FACT_KINDS, ...plugins.flatMap(({ facts = {} }) => Object.keys(facts))],
      },
    ];
    for (const { known, named, what } of references) {
      const name = named.find((each) => !known.includes(each));
      if (name === undefined) continue;
      const meant = nearest(name, known);
      const advice = meant === null ? "Correct the name." : `Did you mean ${meant}?`;
      return refusal(
        file,
        `that the scenario names the ${what} ${name}`,
        "one of Orrery or of a plugin",
        advice,
      );
    }
    return null;
  } catch (error) {
    if (!(error instanceof PluginError)) throw error;
    return refusal(file, `that ${error.message}`, "each name once", "Rename it.");
  }
}

function refusal(file: string, found: string, expected: string, advice: string): Diagnostic {
  return errorIn(file, found, expected, advice, "E_PLUGIN");
}

/** Returns the plugins of a scenario, in its order. Throws a PluginError if one is not loaded. */
export function pluginsOf({ plugins = [] }: Scenario): readonly Plugin[] {
  return plugins.map((spec) => {
    const plugin = loaded(spec);
    if (plugin !== undefined) return plugin;
    throw new PluginError(
      `the plugin ${spec.module} is not loaded; call \`await loadPlugins(scenario)\` first`,
    );
  });
}
