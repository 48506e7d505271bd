import { expect, test } from "vitest";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { judge } from "../../sim/index.js";
import { scenarioOf } from "../../sim/scenario/testing.js";
import { findingOf } from "./finding.js";

test.each([
  ["count: 0, during: 0s..", /^not as expected: node-1 .* at 0:01:00.000, .* no host.down$/],
  ["count: 0, during: 90s..", /^not as expected: node-2 .* at 0:02:00.000/],
  ["count: 1, during: 0s..", /^not as expected: node-2 .* at most 1 host.down$/],
  ["count: 3, during: 0s..", /found 2/],
])("two crashes against an expectation with %s are told as %s", (wanted, sentence) => {
  const scenario = scenarioOf(`orrery: 1
name: crashes
duration: 3m
hosts: [{ group: node, count: 2, os: { version: 1.0.0 } }]
faults:
  plan:
    - { at: 1m, for: 5s, kind: crash, host: node-1 }
    - { at: 2m, for: 5s, kind: crash, host: node-2 }
expect: [{ facts: host.down, ${wanted} }]`);
  const run = { scenario, seed: 1, plan: drawFaultPlan(scenario, 1) };
  const { first, broken } = judge(run);
  const finding =
    first && findingOf({ ...run, first, broken, faultsDrawn: 2, minimal: false, units: [] });
  expect(finding?.sentence).toMatch(sentence);
});
