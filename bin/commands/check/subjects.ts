import type { Subject } from "../../../sim/runs/index.js";
import {
  counterfactual,
  type Scenario,
  StartSecrets,
  variantOf,
} from "../../../sim/scenario/index.js";
import { INPUTS, inputOf, SERVED } from "../../flags/inputs.js";
import { wordsOf } from "../../flags/option-table.js";
import { type Options, withoutSecrets, wordsOfPrograms } from "../../flags/options.js";
import { refusePrograms } from "../../flags/program.js";
import { openWithProperties } from "../../flags/properties.js";
import { changeWords, loadCode, readScenario } from "../../flags/scenario.js";
import { CHANGES, type ScenarioFlags, VARIANTS } from "../../flags/scenario-options.js";
import { asTyped } from "../../input/samples.js";
import { scenarioNames, scenarioSize } from "../../input/scenarios.js";

/** A subject as the command line names it. */
export interface NamedSubject extends Subject {
  /** What the report calls it. */
  readonly name: string;
  /** The words of `orrery run` that choose it: the scenario or program first, then the options that change it. */
  readonly words: readonly string[];
  /** The options that choose its variant. */
  readonly variant: Pick<ScenarioFlags, "counterfactual" | "variant">;
}

/** Opens what is to be checked. Ends the program if it can't. The scenarios of the package are opened only when their turn comes. */
export async function openSubjects(
  paths: readonly string[],
  flags: Options,
): Promise<Iterable<NamedSubject>> {
  const input = inputOf(flags, paths);
  if (input === INPUTS.suite)
    return paths.length === 0 ? openPackagedSuite(flags) : openSuite(paths, flags);
  const { exec, properties: modules = [] } = flags;
  const [path = exec === undefined ? undefined : SERVED] = paths;
  const { scenario, properties } = await openWithProperties(path, flags);
  if (exec !== undefined) refusePrograms(scenario, path ?? SERVED);
  const words = [
    ...(input.hasPrograms ? wordsOfPrograms(withoutSecrets(flags, scenario)) : [path ?? ""]),
    ...modules.flatMap((module) => ["--properties", module]),
    ...wordsOf(VARIANTS, flags),
    ...changeWords(scenario, flags),
  ];
  const file = flags.procfile ?? flags.compose ?? flags.butane;
  const versions = (file === undefined ? (flags.programs ?? []) : [{ ...flags, file }]).map(
    ({ file, upgradeTo }) =>
      upgradeTo === undefined ? asTyped(file) : `${asTyped(file)} to ${asTyped(upgradeTo)}`,
  );
  const name = (exec && new StartSecrets().text(exec)) ?? (versions.join(" and ") || scenario.name);
  return [{ scenario, properties, name, words, variant: flags }];
}

/** Scenarios in which fleet's bugs show. They hold once the bugs are fixed. */
const SHOWS_BUGS = "fleet/history/";

/** Opens all scenarios that come with the package, each in the form that is meant to hold. */
function* openPackagedSuite(flags: ScenarioFlags): Iterable<NamedSubject> {
  // Short files are mostly cheap scenarios.
  for (const name of [...scenarioNames()].sort((a, b) => scenarioSize(a) - scenarioSize(b))) {
    const fixed = name.startsWith(SHOWS_BUGS) ? ["fleet_profile=fixed"] : [];
    yield* openEntries(name, { ...flags, safeguard: [...(flags.safeguard ?? []), ...fixed] });
  }
}

/** Opens scenarios for a suite. */
async function openSuite(
  paths: readonly string[],
  flags: ScenarioFlags,
): Promise<readonly NamedSubject[]> {
  const loaded: NamedSubject[] = [];
  for (const entry of paths.flatMap((path) => openEntries(path, flags)))
    loaded.push({ ...entry, scenario: await loadCode(entry.scenario) });
  return loaded;
}

/**
 * Opens a scenario, and with it its variants and its counterfactual, because each has expectations of its own. Flags that
 * choose one of them leave the others out.
 */
function openEntries(path: string, flags: ScenarioFlags): readonly NamedSubject[] {
  const common = [path, ...wordsOf(CHANGES, flags)];
  const scenario = readScenario(path, flags);
  const subjectOf = (chosen: Scenario | null, variant: NamedSubject["variant"]): NamedSubject[] => {
    if (chosen === null) return [];
    const words = [...common, ...wordsOf(VARIANTS, variant)];
    return [{ scenario: chosen, name: words.join(" "), words, variant }];
  };
  if (wordsOf(VARIANTS, flags).length > 0) return subjectOf(scenario, flags);
  return [
    ...subjectOf(scenario, {}),
    ...subjectOf(counterfactual(scenario), { counterfactual: true }),
    ...Object.keys(scenario.variants).flatMap((variant) =>
      subjectOf(variantOf(scenario, variant), { variant }),
    ),
  ];
}
