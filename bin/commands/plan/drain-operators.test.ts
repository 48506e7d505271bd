import { expect, test } from "vitest";
import { budget, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const ownedBy = (apiVersion: string, kind: string, name = "main") => ({
  ownerReferences: [{ apiVersion, kind, name, controller: true }],
});

async function verdicts(items: readonly object[], flags = ""): Promise<string> {
  const { text } = await plan(`drain --json${flags}`, { a: list(...nodes(3), ...items) });
  return JSON.parse(text)
    .drains.map(({ verdict }: { verdict: string }) => verdict)
    .join(" ");
}

async function rollout(items: readonly object[], flags = "") {
  const { text } = await plan(`rollout --json -n 4 -w 1${flags}`, {
    a: list(...nodes(3), ...items),
  });
  return JSON.parse(text).rollouts[0];
}

const tiedTo = (node: number) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [
          { matchFields: [{ key: "metadata.name", operator: "In", values: [`n${node}`] }] },
        ],
      },
    },
  },
});

const notReady = (pod: Item | undefined) => ({
  ...pod,
  status: { phase: "Running", conditions: [{ type: "Ready", status: "False" }] },
});

/** Instances, of which the first is the primary, and the operator's budgets. @param isTied - whether their volumes are local */
function database(on: readonly number[], isTied = true): Item[] {
  const owner = ownedBy("postgresql.cnpg.io/v1", "Cluster");
  const labels = (role: string) => ({ "cnpg.io/cluster": "main", "cnpg.io/instanceRole": role });
  const budgetOf = (role: string, minAvailable: number) =>
    budget(role, { minAvailable, selector: { matchLabels: labels(role) } }, owner);
  return [
    ...on.flatMap((node, i) =>
      pods(
        `db${i}`,
        [node],
        { ...owner, labels: labels(i === 0 ? "primary" : "replica") },
        isTied ? tiedTo(node) : {},
      ),
    ),
    budgetOf("primary", 1),
    ...(on.length > 2 ? [budgetOf("replica", on.length - 2)] : []),
  ];
}

test.each([
  [[1], "blocked drains drains"],
  [[1, 2], "drains drains drains"],
  [[1, 1], "blocked drains drains"],
  [[1, 2, 3], "drains drains drains"],
  [[1, 1, 2], "unknown drains drains"],
  [[1, 2, 2], "drains blocked drains"],
])("CloudNativePG with instances on the nodes %j: %s", async (on, expected) => {
  expect(await verdicts(database(on))).toBe(expected);
});

test("a primary waits for its standbys, whatever --released says", async () => {
  const [primary, standby, ...rest] = database([1, 2]);
  const items = [primary as Item, notReady(standby), ...rest];
  expect(await verdicts(items, " --node n1 --released *")).toBe("blocked");
  expect((await rollout(database([1, 2, 3]))).verdict).toBe("done");
});

test.each([
  ["n1,n2", true, "unknown"],
  ["n1,n2", false, "unknown"],
  ["n2,n3", true, "blocked"],
  ["n2,n3", false, "drains"],
  ["n1,n2,n3", true, "blocked"],
])(
  "with the primary on n1, draining %s together (local volumes: %s): %s",
  async (on, isTied, verdict) => {
    expect(await verdicts(database([1, 2, 3], isTied), ` --node ${on} --together`)).toBe(verdict);
  },
);

test("one node at a time drains, even if it has the primary and a standby that can move", async () => {
  expect(await verdicts(database([1, 1, 2], false))).toBe("drains drains drains");
});

test.each([
  ["a standby", 1, "unknown drains blocked"],
  ["the primary", 0, "drains unknown unknown"],
])(
  "while %s is not ready, only the standbys' budget is sure to hold",
  async (_, away, expected) => {
    const items = database([1, 2, 3]).map((item, i) => (i === away ? notReady(item) : item));
    expect(await verdicts(items)).toBe(expected);
  },
);

