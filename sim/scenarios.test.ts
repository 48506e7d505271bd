import { expect, test } from "vitest";
import { counterfactual, judge, loadScenario, type Scenario } from "./index.js";
import { sampled, scenariosIn } from "./testing/sampled.js";

const names = scenariosIn("scenarios");

function load(name: string): Scenario {
  const loaded = loadScenario(`scenarios/${name}`);
  if (!loaded.ok) throw new Error(`${name} does not parse`);
  return loaded.value;
}

test.each(names)("%s parses without a word", (name) => {
  const loaded = loadScenario(`scenarios/${name}`);
  expect(loaded.ok ? loaded.warnings : loaded.diagnostics).toEqual([]);
});

// Would have caught a script that is waited for, that runs once, or whose failure is its host's.
test("script-as-user-data.yaml shows what becomes of scripts, whatever the seed", () => {
  for (const seed of sampled([1, 2, 3])) {
    const scenario = load("script-as-user-data.yaml");
    expect(judge({ scenario, seed })).toMatchObject({ failed: false, broken: [], crash: null });
  }
});

/** Incidents whose runs last seconds; the test of golden hashes shows that they happen. */
const INCIDENTS = sampled([
  "coreos-1838-two-reboots.yaml",
  "etcd-855-update-cascade.yaml",
  "etcd-863-replace-without-remove.yaml",
]);

// Would have caught a safeguard that is read and never used, and one that one of two writes got past.
test.each(INCIDENTS)("the counterfactual of %s prevents the incident", (name) => {
  const scenario = load(name);
  const other = counterfactual(scenario);
  if (other === null) throw new Error(`${name} has no counterfactual`);
  const verdict = judge({ scenario: other, seed: 1 });
  expect(verdict).toMatchObject({ failed: false, broken: [], crash: null });
});

// An expectation that holds with the safeguard and without it shows nothing.
test.each(INCIDENTS)("without its safeguard %s breaks its counterfactual", (name) => {
  const scenario = load(name);
  const other = counterfactual(scenario);
  if (other === null) throw new Error(`${name} has no counterfactual`);
  const unsafe = { ...other, safeguards: scenario.safeguards };
  expect(judge({ scenario: unsafe, seed: 1 }).broken).not.toEqual([]);
});
