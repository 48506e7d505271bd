/** Finds the daemons and plugins that a log cannot name, because they were objects, among the exports of `--plugin`. */
import { resolve } from "node:path";
import { setImmediate } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { interceptRuns } from "../../../adapters/daemon/index.js";
import { locateModule } from "../../../adapters/explain/rerun/index.js";
import type { LogReader } from "../../../adapters/files/orlog/index.js";
import { type Plugin, problemOfPlugin } from "../../../core/checks/cluster/index.js";
import type { AnyDaemon } from "../../../core/host/index.js";
import type { LogHeader } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import { readVerbatim } from "../../../sim/scenario/index.js";
import { importUserModule, withPlugins } from "../../../sim/simulation/index.js";
import { accept, refuseIn } from "../../terminal/refuse.js";

type Origin = Required<RunOrigin>;

/** The definitions that may have written a log of `runDaemon`. Ends the program if there is none. */
export async function definitionsFor(
  header: LogHeader,
  path: string,
  files: readonly string[],
): Promise<AnyDaemon[]> {
  const program = textOf(header.origin, "daemon");
  const plugins = await pluginsIn(files);
  const daemons = new Set(plugins.flatMap(({ daemons = [] }) => daemons));
  const fitting = [...daemons].filter((daemon) => daemon.program === program);
  if (fitting.length === 0) refuseWithout(`the daemon ${program}`, path, files, plugins);
  return fitting as AnyDaemon[];
}

/** Whether a run had plugins that were passed as objects, as those of `cluster().daemon()` are. */
export const hasObjects = ({ scenario }: Origin): boolean =>
  scenario.plugins?.some(({ module }) => module === "") === true;

/** The run with each choice of exports that has its daemons. Ends the program if there is none. */
export async function originsWithObjects(
  origin: Origin,
  reader: LogReader,
  path: string,
  files: readonly string[],
): Promise<Origin[]> {
  const { scenario } = origin;
  const modules = scenario.plugins?.filter(({ module }) => module !== "") ?? [];
  const located = [...modules, ...(scenario.programs ?? [])].flatMap((spec) => {
    const found = locateModule(spec, path, files);
    return found.ok ? [found.value] : [];
  });
  const plugins = await pluginsIn(files.filter((file) => !located.includes(file)));
  const exported = new Set(plugins.flatMap(programsOf));
  const started = programsStarted(reader);
  const missing = started.find((program) => !exported.has(program));
  if (plugins.length === 0 || (missing !== undefined && modules.length === 0))
    refuseWithout(missing ? `the daemon ${missing}` : "the run's plugin", path, files, plugins);
  const choices = choicesOf(
    plugins,
    started.filter((program) => exported.has(program)),
  );
  if (choices.length === 0) refuseWithout("each daemon of the run once", path, files, plugins);
  const others = plugins.filter((plugin) => programsOf(plugin).length === 0);
  // The run may not have had the plugins without daemons.
  const all =
    others.length === 0 ? choices : [...choices.map((each) => [...each, ...others]), ...choices];
  return all.map((objects) => {
    const specs = withPlugins({ ...scenario, plugins: modules }, objects).plugins ?? [];
    return { ...origin, scenario: { ...scenario, plugins: specs } };
  });
}

const programsOf = ({ daemons = [] }: Plugin): string[] => daemons.map(({ program }) => program);

/** All sets of plugins that have each of these programs, and no program twice. */
function choicesOf(plugins: readonly Plugin[], [program, ...rest]: readonly string[]): Plugin[][] {
  if (program === undefined) return [[]];
  return plugins
    .filter((plugin) => programsOf(plugin).includes(program))
    .flatMap((chosen) => {
      const isOpen = (each: string): boolean => !programsOf(chosen).includes(each);
      const compatible = plugins.filter((plugin) => programsOf(plugin).every(isOpen));
      return choicesOf(compatible, rest.filter(isOpen)).map((others) => [chosen, ...others]);
    });
}

function programsStarted(reader: LogReader): string[] {
  const programs = new Set<string>();
  for (const { kind, data } of reader.records())
    if (kind === "host.daemon-started") programs.add(textOf(fieldsOf(data), "program"));
  return [...programs];
}

const isPlugin = (value: unknown): value is Plugin =>
  problemOfPlugin(value, () => false) === null && Object.keys(Object(value)).length > 0;

/** The plugins that these modules export, and then each daemon as a plugin of its own. */
async function pluginsIn(files: readonly string[]): Promise<Plugin[]> {
  const values = new Set<unknown>();
  for (const file of files) for (const value of await exportsOf(file)) values.add(value);
  const plugins = [...values].filter(isPlugin);
  const daemons = new Set([...values, ...plugins.flatMap(({ daemons = [] }) => daemons)]);
  return [
    ...plugins,
    ...[...daemons].map((daemon) => ({ daemons: [daemon] })).filter(isPlugin),
  ] as Plugin[];
}

/** What a module exports, and what it passes to `runDaemon`. */
async function exportsOf(file: string): Promise<unknown[]> {
  const text = accept(readVerbatim(file, "a module that exports a daemon"));
  const url = pathToFileURL(resolve(file)).href;
  const passed: unknown[] = [];
  // The interception stays, because the module may call `runDaemon` at any later time.
  const called = new Promise<void>((done) =>
    interceptRuns((definition) => {
      passed.push(definition);
      done();
    }),
  );
  try {
    // A module that awaits `runDaemon` never finishes.
    const module = await Promise.race([
      importUserModule(url, text),
      called.then(() => setImmediate({})),
    ]);
    const { default: main }: { readonly default?: unknown } = module;
    // The default export of CommonJS has all the others.
    const inMain = isPlugin(main) ? [] : Object.values(Object(main));
    return [...passed, ...Object.values(module), ...inMain];
  } catch (error) {
    const advice = `Try it with: node ${quoteWord(file)}`;
    return refuseIn(file, String(error), "a module that Node can import", advice, "E_PLUGIN");
  }
}

function refuseWithout(
  what: string,
  path: string,
  files: readonly string[],
  plugins: readonly Plugin[],
): never {
  if (files.length === 0) {
    const found = `an intact log whose steps cannot be repeated without the code of ${what}`;
    const advice = `Run: orrery verify ${quoteWord(path)} --plugin FILE`;
    refuseIn(path, found, "--plugin with a module that exports it", advice, "E_PLUGIN");
  }
  const programs = [...new Set(plugins.flatMap(programsOf))];
  const found = programs.length === 0 ? "no exported daemon" : `only ${programs.join(", ")}`;
  const advice = "Export what defineDaemon returns, under any name, or add another --plugin.";
  refuseIn(files.join(", "), found, `a module that exports ${what}`, advice, "E_PLUGIN");
}