test("the answer says that a switchover may let a second instance go, and offers no patch", async () => {
  const a = list(...nodes(3), ...database([1, 2, 3]));
  const { code, text } = await plan("drain --node n1,n2 --together", { a });
  expect(code).toBe(3);
  expect(text.replace(/\s+/g, " ")).toContain(
    "CloudNativePG may let a second instance be away while it moves the primary from shop/db0",
  );
  expect(text).toContain("may block");
  expect(text).not.toMatch(/--released|kubectl .*patch/);
});

test("another budget still blocks a drain with a switchover", async () => {
  const web = [...pods("web", [1]), budget("web", { minAvailable: 1 })];
  const items = [...database([1, 2, 3]), ...web];
  expect(await verdicts(items, " --node n1,n2 --together")).toBe("blocked");
});

test("both budgets of a database can still be named, and neither is said to select no pod", async () => {
  const { code, text } = await plan("drain --released shop/replica", {
    a: list(...nodes(3), ...database([1, 2, 3])),
  });
  expect([code, text]).toEqual([0, expect.not.stringContaining("select no pod")]);
  expect(text).toContain("2 budgets");
});

function ceph(name = "rook-ceph-osd", maxUnavailable = 1, more = {}): Item[] {
  const metadata = { labels: { app: "rook-ceph-osd", ...more } };
  const osds = [1, 1, 2, 2, 3, 3].flatMap((node, i) => {
    const owner = ownedBy("apps/v1", "ReplicaSet", `osd${i}`);
    return pods(`osd${i}`, [node], { ...metadata, ...owner }, tiedTo(node));
  });
  const owner = ownedBy("ceph.rook.io/v1", "CephCluster");
  return [...osds, budget("rook-ceph-osd", { maxUnavailable }, { ...owner, name })];
}

test("Rook frees one host at a time, while Ceph is clean", async () => {
  const two = " --node n1,n2 --together";
  expect(await verdicts(ceph())).toBe("drains drains drains");
  expect(await rollout(ceph())).toMatchObject({ verdict: "done", interrupted: [] });
  expect(await verdicts(ceph(), two)).toBe("blocked");
  expect(await verdicts(ceph("rook-ceph-osd", 1, { "topology-location-zone": "a" }), two)).toBe(
    "unknown",
  );
  expect(await verdicts(ceph("rook-ceph-osd-host-n1", 0), " --node n1")).toBe("unknown");
  const [first, ...rest] = ceph();
  expect(await verdicts([notReady(first), ...rest], " --node n2")).toBe("unknown");
  expect(await verdicts(ceph("rook-ceph-mon-pdb"), " --node n1")).toBe("blocked");
});

/** Daemons of Ceph, each in a Deployment of its own. */
const daemons = (app: string, on: readonly number[], isTied = true): Item[] =>
  on.flatMap((node) => {
    const name = `${app}-${node}`;
    const metadata = { labels: { app }, ...ownedBy("apps/v1", "ReplicaSet", name) };
    return pods(name, [node], metadata, isTied ? tiedTo(node) : {});
  });

test.each([
  ["rook-ceph-mon", [1, 2, 3], 0],
  ["rook-ceph-mon", [1, 2], 1],
  ["rook-ceph-mgr", [1, 2], 0],
  ["rook-ceph-mgr", [1], 1],
  ["web", [1, 2, 3], 1],
])("the loss of a host with %s on %j exits with %i", async (app, on, code) => {
  const own = budget(
    app,
    { minAvailable: on.length - 1 },
    ownedBy("ceph.rook.io/v1", "CephCluster"),
  );
  const a = list(...nodes(3), ...daemons(app, on), own);
  expect((await plan("capacity --lose host --require stays-down=0", { a })).code).toBe(code);
});

test.each([
  [[1, 2], 0],
  [[1], 1],
])("managers of Ceph on %j that can move: outages=0 exits with %i", async (on, code) => {
  const own = budget(
    "rook-ceph-mgr",
    { minAvailable: on.length - 1 },
    ownedBy("ceph.rook.io/v1", "CephCluster"),
  );
  const a = list(...nodes(3), ...daemons("rook-ceph-mgr", on, false), own);
  for (const flags of ["--lose host", "--down 1"])
    expect((await plan(`capacity ${flags} --require outages=0`, { a })).code).toBe(code);
});

