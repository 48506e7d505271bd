import type { Counterfactual, Scenario, ScenarioChanges } from "../scenario.js";
import { type RawScenario, type RawVariant, scenarioSchema } from "../schema/schema.js";
import { ChangedValues } from "../yaml/changes.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { reportIssues } from "../yaml/issues.js";

type Values = Readonly<Record<string, unknown>>;

/**
 * Resolves the counterfactual and the variants of a scenario, each as a scenario of its own.
 *
 * @param written - the scenario's values as they are in the file, which `raw` has accepted
 */
export function resolveVariants(
  source: SourceDocument,
  written: unknown,
  raw: RawScenario,
  scenario: Scenario,
  resolve: (raw: RawScenario) => Scenario,
): Pick<Scenario, "counterfactual" | "variants"> {
  const values = written as Values;
  const read = (at: Path, variant: RawVariant, own: unknown): Counterfactual => {
    const { about, expect, ...changes } = own as Values;
    checkChanges(source, at, changes, scenario);
    const { counterfactual: _, variants: __, ...plain } = values;
    const merged = new ChangedValues(withoutTwins(plain, changes), { ...changes, expect }, at);
    const other = source.withChanges(merged.place, () => {
      const parsed = scenarioSchema.safeParse(merged.values);
      if (parsed.success) return resolve(parsed.data);
      reportIssues(source, merged.values, parsed.error.issues);
      return scenario;
    });
    return {
      about: variant.about.trim(),
      changes: differences(scenario, other),
      expect: other.expect,
    };
  };
  const all = values.variants as Values | undefined;
  return {
    counterfactual:
      raw.counterfactual === undefined
        ? null
        : read(["counterfactual"], raw.counterfactual, values.counterfactual),
    variants: Object.fromEntries(
      Object.entries(raw.variants).map(([name, variant]) => [
        name,
        read(["variants", name], variant, all?.[name]),
      ]),
    ),
  };
}

/** Reports a variant that changes nothing, and changed units that nothing mentions. */
function checkChanges(source: SourceDocument, at: Path, changes: Values, scenario: Scenario): void {
  const changed = Object.keys(changes);
  if (changed.length === 0) {
    const expected = "a change, such as safeguards, cloud_config, update or timeline";
    const found = "a variant without changes";
    source.report(at, "E_SCENARIO_MISSING_KEY", found, expected, "Add what differs.");
  }
  if (changed.includes("timeline") || changed.includes("operators")) return;
  const known = scenario.units.map(({ name }) => name);
  for (const name of Object.keys(changes.units ?? {})) {
    if (known.includes(name)) continue;
    const expected =
      known.length === 0 ? "a unit of the scenario, but it has none" : `one of ${known.join(", ")}`;
    const advice = "Declare the unit under the scenario's `units` too.";
    const path = [...at, "units", name];
    source.report(path, "E_SCENARIO_REFERENCE", `unit ${name}`, expected, advice, "key");
  }
}

/** Settings that a scenario may have in either of two places. */
const TWINS = ["pre_vote", "check_quorum"];

/** Removes settings of the scenario that the variant has in the other place. */
function withoutTwins(scenario: Values, changes: Values): Values {
  const result: Record<string, unknown> = { ...scenario };
  for (const [here, there] of [
    ["etcd", "safeguards"],
    ["safeguards", "etcd"],
  ] as const) {
    const set = Object.keys(changes[there] ?? {}).filter((key) => TWINS.includes(key));
    if (set.length === 0) continue;
    const kept = Object.entries(result[here] ?? {}).filter(([key]) => !set.includes(key));
    result[here] = Object.fromEntries(kept);
  }
  return result;
}

/** Returns the parts in which a scenario differs from another one. */
function differences(scenario: Scenario, other: Scenario): ScenarioChanges {
  const {
    name: _,
    about: __,
    expect: ___,
    counterfactual: ____,
    variants: _____,
    ...parts
  } = other;
  const changed = Object.entries(parts).filter(
    ([key, part]) => JSON.stringify(part) !== JSON.stringify(Reflect.get(scenario, key)),
  );
  return Object.fromEntries(changed);
}
