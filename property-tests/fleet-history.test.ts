import { expect, test } from "vitest";
import { judge, loadScenario, type Scenario, variantOf } from "../sim/index.js";
import type { FleetProfile } from "../sim/scenario/spec/catalogue.js";
import { sampled, scenariosIn } from "../sim/testing/sampled.js";

/**
 * fleet's functional tests and its historical bugs, as scenarios. The scenario of a bug expects correct behaviour, so it fails
 * in profile `faithful` and passes in `fixed`. `npm run fleet-history` counts the failures over many seeds for
 * scenarios/fleet/history/README.md.
 */
const FUNCTIONAL = "scenarios/fleet/functional";
const HISTORY = "scenarios/fleet/history";

/** For bugs that only some seeds show: one of those seeds. */
const SHOWN_IN: Readonly<Record<string, number>> = { h04: 2, h06: 2, h09: 4, h16: 2 };

function load(folder: string, name: string, fleetProfile: FleetProfile): Scenario {
  const loaded = loadScenario(`${folder}/${name}`);
  if (!loaded.ok) throw new Error(`${name} does not parse`);
  expect(loaded.warnings).toEqual([]);
  const { value } = loaded;
  return { ...value, safeguards: { ...value.safeguards, fleetProfile } };
}

test.each(sampled(scenariosIn(FUNCTIONAL)))("functional: %s holds in every profile", (name) => {
  for (const profile of ["faithful", "documented", "fixed"] as const) {
    const scenario = load(FUNCTIONAL, name, profile);
    const variant = profile === "fixed" ? variantOf(scenario, "fixed") : null;
    const { broken, crash } = judge({ scenario: variant ?? scenario, seed: 1 });
    expect({ profile, broken, crash }).toEqual({ profile, broken: [], crash: null });
  }
});

test.each(sampled(scenariosIn(HISTORY)))(
  "history: %s shows in faithful and not in fixed",
  (name) => {
    const seed = SHOWN_IN[name.slice(0, 3)] ?? 1;
    expect(judge({ scenario: load(HISTORY, name, "faithful"), seed })).toMatchObject({
      failed: true,
      crash: null,
    });
    const { broken, crash } = judge({ scenario: load(HISTORY, name, "fixed"), seed });
    expect({ broken, crash }).toEqual({ broken: [], crash: null });
  },
);