test("three of five monitors of Ceph must stay", async () => {
  const own = budget(
    "rook-ceph-mon",
    { minAvailable: 3 },
    ownedBy("ceph.rook.io/v1", "CephCluster"),
  );
  const a = list(...nodes(5), ...daemons("rook-ceph-mon", [1, 2, 3, 4, 5]), own);
  const without = async (hosts: string) =>
    (await plan(`capacity --without ${hosts} --accept unplaced`, { a })).code;
  expect([await without("n1,n2"), await without("n1,n2,n3")]).toEqual([0, 1]);
});

test("Rook's exporters and crash collectors serve only their node", async () => {
  const items = ["exporter", "crashcollector"].flatMap((each) =>
    daemons(`rook-ceph-${each}`, [1, 2, 3]),
  );
  expect(await rollout(items)).toMatchObject({ verdict: "done", interrupted: [] });
  const a = list(...nodes(3), ...items);
  expect((await plan("capacity --lose host --require stays-down=0", { a })).code).toBe(0);
});

const OF_MACHINE = ownedBy("kubevirt.io/v1", "VirtualMachineInstance");

const machine = (evictionStrategy: string, status: string): Item => ({
  kind: "VirtualMachineInstance",
  metadata: { namespace: "shop", name: "main" },
  spec: { evictionStrategy },
  status: { conditions: [{ type: "LiveMigratable", status }] },
});

test.each([
  ["LiveMigrate", "True", {}, "drains"],
  ["LiveMigrate", "True", tiedTo(1), "blocked"],
  ["LiveMigrate", "False", {}, "blocked"],
  ["LiveMigrateIfPossible", "False", {}, "drains"],
  ["External", "True", {}, "unknown"],
  ["None", "False", {}, "drains"],
])("a machine with %s that can migrate (%s), case %#", async (strategy, can, spec, verdict) => {
  const own = budget("vm", { minAvailable: 1 }, OF_MACHINE);
  const items = [...pods("vm", [1], OF_MACHINE, spec), machine(strategy, can), own];
  expect(await verdicts(items, " --node n1")).toBe(verdict);
});

test("KubeVirt lifts no user's budget, and a migration is no outage", async () => {
  const launcher = pods("vm", [1], OF_MACHINE);
  const items = [...launcher, machine("LiveMigrate", "True")];
  expect(await verdicts(launcher, " --node n1")).toBe("unknown");
  expect(await verdicts([...items, budget("vm", { minAvailable: 1 })], " --node n1")).toBe(
    "blocked",
  );
  expect((await rollout(items)).interrupted).toEqual([]);
});

test.each([
  ["openshift-etcd", "done"],
  ["shop", "hangs"],
])("guard pods in %s: the rollout is %s", async (namespace, verdict) => {
  const guards = pods("guard", [1, 2, 3], { namespace, ownerReferences: [] });
  const answer = await rollout([...guards, budget("guard", { minAvailable: 2 }, { namespace })]);
  expect(answer.verdict).toBe(verdict);
  expect(answer.troubles.length > 0).toBe(verdict === "hangs");
});

test("the pod of an operator catalog needs --force, but isn't lost", async () => {
  const metadata = { ownerReferences: [], labels: { "olm.catalogSource": "community" } };
  const catalog = pods("catalog", [1], metadata);
  expect(await verdicts(catalog, " --node n1")).toBe("needs-flags");
  expect(await rollout(catalog)).toMatchObject({ verdict: "done", troubles: [] });
});

test.each([
  ["batch/v1", "Job", "unknown"],
  ["example.com/v1", "Cluster", "unknown"],
  ["apps.kruise.io/v1beta1", "StatefulSet", "unknown"],
  ["apps/v1", "StatefulSet", "blocked"],
])("a budget that needs the only pod of a %s %s: %s", async (version, kind, verdict) => {
  const items = [...pods("db", [1], ownedBy(version, kind)), budget("db", { minAvailable: 1 })];
  expect(await verdicts(items, " --node n1")).toBe(verdict);
});
