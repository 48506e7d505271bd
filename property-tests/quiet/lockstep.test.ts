import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type ClusterOptions, cluster } from "../../check/index.js";
import { hashState, SECOND } from "../../core/kernel/index.js";
import { simulateHosts } from "../../sim/runs/index.js";
import { isTimed, type Scenario } from "../../sim/scenario/index.js";
import { scenarioOf } from "../../sim/scenario/testing.js";
import type { Simulation } from "../../sim/simulation/index.js";

const withUnits = (options: ClusterOptions) =>
  cluster({ duration: "40s", ...options })
    .unit("web@.service", "[Service]\nExecStart=/bin/web")
    .at("5s", "start web@{1..2}.service");

const runsOf = ({ hosts }: Simulation) => hosts.flatMap(({ member }) => member?.run ?? []);
const isInStep = (run: Simulation): boolean =>
  runsOf(run).some(({ inStep }) => inStep !== undefined);

/** The share of the run's tenths of a second in which it is in lockstep. */
function shareInStep(scenario: ReturnType<typeof cluster>["scenario"]): number {
  const run = simulateHosts({ scenario, seed: 1 });
  let count = 0;
  while (run.advance(run.at + SECOND / 10)) count += Number(isInStep(run));
  return count / (scenario.duration / (SECOND / 10));
}

test("a healthy cluster is in lockstep by default, but not with a planted bug or on request", () => {
  const { scenario } = withUnits({ faults: "none" });
  expect(shareInStep(scenario)).toBeGreaterThan(0.7);
  expect(shareInStep({ ...scenario, bugs: ["raft-vote-not-persisted"] })).toBe(0);
  expect(shareInStep(withUnits({ faults: "none", quiet_time: "simulate" }).scenario)).toBe(0);
});

test("each fault, and an action on a host, meets full Raft", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const run = simulateHosts({
        scenario: withUnits({}).at("33s", "reboot host-1").scenario,
        seed,
      });
      const times = [...run.plan.faults.filter(isTimed), { at: 33 * SECOND }].map(({ at }) => at);
      for (const at of times.flatMap((time) => [time - SECOND / 4, time]).sort((a, b) => a - b)) {
        run.advance(at);
        expect(isInStep(run)).toBe(false);
      }
    }),
    { seed: 1, numRuns: 4 },
  );
});

test("what lockstep has committed is the same on all members, and survives the loss of all power", async () => {
  const moment = fc.integer({ min: 10 * SECOND, max: 20 * SECOND });
  await fc.assert(
    fc.property(fc.nat(), fc.constantFrom(1, 3, 5), moment, (seed, hosts, at) => {
      const run = simulateHosts({ scenario: withUnits({ hosts, faults: "none" }).scenario, seed });
      run.advance(at);
      fc.pre(isInStep(run));
      const logs = (count?: number) =>
        runsOf(run).map(({ node }) => hashState(node.log.storage.entries.slice(0, count)));
      const [committed] = runsOf(run).map(({ node }) => node.log.storage.entries.length);
      const before = logs();
      expect(new Set(before).size).toBe(1);
      expect(new Set(runsOf(run).map(({ stores }) => hashState(stores.v2.root))).size).toBe(1);
      for (const node of run.hosts.keys()) run.beginOutage(node, 1_000_000, false);
      for (const node of run.hosts.keys()) run.endOutage(node);
      run.advance(run.scenario.duration);
      expect(logs(committed)).toEqual(before);
      expect(run.invariants.violations).toEqual([]);
      expect(isInStep(run)).toBe(true);
    }),
    { seed: 1, numRuns: 8 },
  );
});

/** A run without faults at 10 s, with its leader and followers. */
function inLockstep({ scenario }: { scenario: Scenario } = withUnits({ faults: "none" })) {
  const run = simulateHosts({ scenario, seed: 1 });
  run.advance(10 * SECOND);
  expect(isInStep(run)).toBe(true);
  const leader = run.hosts.findIndex(({ member }) => member?.run?.node.role === "leader");
  const followers = [...run.hosts.keys()].filter((node) => node !== leader);
  const committed = () => run.hosts[leader]?.member?.run?.node.log.committed;
  return { run, leader, followers, committed };
}

/** Without fleet nothing is proposed, so Raft stays at rest after a fault. */
const IDLE = {
  scenario: scenarioOf(
    String(cluster({ duration: "40s", faults: "none" })).replace(
      "{ name: fleet.service, command: start }",
      "{ name: fleet.service }",
    ),
  ),
};

type Strike = (at: ReturnType<typeof inLockstep>) => void;

test.each<[string, Strike]>([
  ["cut off", ({ run, leader, followers }) => run.cut([leader], followers, false, 1)],
  [
    "paused",
    ({ run, followers }) => {
      for (const node of followers) run.pause(node);
    },
  ],
  [
    "switched off",
    ({ run, followers }) => {
      for (const node of followers) run.beginOutage(node, 1_000_000, false);
    },
  ],
])(
  "a leader whose followers are %s without notice commits nothing, and steps down",
  (_, strike) => {
    for (const subject of [withUnits({ faults: "none" }), IDLE]) {
      const at = inLockstep(subject);
      const before = at.committed();
      strike(at);
      at.run.advance(20 * SECOND);
      expect(at.committed()).toBe(before);
      expect(at.run.hosts[at.leader]?.member?.run?.node.role).not.toBe("leader");
    }
  },
);

test("a cut loses the proposal that is on its way in lockstep", () => {
  const { run: ahead, committed: committedAhead } = inLockstep();
  const before = committedAhead();
  while (committedAhead() === before) ahead.advance(ahead.at + 100);
  const { run, leader, followers, committed } = inLockstep();
  run.advance(ahead.at - 200);
  run.cut([leader], followers, false, 1);
  run.advance(ahead.at + SECOND);
  expect(committed()).toBe(before);
});
