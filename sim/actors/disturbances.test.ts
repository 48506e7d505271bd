import { expect, test } from "vitest";
import { MINUTE } from "../../core/kernel/index.js";
import { simulateHosts } from "../runs/index.js";
import { scenarioOf } from "../scenario/testing.js";

const POLICY =
  'groups: { web: { hosts: "*", min: 1 } }, healthy: { command: ok, within: 40s }, blocked_after: 1m';
const BACK = `{ at: 5m, do: rollout, back: true, ${POLICY} }`;

/** The versions of three hosts after a rollout that is disturbed on the first. */
function versionsAfter(disturbance: string, sequel = ""): string {
  const scenario = scenarioOf(`orrery: 1
name: disturbed
duration: 1h
hosts: [{ group: h, count: 3, os: { family: rauc, version: "1" }, boot: 2s..3s, install: 10s }]
releases: [{ version: "2" }]
start: {}
timeline: [{ do: disturb-rollout, hosts: h-1, ${disturbance} }, { at: 1s, do: rollout, to: "2", ${POLICY} }, ${sequel}]
`);
  const simulation = simulateHosts({ scenario, seed: 1 }, { record() {} });
  simulation.advance(simulation.at + 20 * MINUTE);
  expect(simulation.invariants.violations).toEqual([]);
  const { hosts } = simulation.operator.drivers;
  return [0, 1, 2].map((node) => hosts.look(node).reading.status?.version).join(" ");
}

test.each([
  ["command: install, fault: full-disk", "1 1 1"],
  ["command: reboot, fault: inhibitor, lasts: 20s", "2 2 2"],
  ["command: reboot, fault: inhibitor, lasts: 1h", "1 1 1"],
  ["command: install, fault: fail, nth: 2", "2 2 2"],
])("a rollout with { %s } leaves the versions %s", (disturbance, versions) => {
  expect(versionsAfter(`at: 0s, ${disturbance}`)).toBe(versions);
});

test.each([
  ["command: claim, fault: full-disk", "1 1 1"],
  ["command: gate, fault: hang", "1 1 1"],
  ["command: claim, fault: hang", "2 1 1"],
  ["command: go-back, fault: fail", "2 1 1"],
])("a way back with { %s } leaves the versions %s", (disturbance, versions) => {
  expect(versionsAfter(`at: 4m, lasts: 1h, ${disturbance}`, BACK)).toBe(versions);
});

test("stop-peer needs a unit", () => {
  expect(() => versionsAfter("at: 0s, command: before, fault: stop-peer")).toThrow(
    "stop-peer without a unit",
  );
});
