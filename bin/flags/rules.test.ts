import { expect, test } from "vitest";
import { follows } from "../../sim/scenario/index.js";
import type { Options } from "./options.js";
import { withRulesOfRun } from "./rules.js";

test.each([
  ["an options file", { optionsFile: "orrery.yaml" }, 3, true],
  ["an option of 0.6.0", { prepare: "migrate" }, 3, true],
  ["a printed command", { prepare: "migrate", rules: 3 as const }, 3, false],
  ["a command that 0.5.0 may have printed", {}, 2, false],
])("a run with %s has its rules, and maybe the corrections", (_, typed, number, isCorrected) => {
  const { rules, corrections } = withRulesOfRun(typed as Options);
  const scenario = { programRules: rules, corrections };
  expect(rules).toBe(number);
  expect(follows(scenario, "spares-vain-starts")).toBe(isCorrected);
  expect(follows(scenario, "restarts-as-docker")).toBe(false);
});
