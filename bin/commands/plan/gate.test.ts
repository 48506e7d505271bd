import { expect, test } from "vitest";
import { budget, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

/** Empty lists of the kinds without which a gate stays shut. */
const WHOLE = [
  "ValidatingWebhookConfiguration",
  "ReplicaSet",
  "Namespace",
  "ResourceQuota",
  "LimitRange",
  "PriorityClass",
].map((kind) => ({ apiVersion: "v1", kind: `${kind}List`, items: [] }));

const run = (words: string, ...items: object[]) => plan(words, { "c.json": list(...items) });
const gate = (...items: object[]) => run("drain --gate", ...WHOLE, ...items);

const upgrade = (spec: object): Item => ({
  apiVersion: "tuppr.home-operations.com/v1alpha1",
  kind: "TalosUpgrade",
  metadata: { name: "talos" },
  spec: { talos: { version: "v1.13.8" }, ...spec },
});

const SCRATCH = [
  ...nodes(3),
  ...pods("web", [1, 2], {}, { volumes: [{ name: "tmp", emptyDir: {} }] }),
];

test("a gate has the flags of the cluster's controller", async () => {
  expect((await gate(...SCRATCH)).text).toContain(
    "with the flags of kubectl, because no controller was found",
  );
  expect((await gate(...SCRATCH)).code).toBe(1);
  const { code, text } = await gate(...SCRATCH, upgrade({}));
  expect(text).toContain("with the flags of TalosUpgrade talos");
  expect(code).toBe(0);
});

test("a gate asks budgets unless the controller deletes pods", async () => {
  const kept = [...SCRATCH, budget("web", { maxUnavailable: 0 })];
  expect((await gate(...kept, upgrade({}))).code).toBe(1);
  expect(
    (await gate(...kept, upgrade({ drain: { enabled: true, disableEviction: true } }))).code,
  ).toBe(0);
});

test("a gate stays shut on a part of the cluster", async () => {
  const items = [...nodes(3), ...pods("web", [1, 2])];
  expect((await run("drain", ...items)).code).toBe(0);
  const { code, text } = await run("drain --gate", ...items);
  expect(text).toMatch(/unknown +the input lists no admission webhooks/);
  expect(code).toBe(3);
});

test("a gate waits while a member of etcd is missing", async () => {
  const labels = { "node-role.kubernetes.io/control-plane": "" };
  const members = nodes(3).map((node) => ({
    ...node,
    metadata: { ...(node.metadata as object), labels },
  }));
  const mirror = {
    namespace: "kube-system",
    labels: { component: "etcd" },
    annotations: { "kubernetes.io/config.mirror": "1" },
  };
  const etcd = pods("etcd", [1, 2, 3], mirror);
  expect((await gate(...members, ...etcd)).code).toBe(0);
  const failing = {
    ...etcd[2],
    status: { phase: "Running", conditions: [{ type: "Ready", status: "False" }] },
  };
  const { code, text } = await gate(...members, ...etcd.slice(0, 2), failing);
  expect(text).toMatch(/^Failed \(spare\): n1, n2 must wait: etcd needs 2 of 3 members/);
  expect(code).toBe(1);
});

test("the emptyDir of its own pod does not shut a gate", async () => {
  const labels = { "app.kubernetes.io/name": "orrery-gate" };
  const own = pods("gate", [1], { labels }, { volumes: [{ name: "tmp", emptyDir: {} }] });
  expect((await gate(...nodes(3), ...pods("web", [1, 2]), ...own)).code).toBe(0);
});
