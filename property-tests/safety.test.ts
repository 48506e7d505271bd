import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../core/kernel/testing/sample.js";
import { cases } from "./arbitraries/case.js";
import { scenarioOf } from "./arbitraries/scenario.js";
import { slotsStaySafe } from "./checks/hosts-again.js";
import { holdsInvariants, violationsOf } from "./checks/invariants.js";

test("every named invariant holds whatever fails (a lock given away twice, a slot written while it runs)", async () => {
  await fc.assert(
    fc.property(cases(), ({ scenario, seed, plan }) => {
      expect(holdsInvariants(scenario, seed, plan)).toBeNull();
    }),
    { numRuns: runs(18) },
  );
});

test("an etcd that is killed during discovery breaks no invariant (a refused member taken for a waiting one)", () => {
  const scenario = scenarioOf({
    topology: { hosts: 6, members: 6, zones: 3, bootstrap: "discovery" },
    seconds: 30,
    electionMs: 2000,
    snapshotCount: 7,
    preVote: true,
    strategy: "etcd-lock",
    agentTtlSeconds: 15,
    fleetProfile: "fixed",
    driftPpm: 0,
    transport: "tcp",
    lossPercent: 0,
    timeline: [],
  });
  const kill = {
    id: 0,
    at: 1_180_000,
    duration: 1000,
    kind: "kill-process",
    host: 0,
    unit: "etcd2.service",
  } as const;
  expect(holdsInvariants(scenario, 0, { faults: [kill] })).toBeNull();
});

test("lost disks break raft's promises and nothing else (a reboot lock or a slot that depended on them)", async () => {
  await fc.assert(
    fc.property(cases({ faults: { loseDisks: true } }), ({ scenario, seed, plan }) => {
      const broken = violationsOf(scenario, seed, plan).map((violation) => violation.invariant);
      expect(broken.filter((name) => name.startsWith("update-"))).toEqual([]);
    }),
    { numRuns: runs(18) },
  );
});

test("a unit has one copy while no fault outlives the TTL of its host (an engine that moves units too soon)", async () => {
  const brief = { durationMaxMs: 2_000, faultsMax: 20 };
  await fc.assert(
    fc.property(cases({ faults: brief }), ({ scenario, seed, plan }) => {
      const timeline = scenario.timeline.filter((entry) => entry.action.kind !== "partition");
      const broken = violationsOf({ ...scenario, timeline }, seed, plan);
      expect(broken.filter((v) => v.invariant === "fleet-single-copy")).toEqual([]);
    }),
    { numRuns: runs(18) },
  );
});

test("no host writes the slot it runs, and each keeps one that boots (power lost in the middle of an update)", async () => {
  await fc.assert(
    fc.property(cases({ faults: { loseDisks: true } }), ({ scenario, seed, plan }) => {
      expect(slotsStaySafe(scenario, seed, plan)).toBeNull();
    }),
    { numRuns: runs(18) },
  );
});
