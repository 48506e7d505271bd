import { dirname, join, relative } from "node:path";
import {
  locateModule,
  originOf,
  type Rerun,
  type RerunOptions,
  rerun,
} from "../../adapters/explain/rerun/index.js";
import type { LogReader } from "../../adapters/files/orlog/index.js";
import type { LogHeader, Parsed } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import { printable } from "../../core/view/index.js";
import type { RunOrigin } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { loadDotenvs, type PluginSpec, trialOf } from "../../sim/scenario/index.js";
import { loadPlugins } from "../../sim/simulation/index.js";
import { keepInput } from "../output/index.js";
import { accept, orRefuse, refuseIn } from "../terminal/refuse.js";
import { packagedCopies } from "./samples.js";

/**
 * Loads what it takes to execute the run of a log again. Ends the program if a plugin is missing. Does nothing for a
 * recording or an invalid header, which the caller reports.
 *
 * @param given - modules that the user has named
 * @param tests - the command that the user allows. One that only a log names could be anything
 */
export async function loadCodeOf(
  header: LogHeader,
  path: string,
  given: readonly string[] = [],
  tests?: string,
): Promise<void> {
  const origin = header.kind === "run" ? originOf({ header }, path) : null;
  if (origin?.ok === true) await loadCodeOfRun(origin.value, path, given, tests);
}

/** The command that a run starts again when it is repeated. */
export const commandOfRun = (scenario: Scenario): string | undefined =>
  trialOf(scenario)?.kind === "routes" || scenario.workload?.replay
    ? scenario.workload?.tests
    : undefined;

/** `loadCodeOf` for a run that has been read from the log at `path`. */
export async function loadCodeOfRun(
  { scenario }: Required<RunOrigin>,
  path: string,
  given: readonly string[],
  tests: string | undefined,
): Promise<void> {
  const moves: { readonly from: string; readonly to: string }[] = [];
  const { plugins = [], programs = [], workload } = scenario;
  const command = commandOfRun(scenario);
  if (command !== undefined && command !== tests)
    refuseIn(
      path,
      "a run that starts a command",
      "your consent to that command",
      `If you trust it, run: orrery verify ${quoteWord(path)} --tests ${printable(quoteWord(command))}`,
    );
  for (const spec of [plugins, programs, workload?.client ?? []].flat()) {
    const located = locateCode(spec, path, given);
    if (!located.ok) continue;
    keepInput(located.value);
    moves.push({ from: spec.module, to: located.value });
  }
  const dotenvs = loadDotenvs(scenario, ({ module }) => [
    join(dirname(path), ".env"),
    // A checkout that has moved has taken its .env along.
    ...moves.map(({ from, to }) => join(to, relative(from, module))),
  ]);
  for (const file of accept(dotenvs)) keepInput(file);
  accept(await loadPlugins(scenario, (spec) => locateCode(spec, path, given)));
}

/** As `locateModule`, and what comes with Orrery needs no consent. Its hash must fit too. */
export const locateCode = (
  spec: PluginSpec,
  path: string,
  given: readonly string[],
): Parsed<string> => locateModule(spec, path, [...given, ...packagedCopies(spec.module)]);

/** Executes the run of a log again, as `rerun` does. Ends the program if the log is not one of a run. */
export function rerunLog(reader: LogReader, path: string, options: RerunOptions = {}): Rerun {
  const origin = accept(originOf(reader, path));
  return orRefuse(() => rerun(reader, path, origin, options));
}
