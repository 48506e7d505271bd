import {
  affordableInvariants,
  type Subject,
  suiteInvariants,
} from "../../../sim/campaign/index.js";
import { counterfactual, type Scenario, variantOf } from "../../../sim/scenario/index.js";
import { refusePrograms } from "../../flags/program.js";
import {
  hasPrograms,
  procfileOf,
  programsOf,
  wordsOfPrograms,
} from "../../flags/program-options.js";
import { openWithProperties } from "../../flags/properties.js";
import {
  excusedPrograms,
  loadCode,
  readScenario,
  type ScenarioFlags,
} from "../../flags/scenario.js";
import { withoutSecrets } from "../../flags/server-options.js";
import { asTyped } from "../../input/samples.js";
import { scenarioNames, scenarioSize } from "../../input/scenarios.js";
import { type CheckFlags, modeOf } from "./flags.js";

/** A subject as the command line names it. */
export interface NamedSubject extends Subject {
  /** What the report calls it. */
  readonly name: string;
  /** The words of `orrery run` that choose it: the scenario or program first, then the options that change it. */
  readonly words: readonly string[];
  /** The options that choose its variant. */
  readonly variant: Pick<ScenarioFlags, "counterfactual" | "variant">;
}

/** The cluster of `--exec` without a scenario. */
const SERVED = "serve-three";

/** Opens what is to be checked. Ends the program if it can't. The scenarios of the package are opened only when their turn comes. */
export async function openSubjects(
  paths: readonly string[],
  flags: CheckFlags,
): Promise<Iterable<NamedSubject>> {
  const mode = modeOf(paths, flags);
  if (mode === "suite")
    return paths.length === 0 ? openPackagedSuite(flags) : openSuite(paths, flags);
  const { exec, properties: modules = [] } = flags;
  const [path = exec === undefined ? undefined : SERVED] = paths;
  const { scenario, properties } = await openWithProperties(path, flags);
  if (exec !== undefined) refusePrograms(scenario, path ?? SERVED);
  const words = [
    ...(hasPrograms(flags) ? wordsOfPrograms(withoutSecrets(flags, scenario)) : [path ?? ""]),
    ...modules.flatMap((module) => ["--properties", module]),
    ...choiceOf(flags),
    ...changesOf(flags),
    ...excusedPrograms(scenario, flags).flatMap((name) => ["--allow-untested", name]),
  ];
  const invariants =
    exec === undefined ? (flags.invariants ?? affordableInvariants(scenario)) : "cluster";
  const versions = [procfileOf(flags) ?? programsOf(flags)]
    .flat()
    .map(({ file, upgradeTo }) =>
      upgradeTo === undefined ? asTyped(file) : `${asTyped(file)} to ${asTyped(upgradeTo)}`,
    );
  const name = exec ?? (versions.join(" and ") || scenario.name);
  return [{ scenario, invariants, properties, name, words, variant: flags }];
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
  const entries = paths.flatMap((path) => openEntries(path, flags));
  for (const { scenario } of entries) await loadCode(scenario);
  return entries;
}

/**
 * Opens a scenario, and with it its variants and its counterfactual, because each has expectations of its own. Flags that
 * choose one of them leave the others out.
 */
function openEntries(path: string, flags: ScenarioFlags): readonly NamedSubject[] {
  const common = [path, ...changesOf(flags)];
  const scenario = readScenario(path, flags);
  const subjectOf = (chosen: Scenario | null, variant: NamedSubject["variant"]): NamedSubject[] => {
    if (chosen === null) return [];
    const words = [...common, ...choiceOf(variant)];
    const { invariants = suiteInvariants(chosen) } = flags;
    return [{ scenario: chosen, invariants, name: words.join(" "), words, variant }];
  };
  if (choiceOf(flags).length > 0) return subjectOf(scenario, flags);
  return [
    ...subjectOf(scenario, {}),
    ...subjectOf(counterfactual(scenario), { counterfactual: true }),
    ...Object.keys(scenario.variants).flatMap((variant) =>
      subjectOf(variantOf(scenario, variant), { variant }),
    ),
  ];
}

/** The options that choose a variant. */
function choiceOf({ counterfactual: other, variant }: ScenarioFlags): readonly string[] {
  return [
    ...(other === true ? ["--counterfactual"] : []),
    ...(variant === undefined ? [] : ["--variant", variant]),
  ];
}

/** The options that change a scenario. */
function changesOf({
  safeguard = [],
  bug = [],
  skipInvariant = [],
  quietTime,
}: ScenarioFlags): readonly string[] {
  return [
    ...safeguard.flatMap((name) => ["--safeguard", name]),
    ...bug.flatMap((name) => ["--bug", name]),
    ...skipInvariant.flatMap((name) => ["--skip-invariant", name]),
    ...(quietTime === undefined ? [] : ["--quiet-time", quietTime]),
  ];
}
