import { expect, test } from "vitest";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { simulateHosts } from "../../sim/runs/index.js";
import { firstLightWith } from "./scenarios.js";

// In this seed a member's locksmithd asks for the lock while its etcd is syncing, in what would be a sleep.
test("a call to a host's own member wakes the cluster, also if it adds no event", () => {
  const scenario = firstLightWith("scenarios/first-light.yaml", (old) => ({
    duration: "13m",
    quiet_time: "audit",
    discovery: { ...old.discovery, size: 3 },
    hosts: old.hosts.map((group) => ({ ...group, count: 8 })),
    safeguards: { fleet_profile: "fixed" },
    timeline: [
      { at: "1m", do: "fleet-start", units: ["web@1.service"] },
      { at: "6m", do: "publish", version: "1010.0.0" },
    ],
    faults: { plan: [{ at: "4m", for: "45m", kind: "partition", isolate: "core-8" }] },
    expect: [],
  }));
  const simulation = simulateHosts({ scenario, seed: 4, plan: drawFaultPlan(scenario, 4) });
  simulation.advance(scenario.duration);
  expect(simulation.invariants.violations).toEqual([]);
});
