import { expect, test } from "vitest";
import { scenarioOf } from "../../sim/scenario/testing.js";
import { modelZeros } from "./model-zeros.js";

test.each([
  ["web.service", false],
  ["web*", false],
  ["job@1.service", false],
  ["wbe.service", true],
])("an expectation about %s, which was never active, is open: %s", (unit, isOpen) => {
  const scenario = scenarioOf(`orrery: 1
name: any
duration: 1s
hosts: [{ name: h, member: false, os: { version: 1.0.0 } }]
units: { web.service: "[Service]\\nExecStart=/bin/a", job@.service: "[Service]\\nExecStart=/bin/b" }
expect: [{ unit: "${unit}", active: 0 }]`);
  expect(modelZeros(scenario, { unseenUnits: [unit], standIns: [] })).toMatchObject([{ isOpen }]);
});
