import { expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import { SERVES_AGAIN } from "../../../sim/runs/judges/audits.js";
import type { Scenario } from "../../../sim/scenario/index.js";
import { PASSED, scriptedRunner, violating } from "../../search/testing/runner.js";
import { scenarioWith } from "../testing/servers.js";
import { type Drill, drillsOf } from "./drills.js";
import { Excuser, harmIn, warningOf } from "./warnings.js";

const withDb = scenarioWith(["web", "db"]);
const drillsFor = (scenario: Scenario) => drillsOf(scenario, {});
const named = (scenario: Scenario, name: string) =>
  drillsFor(scenario).find((each) => each.name === name) as Drill;
const audited = (verdict: typeof PASSED, audit: object) => ({ ...verdict, audit }) as typeof PASSED;
const kept = (aftermath = {}) => audited(PASSED, { outcome: "kept", aftermath });
const down = (kind: string) =>
  audited(violating(SERVES_AGAIN), { outcome: "unavailable", outage: { kind, text: "the cause" } });

test.each([
  [{}, undefined],
  [{ resumedAt: 1, complaint: "web printed it", workers: ["worker"] }, undefined],
  [{ exit: "web ended", needless: { count: 1 } }, /^web ended; it recovered only because/],
  [{ leftDown: "worker is not restarted", exit: "worker ended" }, /^worker is not restarted$/],
  [
    { needless: { count: 2, reply: '"500"', kind: "error" } },
    /^2 writes got "500" .*test a connection/,
  ],
  [{ needless: { count: 1, reply: '"none"', kind: "hang" } }, /timeout$/],
])("the harm in %j is %s", (aftermath, harm) => {
  expect(harmIn(aftermath as never)).toEqual(harm && expect.stringMatching(harm));
});

test("only a drill that has kept all writes warns of harm", () => {
  const drill = named(withDb, "db is killed");
  const harmed = kept({ exit: "web ended" });
  const warningAfter = (verdict: typeof PASSED) => warningOf(withDb, { ...drill, verdict });
  expect(warningAfter(harmed)).toMatch(/^web ended/);
  expect(warningAfter({ ...harmed, failed: true })).toBeUndefined();
  expect(warningAfter(audited(harmed, { ...harmed.audit, outcome: "unknown" }))).toBeUndefined();
});

test.each([
  ["passes", kept(), "a race at the start: the cause. It recovers if each start takes 2.7 s"],
  ["fails too", down("gave-up"), undefined],
  ["has no verdict", audited(PASSED, { outcome: "unknown" }), undefined],
])(
  "a failed late start is repeated with slow starts, and that run %s",
  async (_, second, excuse) => {
    const runner = scriptedRunner(second);
    const { excuseFor } = new Excuser(runner, { scenario: withDb }, {});
    expect(await excuseFor(named(withDb, "db starts 40 s late"), down("gave-up"))).toBe(excuse);
    const faults = runner.tasks[0]?.plan?.faults.map(
      ({ kind, duration }) => `${kind} ${duration / SECOND}`,
    );
    expect(faults?.sort()).toEqual(["crash 3.7", "kill-process 41", "slow-start 51"]);
  },
);

test.each(["db is killed", "db fails over", "web loses power"])(
  "the outage after %j has no excuse",
  async (name) => {
    const { excuseFor } = new Excuser(scriptedRunner(), { scenario: withDb }, {});
    expect(await excuseFor(named(withDb, name), down("waits"))).toBeUndefined();
  },
);

test.each([
  [undefined, expect.stringContaining("TCP_USER_TIMEOUT")],
  ["native", undefined],
])("a hang of Go in the engine %s after a failover has the excuse %s", async (engine, excuse) => {
  const scenario = { ...withDb, programs: [{ module: "main.go", engine }] } as never;
  const { excuseFor } = new Excuser(scriptedRunner(), { scenario }, {});
  expect(await excuseFor(named(withDb, "db fails over"), down("waits"))).toEqual(excuse);
});
