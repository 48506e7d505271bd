import { expect, test } from "vitest";
import type { UpdateBug } from "../core/models/update/index.js";
import { judge, loadScenario, type Scenario } from "./index.js";
import { sampled } from "./testing/sampled.js";

const FOLDER = "scenarios/update";

function load(name: string): Scenario {
  const loaded = loadScenario(`${FOLDER}/${name}`);
  if (!loaded.ok) throw new Error(`${name} does not parse`);
  expect(loaded.warnings).toEqual([]);
  return loaded.value;
}

/** One bug of each program, and a scenario and an invariant that find it. */
const FOUND: readonly (readonly [UpdateBug, string, string])[] = [
  ["update-try-not-spent", "panic.yaml", "update-boot-choice"],
  ["update-good-too-early", "panic.yaml", "update-marked-good"],
  ["update-one-too-many", "rollout.yaml", "rollout-policy-kept"],
  ["update-halt-ignored", "halt.yaml", "rollout-policy-kept"],
  ["update-waves-ignored", "waves.yaml", "rollout-policy-kept"],
  ["update-skipped-release", "operators.yaml", "rollout-right-version"],
  ["update-hold-forever", "rollout.yaml", "rollout-refusals-justified"],
  ["update-lock-not-compared", "old-image.yaml", "reboot-lock-own"],
];

test.each(sampled(FOUND))("with %s, %s violates %s", (bug, name, invariant) => {
  const scenario = { ...load(name), bugs: [bug] };
  const violates = (seed: number) => judge({ scenario, seed }).broken.includes(invariant);
  expect([1, 2, 3].some(violates)).toBe(true);
});
