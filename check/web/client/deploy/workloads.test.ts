import { expect, test } from "vitest";
import { MINUTE, SECOND } from "../../../../core/kernel/index.js";
import type { WorkloadSpec } from "../../../../sim/scenario/index.js";
import { scriptedClient } from "../../../client/testing/scripted.js";
import type { Target } from "./platform.js";
import { type Fates, ROLLING, scriptedPods, workloadOf } from "./testing/pods.js";
import { Workloads } from "./workloads.js";

const WEB = workloadOf("web");
const jobOf = (name: string, hook?: string) =>
  workloadOf(name, { kind: "Job", strategy: undefined, hook });

function workloadsOf(
  next: readonly WorkloadSpec[],
  { old = [WEB], fates = {} as Fates, hasNodes = false, secrets = [] as string[] } = {},
) {
  const { client, finish, run } = scriptedClient();
  const { pods, events, created } = scriptedPods(client, old, next, fates);
  const workloads = new Workloads(
    client,
    pods,
    old,
    Object({ workloads: next, hasNodes, secrets }),
  );
  return {
    workloads,
    events,
    created,
    run,
    deploy: (target: Target) => finish(workloads.deploy(target)),
  };
}

test.each([
  ["a changed template is a difference", [workloadOf("db", { change: undefined }), WEB], true],
  ["equal workloads are no difference", [workloadOf("web", { change: undefined })], false],
  ["a hook alone is no difference", [jobOf("migrate", "before")], false],
])("%s", (_, next, differs) => {
  expect(workloadsOf(next).workloads.differs).toBe(differs);
});

const [CREATE, READY, REMOVE] = [
  "create ns/web-0 like ns/web-0 next",
  "ready ns/web-0",
  "remove ns/web-0",
];

test.each<[string, object, Target, string[]]>([
  [
    "a rolling update removes the old pod when the new one is ready",
    {},
    "new",
    [CREATE, READY, REMOVE],
  ],
  [
    "Recreate removes the old pod first",
    { strategy: { kind: "Recreate" } },
    "new",
    [REMOVE, CREATE, READY],
  ],
  ["an unchanged workload keeps its pods", { change: undefined }, "again", []],
  ["a changed Secret does not replace a pod", { change: "settings" }, "new", []],
  [
    "a changed Secret takes effect when the new version starts again",
    { change: "settings" },
    "again",
    [CREATE, READY, REMOVE],
  ],
  ["a rollback uses the old template", {}, "old", ["create ns/web-0 like ns/web-0", READY, REMOVE]],
  [
    "a rollback uses the old strategy and number of pods",
    { strategy: { kind: "Recreate" }, pods: ["web-0", "web-1"] },
    "old",
    ["create ns/web-0 like ns/web-0", READY, REMOVE],
  ],
])("%s", async (_, fields, target, expected) => {
  const others = [
    workloadOf("db"),
    workloadOf("web", { namespace: "other" }),
    workloadOf("web", { kind: "StatefulSet", pods: ["set-0"] }),
  ];
  const { deploy, events } = workloadsOf([workloadOf("web", fields)], { old: [...others, WEB] });
  expect((await deploy(target)).obstacle).toBeUndefined();
  expect(events).toEqual(expected);
});

test("each new pod has the next generation, and the owner of its predecessor", async () => {
  const { deploy, created } = workloadsOf([WEB]);
  expect((await deploy("new")).what).toBe("web was updated");
  await deploy("again");
  const owner = "owner of ns/web-0";
  expect(created).toMatchObject([
    { generation: 1, owner },
    { generation: 2, owner },
  ]);
});

test("a rollback removes a workload that only the new version has", async () => {
  const { deploy, events } = workloadsOf([workloadOf("cache")]);
  await deploy("new");
  await deploy("old");
  expect(events.slice(1)).toEqual(["ready ns/cache-0", "remove ns/cache-0"]);
});

test("hooks run before and after the first change, and not in later ones", async () => {
  const { deploy, events } = workloadsOf([jobOf("post", "after"), WEB, jobOf("pre", "before")]);
  expect(await deploy("new")).toEqual({ what: "pre, web and post were updated", overlaps: true });
  expect(events.map((event) => /ns\/(\w+)/.exec(event)?.[1]).join(" ")).toBe(
    "pre pre web web web post post",
  );
  expect((await deploy("again")).what).toBe("web was updated");
});

test("a hook that fails keeps the old pods", async () => {
  const { deploy, events } = workloadsOf([WEB, jobOf("pre", "before")], {
    fates: { pre: "hopeless" },
  });
  expect((await deploy("new")).obstacle).toBe("ns/pre-0 is not ready");
  expect(events).toEqual(["create ns/pre-0 like ns/pre-0 next"]);
});

test.each([
  ["a surge pod overlaps with the old one", ROLLING, true],
  ["a lone pod that may be unavailable does not overlap", { ...ROLLING, maxUnavailable: 1 }, false],
  ["pods under Recreate do not overlap", { kind: "Recreate" }, false],
])("%s", async (_, strategy, overlaps) => {
  const { deploy } = workloadsOf([workloadOf("web", { strategy }), workloadOf("cache")]);
  expect((await deploy("new")).overlaps).toBe(overlaps);
});

test.each([
  ["a pod that crashes fails at once", "hopeless", false, undefined, 0],
  ["a pod that never gets ready fails after six minutes", "unready", false, undefined, 6],
  ["a pod that fits none of the user's nodes fails", "pending", true, undefined, 0],
  ["a pod that fits no invented node leaves no verdict", "pending", false, true, 0],
] as const)("%s", async (_, web, hasNodes, isInDoubt, minutes) => {
  const { deploy, run } = workloadsOf([WEB], { fates: { web }, hasNodes });
  const change = await deploy("new");
  expect(change.obstacle).toMatch(
    isInDoubt ? /^ns\/web-0 is not ready. The nodes were invented/ : /^ns\/web-0 is not ready$/,
  );
  expect([change.isInDoubt, Math.round(run.at / MINUTE)]).toEqual([isInDoubt, minutes]);
});

test("an update ends only when all pods are replaced, and have stayed ready for some seconds", async () => {
  const web = workloadOf("web", { pods: Array.from({ length: 6 }, (_, i) => `web-${i}`) });
  const { deploy, run, events } = workloadsOf([web], { old: [web] });
  expect((await deploy("new")).obstacle).toBeUndefined();
  expect(events).toHaveLength(18);
  expect(run.at).toBeGreaterThan(10 * SECOND);
});

test("a changed Secret is a hint, and pods have no workers to stop", async () => {
  const { workloads } = workloadsOf([WEB], { secrets: ["db"] });
  expect(workloads.hints).toEqual([expect.stringMatching(/^the Secret db has changed/)]);
  expect(await workloads.stopWorkers()).toBe(false);
});

test("an update that makes progress may take longer than one pod may", async () => {
  const web = workloadOf("web", { pods: ["web-0", "web-1"] });
  const { deploy, run } = workloadsOf([web], { old: [web], fates: { web: "slow" } });
  expect((await deploy("new")).obstacle).toBeUndefined();
  expect(run.at).toBeGreaterThan(8 * MINUTE);
});

test("the pods of a StatefulSet are not expected to overlap", async () => {
  const strategy = { kind: "OneByOne", partition: 0, isOrdered: true };
  const db = workloadOf("db", { kind: "StatefulSet", strategy, pods: ["db-0", "db-1"] });
  expect((await workloadsOf([db], { old: [db] }).deploy("new")).overlaps).toBe(false);
});
