import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MINUTE, SECOND } from "../../core/kernel/index.js";
import { scenarioFromJson } from "../../sim/scenario/index.js";
import { drillsOf } from "../programs/drills/drills.js";
import { withAuditAt } from "../programs/early-audit.js";
import { podLines } from "../report/pods.js";
import { scenarioOfManifests } from "./scenario.js";
import { dumps } from "./testing/clusters.js";
import { budget, deployment, node, service } from "./testing/objects.js";
import { manifestReader } from "./testing/reader.js";

const { file, accepted } = manifestReader();

const SHOP = [deployment({}, {}, { replicas: 2 }), service()];
const kured = (...flags: string[]) =>
  deployment(
    { image: "ghcr.io/kubereboot/kured:1.20", command: ["/usr/bin/kured", ...flags] },
    { hostPID: true },
    {},
    "kured",
    "DaemonSet",
  );

function scenarioOf(objects: readonly object[], policy?: string) {
  const made = scenarioOfManifests(accepted(objects), {
    name: "app",
    faults: "none",
    workload: { read: "GET /" },
    failures: 0,
    policy: policy && file("policy.yaml", policy),
  });
  if (!made.ok) throw new Error(JSON.stringify(made.diagnostics));
  return made.value;
}

test.each([
  [[], undefined, undefined],
  [[], "reboot: { controller: fluo }", "fluo"],
  [[kured()], undefined, "kured"],
  [[kured()], "times: { reboot: 1m }", "kured"],
  [[kured()], "reboot: { controller: talos }", "talos"],
  [[kured()], "reboot: { max_reboots: 1, drain: {} }", undefined],
])(
  "the controller is chosen by the policy, or else by the manifests: case %#",
  (controllers, policy, name) => {
    const { kubernetes, pods } = scenarioOf([...SHOP, ...controllers], policy);
    expect([kubernetes?.settings?.name, pods?.workloads.length]).toEqual([name, 1]);
  },
);

test("the controller keeps its flags, but waits neither for its window nor for an hour", () => {
  const flags = [
    "--concurrency=2",
    "--lock-release-delay=30m",
    "--start-time=1am",
    "--end-time=2am",
  ];
  const scenario = scenarioOf([...SHOP, kured(...flags)], "times: { reboot: 1m }");
  expect(scenario.kubernetes?.settings).toMatchObject({
    pools: [{ max: { value: 2 } }],
    period: 10 * SECOND,
    releaseDelay: 3 * MINUTE,
    window: null,
  });
  expect(scenario.rehearsal).toMatchObject({
    shortened: ["polls", "delays", "window"],
    boot: { low: MINUTE },
  });
  const stored = scenarioFromJson(JSON.parse(JSON.stringify(scenario)), "log");
  expect(stored).toMatchObject({
    value: { kubernetes: { settings: scenario.kubernetes?.settings } },
  });
});

test("the scenario of any dump can be read from its log", async () => {
  const store = deployment(
    {},
    {},
    { volumeClaimTemplates: [{ metadata: { name: "data" } }] },
    "new",
    "StatefulSet",
  );
  await fc.assert(
    fc.property(dumps(), (objects) => {
      const room = node("large", { cpu: 64 });
      const text = JSON.stringify(scenarioOf([...objects, room, store]));
      expect(scenarioFromJson(JSON.parse(text), "log")).toMatchObject({ ok: true });
    }),
    { numRuns: 10 },
  );
});

test("a pool of the policy selects its nodes", () => {
  const policy =
    "reboot: { controller: rolling, pools: [{ name: big, hosts: 'b*', max_reboots: 2 }] }";
  const { kubernetes } = scenarioOf([...SHOP, node("a1"), node("b1"), node("b2")], policy);
  expect(kubernetes?.settings?.pools[0]?.selector[0]?.values).toEqual(["b1", "b2"]);
});

test("a pass of Orrery's driver names the workloads that only its patience has protected", () => {
  const linesOf = (...objects: object[]) =>
    podLines(scenarioOf([...SHOP, ...objects]), {}).join("\n");
  expect(linesOf()).toMatch(/driver waited .* web has no disruption budget/);
  expect(linesOf(budget("web", { maxUnavailable: 1 }))).not.toContain("no disruption budget");
  expect(linesOf(kured())).not.toContain("driver waited");
});

test("the drills take the power from the node that has served, and from all, and have no rollout and no limit", () => {
  const scenario = scenarioOf(SHOP);
  const firstRun = { lastNode: "node-2" };
  const drills = drillsOf(scenario, { ...firstRun, readyAt: 9 * SECOND, onlyReads: true });
  const crash = (host: number) => ({ kind: "crash", host, at: 13 * SECOND, duration: 70 * SECOND });
  expect(drills).toMatchObject([
    { name: "a node loses power", plan: { faults: [crash(1)] } },
    { name: "all nodes lose power", plan: { faults: [0, 1, 2].map(crash) } },
  ]);
  const { hosts, failuresMax } = withAuditAt(scenario, drills[0]?.auditAt).rehearsal ?? {};
  expect([hosts, failuresMax]).toEqual([[], undefined]);
});
