import { afterEach, expect, test, vi } from "vitest";
import type { InvariantMode } from "../../core/checks/cluster/index.js";
import { rebootLockCheck } from "../../core/checks/selfcheck/checks/reboot-lock/index.js";
import { TRIALS } from "../../core/checks/selfcheck/trials/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import { formatReport, reportOf } from "../../viz/report/index.js";
import { createSimulation, loadScenario, type Scenario } from "../index.js";
import { affordableInvariants, runHeader, suiteInvariants } from "../runs/index.js";
import { scenarioOf } from "../scenario/testing.js";

afterEach(() => {
  vi.restoreAllMocks();
});

const IDLE = `orrery: 1
name: idle
duration: 1s
hosts:
  - { name: h, member: false, os: { version: 1.0.0 }, boot: 10ms }
`;

const own = (more = ""): Scenario => ({ ...scenarioOf(IDLE + more), shipped: undefined });

function run(scenario: Scenario, invariants?: InvariantMode) {
  const origin = { scenario, seed: 1, invariants };
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  simulation.advance(scenario.duration);
  return { ...simulation.finish(), report: formatReport(reportOf(timeline), { colour: false }) };
}

function breakSelfCheck(): void {
  vi.spyOn(rebootLockCheck, "create").mockImplementation((_hosts, { violate }) => ({
    on: {},
    finish: () => violate("reboot-lock-own", "a false alarm", []),
  }));
}

test.each<[InvariantMode | undefined, Scenario["bugs"], boolean]>([
  [undefined, [], false],
  [undefined, ["etcd-stale-read"], true],
  ["cluster", ["etcd-stale-read"], false],
  ["events", [], false],
  ["trials", [], true],
  ["every-step", [], true],
])("a run with the mode %s and the bugs %j has trials: %s", (invariants, bugs, hasTrials) => {
  const create = vi.spyOn(TRIALS.raft, "create");
  expect(run({ ...own(), bugs }, invariants).verdict).toBe("held");
  expect(create.mock.calls.length > 0).toBe(hasTrials);
});

test("a self-check never fails a user's scenario, however it is checked", () => {
  breakSelfCheck();
  expect(run(own()).verdict).toBe("held");
  expect(run(own("sometimes: [reboot-lock-rollback]")).verdict).toBe("held");
  expect([affordableInvariants(own()), suiteInvariants(own())]).toEqual(["cluster", "cluster"]);
});

test("a self-check that fails says that Orrery is at fault, unless a bug was switched on", () => {
  breakSelfCheck();
  const { verdict, report } = run(own(), "events");
  expect(verdict).toBe("violated");
  expect(report.replace(/\s+/g, " ")).toContain(
    "Orrery is at fault, not your cluster. Please report it",
  );
  expect(run({ ...own(), bugs: ["etcd-stale-read"] }).report).not.toContain("at fault");
});

test("a scenario that names a self-check has it", () => {
  breakSelfCheck();
  const { verdict, violations } = run(
    own("expect: [{ invariant: reboot-lock-own, is: violated }]"),
  );
  expect([verdict, violations.length]).toEqual(["held", 1]);
});

test("the scenarios that come with Orrery have self-checks, and their logs the header of earlier releases", () => {
  const loaded = loadScenario("scenarios/vote-twice.yaml");
  if (!loaded.ok) throw new Error("not valid");
  expect(suiteInvariants(loaded.value)).not.toBe("cluster");
  const { origin } = runHeader({ scenario: loaded.value, seed: 1 });
  expect(JSON.stringify(origin)).not.toMatch(/"shipped"|"invariants"/);
  expect(runHeader({ scenario: own(), seed: 1 }).origin.invariants).toBe("cluster");
});

test("an invariant that is switched off is not reported, and the report says so", () => {
  breakSelfCheck();
  const { verdict, report } = run(own("skip_invariants: [reboot-lock-own]"), "events");
  expect(verdict).toBe("held");
  expect(report).toContain("the checked invariants held; not checked: reboot-lock-own");
});
