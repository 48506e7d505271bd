import { expect, test } from "vitest";
import { budget, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const DRIVER = "ebs.csi.aws.com";
const CSI = { csi: { driver: DRIVER } };
const ONCE = { ...CSI, accessModes: ["ReadWriteOnce"] };
const MANY = { ...CSI, accessModes: ["ReadWriteMany"] };
const ONE_BY_ONE = budget("web", { maxUnavailable: 1 });

const volumesAttached = [{ name: `kubernetes.io/csi/${DRIVER}^data` }];
const HOSTS = nodes(2).map((node, i) =>
  i === 0 ? { ...node, status: { ...(node.status as object), volumesAttached } } : node,
);
const uses = (claimName: string): object => ({
  volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
});
const volume = (name: string, spec: object, metadata = {}): Item[] => [
  { kind: "PersistentVolume", metadata: { name }, spec },
  {
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace: "shop", ...metadata },
    spec: { volumeName: name },
  },
];
const web = (...on: number[]): Item[] => pods("web", on, {}, uses("data"));

const text = async (words: string, items: readonly Item[]): Promise<string> =>
  (await plan(words, { a: list(...HOSTS, ...items) })).text;
const drain = async (items: readonly Item[], flags = "") =>
  JSON.parse(await text(`drain --json --node n1${flags}`, items)).drains[0];

test.each([
  [ONCE, "blocked", "stays-down"],
  [{ accessModes: ["ReadWriteOnce"], gcePersistentDisk: {} }, "blocked", "stays-down"],
  [MANY, "drains", "down-for-a-time"],
  [{ ...ONCE, csi: { driver: "nfs.csi.k8s.io" } }, "drains", "down-for-a-time"],
])("two pods share %j: %s, and after a loss %s", async (spec, verdict, fate) => {
  const items = [...web(1, 1), ONE_BY_ONE, ...volume("data", spec)];
  const causes = verdict === "blocked" ? [{ cause: "volume-held" }] : [];
  expect(await drain(items)).toMatchObject({ verdict, blockers: causes });
  const { losses } = JSON.parse(await text("capacity --json --lose host", items));
  expect(losses[0].losses[0].workloads).toMatchObject([{ fate, ...causes[0] }]);
});

test("a volume follows once its last pod is gone", async () => {
  expect(await drain([...web(1, 1), ...volume("data", ONCE)])).toMatchObject({
    verdict: "drains",
    homeless: [],
  });
});

test("a drain that ends names the replacement whose volume stays behind", async () => {
  const items = [...web(1), ...pods("backup", [1], {}, uses("data")), ...volume("data", ONCE)];
  expect(await text("drain --node n1 --pod-selector app=web", items)).toContain(
    "cannot attach the volume data, which shop/backup-0 holds on n1",
  );
});

test.each([
  ["data", MANY, "drains"],
  ["other", MANY, "blocked"],
  ["other", { awsElasticBlockStore: {} }, "blocked"],
  ["other", { nfs: {} }, "drains"],
])(
  "the only other node can attach one volume, and has %s with %j: %s",
  async (name, spec, verdict) => {
    const drivers = [{ name: DRIVER, allocatable: { count: 1 } }];
    const items = [
      { kind: "CSINode", metadata: { name: "n2" }, spec: { drivers } },
      ...web(1, 1, 1),
      ONE_BY_ONE,
      ...pods("db", [2], {}, uses(name)),
      ...volume("data", MANY),
      ...volume("other", spec),
    ];
    expect((await drain(items)).verdict).toBe(verdict);
  },
);

test("a claim that is being deleted takes no new pod, unless a StatefulSet makes it again", async () => {
  const claim = volume("data-web-0", MANY, { deletionTimestamp: "2027-01-11T08:00:00Z" });
  const after = (metadata: object) =>
    drain([...pods("web", [1], metadata, uses("data-web-0")), ...claim]);
  expect((await after({})).homeless[0].misfits).toContainEqual({
    filter: "deleted-claim",
    detail: "data-web-0",
    nodes: 1,
  });
  const member = {
    labels: { "statefulset.kubernetes.io/pod-name": "web-0" },
    ownerReferences: [{ kind: "StatefulSet", name: "web", controller: true }],
  };
  expect(await after(member)).toMatchObject({ homeless: [], unsure: [{ pod: "shop/web-0" }] });
});

const DELAY = { initialDelaySeconds: 100 };
const SIDECAR = { name: "proxy", restartPolicy: "Always", startupProbe: DELAY };

test.each([
  [{ readinessProbe: DELAY }, [], 200],
  [{ readinessProbe: DELAY, startupProbe: DELAY }, [], 200],
  [{ readinessProbe: DELAY }, [SIDECAR], 400],
  [{ livenessProbe: DELAY }, [SIDECAR], 200],
])("three pods with %j and sidecars %j leave in %i s", async (probes, initContainers, seconds) => {
  const spec = { initContainers, containers: [{ name: "main", ...probes }] };
  const items = [...pods("web", [1, 1, 1], {}, spec), ONE_BY_ONE];
  expect(await drain(items, ` --timeout ${seconds}s`)).toMatchObject({
    verdict: "blocked",
    blockers: [{ cause: "too-late", goneAfter: seconds * 1e6 }],
  });
  expect((await drain(items, ` --timeout ${seconds + 1}s`)).verdict).toBe("drains");
});

test("slow probes use up the five minutes of a drain by Talos", async () => {
  const containers = [{ name: "main", readinessProbe: { initialDelaySeconds: 240 } }];
  const items = [...pods("web", [1, 1, 1], {}, { containers }), ONE_BY_ONE];
  expect(await text("rollout --policy talos -n 2 -w 1", items)).toMatch(
    /hangs on n1.*probes delay each new pod by 240 s/s,
  );
});
