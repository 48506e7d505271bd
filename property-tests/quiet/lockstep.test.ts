import fc from "fast-check";
import { expect, test } from "vitest";
import { type ClusterOptions, cluster } from "../../check/index.js";
import { hashState, SECOND } from "../../core/kernel/index.js";
import { simulateHosts } from "../../sim/runs/index.js";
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

test("each fault and each action meets full Raft", () => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const run = simulateHosts({ scenario: withUnits({}).scenario, seed });
      const times = [...run.plan.faults, ...run.scenario.timeline].map(({ at }) => at);
      for (const at of times.flatMap((time) => [time - SECOND / 2, time]).sort((a, b) => a - b)) {
        run.advance(at);
        expect(isInStep(run)).toBe(false);
      }
    }),
    { seed: 1, numRuns: 4 },
  );
});

test("what lockstep has committed is the same on all members, and survives the loss of all power", () => {
  const moment = fc.integer({ min: 10 * SECOND, max: 20 * SECOND });
  fc.assert(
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

test("a cut link or a pause that nothing has announced ends the lockstep before its next commit", () => {
  const strikes = [
    (run: Simulation) => run.cut([0], [1, 2], false, 1),
    (run: Simulation) => run.pause(0),
  ];
  for (const strike of strikes) {
    const run = simulateHosts({ scenario: withUnits({ faults: "none" }).scenario, seed: 1 });
    run.advance(10 * SECOND);
    const committed = () => run.hosts[0]?.member?.run?.node.log.committed;
    const before = committed();
    expect(isInStep(run)).toBe(true);
    strike(run);
    run.advance(20 * SECOND);
    expect(committed()).toBe(before);
  }
});
