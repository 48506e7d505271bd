/** Moves a program that its own engine cannot judge to the native one. */
import { programNames } from "../../core/host/index.js";
import type { Parsed } from "../../core/kernel/index.js";
import type { Subject, TestedProgram } from "../../sim/runs/index.js";
import {
  hasCommands,
  isGoProgram,
  nativeEngineOf,
  type PluginSpec,
  readProgram,
  runsGoTests,
  type Scenario,
  stepsBefore,
  withSpins,
} from "../../sim/scenario/index.js";
import { loadPlugins } from "../../sim/simulation/index.js";
import type { Search, Tally } from "../search/index.js";

/** @param reason - why Orrery has chosen that engine; absent if the user has */
export function withNative(scenario: Scenario, program: PluginSpec, reason?: string): Scenario {
  const moved = {
    ...program,
    engine: program.engine ?? nativeEngineOf(program.module),
    ...(reason && { reason }),
  };
  return {
    ...scenario,
    programs: scenario.programs?.map((each) => (each === program ? moved : each)),
  };
}

const loadOnly = (scenario: Scenario, index: number): Promise<Parsed<Scenario>> =>
  loadPlugins({ ...scenario, programs: scenario.programs?.slice(index, index + 1) });

/** `loadPlugins`, but a Go program that does not build for WebAssembly is built for Linux. */
export async function loadWithFittingEngines(given: Scenario): Promise<Parsed<Scenario>> {
  let scenario = given;
  for (const [index, program] of (given.programs ?? []).entries()) {
    if (program.engine !== undefined || !isGoProgram(program.module) || runsGoTests(given))
      continue;
    const loaded = await loadOnly(scenario, index);
    if (loaded.ok) continue;
    const cause = /^that (the package .*)/.exec(loaded.diagnostics[0]?.found ?? "")?.[1];
    scenario = withNative(scenario, program, cause ?? "it does not build for WebAssembly");
    if (!(await loadOnly(scenario, index)).ok) return loaded;
  }
  return loadPlugins(scenario);
}

/** The phase that lets a check of one subject begin again if a program needs another engine, or has a spin. */
export async function findFitterEngine({ found }: Search): Promise<Subject | undefined> {
  const [only, second] = found.tallies;
  if (only === undefined || second !== undefined) return undefined;
  const scenario = await withFitterEngine(only);
  return scenario === null ? undefined : { ...only.subject, scenario };
}

/** How a run fails if an addon calls back from a real thread, as the asynchronous functions of bcrypt do. */
const STRAY = /after it had waited for something that is not simulated/;

/** After a stopped addon or a first run that has failed, the scenario with one more native program, or after a spin with its place; null if that could not help. */
export async function withFitterEngine({
  subject: { scenario },
  doubts,
  tested,
  firstFailed,
}: Tally): Promise<Scenario | null> {
  const { programs = [], workload } = scenario;
  const spins = [...tested.programs, tested.pods].flatMap((program) => program?.spins ?? []);
  if (spins.length > 0) return withSpins(scenario, spins);
  const hasStrayed = STRAY.test(firstFailed?.first?.detail ?? "");
  const contained = await withNativeAddons(scenario, tested.programs, hasStrayed);
  if (contained !== null) return contained;
  if (doubts?.difference !== null || doubts.gatedSeed !== undefined || workload === undefined)
    return null;
  for (const program of programs) {
    const reason = program.engine === undefined ? await lackOfCgo(program) : null;
    const moved = reason === null ? null : withNative(scenario, program, reason);
    if (moved !== null && (await loadPlugins(moved)).ok) return moved;
  }
  return null;
}

/**
 * Moves the programs whose addons were stopped. Null if there are none, or if they cannot run natively.
 *
 * @param hasStrayed - whether code has run outside of the simulated time, which any addon may have caused
 */
export async function withNativeAddons(
  given: Scenario,
  tested: readonly TestedProgram[],
  hasStrayed = false,
): Promise<Scenario | null> {
  const scenario = withAddonsMoved(given, tested, hasStrayed);
  return scenario !== given && (await loadPlugins(scenario)).ok ? scenario : null;
}

/** The same, whether or not this machine can run them. */
export function withAddonsMoved(
  given: Scenario,
  tested: readonly TestedProgram[],
  hasStrayed: boolean,
): Scenario {
  const { programs = [] } = given;
  const names = programNames(programs.map(({ module }) => module));
  let scenario = given;
  for (const { name, stoppedAddons: [stopped] = [], addons = [] } of tested) {
    const addon = stopped ?? (hasStrayed ? addons[0] : undefined);
    const server = programs[names.indexOf(name)];
    if (addon === undefined || server === undefined) continue;
    const reason = `its addon ${addon} ${stopped ? "could reach your real files and servers" : "works in real threads"}`;
    for (const program of nodeProgramsOf(given, server))
      scenario = withNative(scenario, program, reason);
  }
  return scenario;
}

const isInNodeEngine = ({ engine, module }: PluginSpec): boolean =>
  engine === undefined && !isGoProgram(module);

/** A Node server takes the commands before it along. Before any other server, those commands have loaded the addon. */
function nodeProgramsOf(scenario: Scenario, server: PluginSpec): PluginSpec[] {
  if (isInNodeEngine(server))
    return !hasCommands(scenario) && mayExportMain(server) ? [] : [server];
  const { programs = [] } = scenario;
  const steps = stepsBefore(scenario, server.module);
  return programs.filter((program) => steps.includes(program.module) && isInNodeEngine(program));
}

/** Only the Node engine calls the default export of a program. Natively, such a program would do nothing. */
function mayExportMain({ module }: PluginSpec): boolean {
  const text = readProgram(module);
  return !text.ok || /\bexport\s+default\b|\bas\s+default\b|\bmodule\.exports\s*=/.test(text.value);
}

/** Without cgo, a package such as go-sqlite3 builds as a stub that only returns errors. */
async function lackOfCgo({ module }: PluginSpec): Promise<string | null> {
  if (!isGoProgram(module)) return null;
  const [first] = await (await import("../../sim/go/index.js")).packagesWithCgo(module);
  return first === undefined ? null : `its first run failed without the C code of ${first}`;
}
