import { expect, test } from "vitest";
import {
  longhornNodes,
  user,
  volume,
} from "../../../adapters/inventory/kubernetes/testing/longhorn.js";
import { cephCluster, cephPods } from "../../../adapters/inventory/kubernetes/testing/rook.js";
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

test("a key of the controller that isn't read shuts a gate", async () => {
  const healthChecks = [{ kind: "Pod", name: "orrery-gate", expr: "true" }];
  expect((await gate(...SCRATCH, upgrade({ healthChecks }))).code).toBe(0);
  const { code, text } = await gate(...SCRATCH, upgrade({ policy: { surge: 1 } }));
  expect(text).toContain("TalosUpgrade talos has spec.policy.surge");
  expect(code).toBe(3);
  const plain = [...nodes(3), ...pods("web", [1, 2]), upgrade({ policy: { surge: 1 } })];
  expect((await run("drain", ...plain)).code).toBe(0);
});

test.each([
  [true, 0],
  [false, 1],
])("with ignoreDaemonSets: %s in a Plan, a gate exits with %i", async (ignoreDaemonSets, code) => {
  const ownerReferences = [{ kind: "DaemonSet", name: "lb", controller: true }];
  const object = {
    apiVersion: "upgrade.cattle.io/v1",
    kind: "Plan",
    metadata: { name: "os" },
    spec: { nodeSelector: {}, drain: { ignoreDaemonSets } },
  };
  expect((await gate(...SCRATCH, ...pods("lb", [1], { ownerReferences }), object)).code).toBe(code);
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

const NO_DRAIN = upgrade({ policy: { nodrain: true } });
const OSDS = [...nodes(4), ...cephPods("osd", [1, 2, 3]), NO_DRAIN];

test.each<[string, object, number]>([
  ["", {}, 0],
  ["noout,noscrub,nodeep-scrub,norebalance RECENT_CRASH PG_NOT_DEEP_SCRUBBED", {}, 0],
  ["noout PG_DEGRADED", {}, 1],
  ["noup", {}, 1],
  ["nodown,noout", {}, 1],
  ["noout,nobackfill", {}, 1],
  ["norecover", { health: "HEALTH_OK" }, 1],
  ["noout", { health: "HEALTH_OK" }, 0],
  ["noout,noin", {}, 3],
  ["nonsense", { health: "HEALTH_OK" }, 3],
  ["OSDMAP_FLAGS", {}, 3],
  ["OSD_FLAGS", {}, 3],
  ["OSD_FLAGS", { health: "HEALTH_OK" }, 3],
  ["OSD_FULL", { health: "HEALTH_OK" }, 3],
  ["BLUESTORE_DISK_SIZE_MISMATCH", {}, 3],
  ["BLUESTORE_SLOW_OP_ALERT AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED", {}, 0],
  ["POOL_NO_REDUNDANCY", {}, 3],
  ["POOL_NO_REDUNDANCY", { health: "HEALTH_OK" }, 0],
  ["OSD_HOST_DOWN", {}, 1],
  ["PG_DEGRADED", { health: "HEALTH_OK" }, 1],
  ["NEVER_SEEN", {}, 3],
  ["NEVER_SEEN", { health: "HEALTH_OK" }, 0],
  ["error", { health: "HEALTH_ERR" }, 3],
  ["", { health: "" }, 3],
  ["", { lastChecked: "2027-01-11T08:49:00Z" }, 3],
])(
  "without a drain, Ceph's checks %j with %j give the exit code %i",
  async (checks, more, code) => {
    expect((await gate(...OSDS, cephCluster(checks, more))).code).toBe(code);
  },
);

test("only the nodes whose daemons serve wait for Ceph", async () => {
  const down = cephPods("osd", [4], "False").map((pod) => ({
    ...pod,
    metadata: { ...(pod.metadata as object), name: "down" },
  }));
  expect((await gate(...OSDS, ...down, cephCluster("PG_DEGRADED"))).text).toMatch(
    /^Failed \(spare\): n1, n2, n3 must wait: Ceph in rook reports PG_DEGRADED/,
  );
  expect((await gate(...OSDS, ...cephPods("mon", [3, 4]), cephCluster("MON_DOWN"))).text).toMatch(
    /^Failed \(spare\): n3, n4 must wait: Ceph in rook reports MON_DOWN/,
  );
});

test("a gate cannot tell without a status of Ceph that is newer than the start of each OSD", async () => {
  expect(await gate(...OSDS)).toMatchObject({
    code: 3,
    text: expect.stringContaining("cephclusters.ceph.rook.io"),
  });
  const restarted = cephPods("osd", [1, 2, 3], "True", "2027-01-11T08:59:50Z");
  expect((await gate(...nodes(3), ...restarted, NO_DRAIN, cephCluster(""))).code).toBe(3);
});

test("without a drain, the last healthy replica of an attached volume shuts a gate", async () => {
  const cluster = [...longhornNodes(3), NO_DRAIN];
  const photos = [...cluster, ...user("photos", 2)];
  expect((await gate(...photos, ...volume("photos", 2, [1, 2]))).code).toBe(0);
  expect((await gate(...cluster, ...volume("photos", 0, [[1, "stopped"]]))).code).toBe(0);
  const single = [...photos, ...volume("photos", 2, [1])];
  expect((await gate(...single)).text).toMatch(
    /^Failed \(storage\): the attached volume shop\/photos has no healthy replica without n1/,
  );
  expect((await run("drain --gate --accept storage", ...WHOLE, ...single)).code).toBe(0);
  const unlisted = single.filter(({ kind }) => kind !== "Replica");
  expect((await gate(...unlisted)).text).toMatch(/^Could not tell \(storage\)/);
});
