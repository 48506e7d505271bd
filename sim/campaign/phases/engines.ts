/** Moves a program that its own engine cannot judge to the native one. */
import { programNames } from "../../../core/host/index.js";
import type { Parsed } from "../../../core/kernel/index.js";
import {
  isGoProgram,
  nativeEngineOf,
  type PluginSpec,
  runsGoTests,
  type Scenario,
  withSpins,
} from "../../scenario/index.js";
import { loadPlugins } from "../../simulation/index.js";
import type { Tally } from "./tally.js";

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

/** After a first run that has failed, the scenario with one more native program, or after a spin with its place; null if that could not help. */
export async function withFitterEngine({
  subject: { scenario },
  doubts,
  tested,
}: Tally): Promise<Scenario | null> {
  const { programs = [], workload } = scenario;
  const spins = tested.programs.flatMap((program) => program.spins ?? []);
  if (spins.length > 0) return withSpins(scenario, spins);
  if (doubts?.difference !== null || doubts.gatedSeed !== undefined || workload === undefined)
    return null;
  const names = programNames(programs.map(({ module }) => module));
  for (const [index, program] of programs.entries()) {
    if (program.engine !== undefined) continue;
    const [addon] = tested.programs.find(({ name }) => name === names[index])?.stoppedAddons ?? [];
    const reason =
      addon === undefined
        ? await lackOfCgo(program)
        : `its addon ${addon} makes file calls of its own`;
    const moved = reason === null ? null : withNative(scenario, program, reason);
    if (moved !== null && (await loadPlugins(moved)).ok) return moved;
  }
  return null;
}

/** Without cgo, a package such as go-sqlite3 builds as a stub that only returns errors. */
async function lackOfCgo({ module }: PluginSpec): Promise<string | null> {
  if (!isGoProgram(module)) return null;
  const [first] = await (await import("../../go/index.js")).packagesWithCgo(module);
  return first === undefined ? null : `its first run failed without the C code of ${first}`;
}
