import { counterfactual, type Scenario, variantOf } from "../../../sim/scenario/index.js";
import { loadCode, readScenario, type ScenarioFlags } from "../../flags/scenario.js";
import { scenarioNames, scenarioSize } from "../../input/scenarios.js";

/** A scenario of a suite, and the words that choose it on the command line. */
export interface SuiteEntry {
  readonly scenario: Scenario;
  readonly words: readonly string[];
  /** The options that choose its variant. */
  readonly variant: Pick<ScenarioFlags, "counterfactual" | "variant">;
}

/** Scenarios in which fleet's bugs show. They hold once the bugs are fixed. */
const SHOWS_BUGS = "fleet/history/";

/** Opens all scenarios that come with the package, each in the form that is meant to hold. */
export function* openPackagedSuite(flags: ScenarioFlags): Iterable<SuiteEntry> {
  // Short files are mostly cheap scenarios.
  for (const name of [...scenarioNames()].sort((a, b) => scenarioSize(a) - scenarioSize(b))) {
    const fixed = name.startsWith(SHOWS_BUGS) ? ["fleet_profile=fixed"] : [];
    yield* openEntries(name, { ...flags, safeguard: [...(flags.safeguard ?? []), ...fixed] });
  }
}

/** Opens scenarios for a suite. */
export async function openSuite(
  paths: readonly string[],
  flags: ScenarioFlags,
): Promise<readonly SuiteEntry[]> {
  const entries = paths.flatMap((path) => openEntries(path, flags));
  for (const { scenario } of entries) await loadCode(scenario);
  return entries;
}

/**
 * Opens a scenario, and with it its variants and its counterfactual, because each has expectations of its own. Flags that
 * choose one of them leave the others out.
 */
function openEntries(path: string, flags: ScenarioFlags): readonly SuiteEntry[] {
  const common = [path, ...changesOf(flags)];
  const scenario = readScenario(path, flags);
  const entries: SuiteEntry[] = [
    { scenario, words: [...common, ...choiceOf(flags)], variant: flags },
  ];
  if (choiceOf(flags).length > 0) return entries;
  const other = counterfactual(scenario);
  if (other !== null) {
    const words = [...common, "--counterfactual"];
    entries.push({ scenario: other, words, variant: { counterfactual: true } });
  }
  for (const name of Object.keys(scenario.variants)) {
    const variant = variantOf(scenario, name);
    if (variant !== null) {
      const words = [...common, "--variant", name];
      entries.push({ scenario: variant, words, variant: { variant: name } });
    }
  }
  return entries;
}

/** The options that choose a variant. */
export function choiceOf({ counterfactual: other, variant }: ScenarioFlags): readonly string[] {
  return [
    ...(other === true ? ["--counterfactual"] : []),
    ...(variant === undefined ? [] : ["--variant", variant]),
  ];
}

/** The options that change a scenario. */
export function changesOf({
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
