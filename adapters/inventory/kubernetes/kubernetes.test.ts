import { expect, test } from "vitest";
import { stringify } from "yaml";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import type { Inventory } from "../../../core/operate/capacity/index.js";
import { readInventory } from "../index.js";
import { NO_BUDGETS } from "./testing/objects.js";

type Json = Record<string, unknown>;

const read = (content: string): Inventory => {
  const parsed = readInventory(content, { file: "cluster.json" });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(formatDiagnostic).join("\n"));
  return parsed.value;
};

const refusal = (content: string): string => {
  const parsed = readInventory(content, { file: "cluster.json" });
  return parsed.ok ? "accepted" : parsed.diagnostics.map(formatDiagnostic).join("\n");
};

const list = (...items: Json[]): string =>
  JSON.stringify({ apiVersion: "v1", kind: "List", items }, null, 4);

const ZONE = "topology.kubernetes.io/zone";
const HOSTNAME = "kubernetes.io/hostname";

function node(name: string, labels: Json = {}, spec: Json = {}): Json {
  const nodeInfo = { osImage: "Flatcar Container Linux by Kinvolk 4081.2.0 (Oklo)" };
  const allocatable = { cpu: "3920m", memory: "16393244Ki", pods: "110", "hugepages-1Gi": "0" };
  const metadata = { name, labels: { [HOSTNAME]: name, ...labels } };
  return { apiVersion: "v1", kind: "Node", metadata, spec, status: { allocatable, nodeInfo } };
}

const container = (cpu: string, others: Json = {}): Json => ({
  name: "c",
  resources: { requests: { cpu } },
  ...others,
});

function pod(name: string, spec: Json = {}, metadata: Json = {}): Json {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "shop", labels: { app: "web" }, ...metadata },
    spec: { nodeName: "n-1", containers: [container("100m")], ...spec },
    status: { phase: "Running" },
  };
}

const budget = (name: string, selector: Json, disruptionsAllowed: unknown = 1): Json => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name, namespace: "shop" },
  spec: { selector },
  status: { disruptionsAllowed },
});

test("nodes, with the zone, rack, version, cordon and taints", () => {
  const taints = [
    { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" },
    { key: "db", value: "yes", effect: "NoExecute" },
  ];
  const inventory = read(
    list(
      node("n-1", { [ZONE]: "a", "example.com/rack": "r1", "node-role.kubernetes.io/master": "" }),
      node("n-2", {}, { taints }),
    ),
  );
  expect(inventory.resources).toEqual([
    { name: "cpu", unit: "milli" },
    { name: "memory", unit: "bytes" },
    { name: "pods", unit: "pieces" },
  ]);
  const capacity = [3_920, 16_393_244 * 1_024, 110];
  expect(inventory.hosts).toMatchObject([
    { name: "n-1", version: "4081.2.0", zone: "a", rack: "r1", isMember: true, isOpen: true },
    { zone: null, isMember: false, isOpen: false, taints: [taints[1]], capacity },
  ]);
});

test.each([
  [{ readyReplicas: 2 }, [expect.stringMatching(/lacks the running pods of Deployment pay\/api/)]],
  [{ replicas: 2 }, []],
])("a workload with the status %j and no listed pod has the doubts %j", (status, reasons) => {
  const metadata = { name: "api", namespace: "pay" };
  const api = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { replicas: 2 },
    status,
  };
  const { doubts = [] } = read(list(node("n-1"), pod("web"), api, NO_BUDGETS));
  expect(doubts.map(({ reason }) => reason)).toEqual(reasons);
});

test("hosts of etcd with a role of their own are its only members", () => {
  const roles = ["etcd", "control-plane"].map((role) => ({
    [`node-role.kubernetes.io/${role}`]: "",
  }));
  const { hosts } = read(list(...roles.map((labels, i) => node(`n-${i}`, labels))));
  expect(hosts.map(({ isMember }) => isMember)).toEqual([true, false]);
});

test.each([
  ["Fedora CoreOS 39.20231101.3.0", "39.20231101.3.0"],
  ["Red Hat Enterprise Linux CoreOS 414.92.202310270216-0 (Plow)", "414.92.202310270216-0"],
  ["Bottlerocket OS 1.19.1 (aws-k8s-1.28)", "1.19.1"],
  ["Talos (v1.6.1)", "1.6.1"],
  ["Container-Optimized OS from Google", null],
])("the version of %s is %s", (osImage, version) => {
  const status = { nodeInfo: { osImage } };
  expect(read(list({ ...node("n-1"), status })).hosts).toMatchObject([{ version, capacity: null }]);
});

test("a pod requests what its containers need together, or what its start needs", () => {
  const always = { restartPolicy: "Always" };
  const requests = (spec: Json): unknown =>
    read(list(node("n-1"), pod("p", spec))).pods[0]?.requests[0];
  const containers = [container("100m"), container("0.25")];
  expect(requests({ containers })).toBe(350);
  expect(requests({ containers, initContainers: [container("300m")] })).toBe(350);
  expect(requests({ containers, initContainers: [container("1")] })).toBe(1_000);
  const sidecar = container("50m", always);
  expect(requests({ containers, initContainers: [sidecar, container("1")] })).toBe(1_050);
  expect(requests({ containers, initContainers: [container("1"), sidecar] })).toBe(1_000);
  expect(requests({ containers, initContainers: [sidecar], overhead: { cpu: "10m" } })).toBe(410);
  expect(requests({ containers: [{ resources: { limits: { cpu: "2" } } }] })).toBe(2_000);
  expect(requests({ containers, resources: { requests: { cpu: "3" } } })).toBe(3_000);
});

test("ended pods need no place, pending ones have none, and those of DaemonSets stay", () => {
  const ended = { ...pod("job"), status: { phase: "Succeeded" } };
  const ownerReferences = [{ kind: "DaemonSet", name: "log" }];
  const pods = [ended, pod("new", { nodeName: undefined }), pod("log", {}, { ownerReferences })];
  expect(read(list(node("n-1"), ...pods)).pods).toMatchObject([
    { name: "shop/new", host: null, isBound: false },
    { name: "shop/log", host: 0, isBound: true },
  ]);
});

test("GPUs of one maker are gpu, and those of two keep their names", () => {
  const withGpu = (name: string, key: string): Json => {
    return { ...node(name), status: { allocatable: { cpu: "8", [key]: "2" } } };
  };
  const user = pod("ai", { containers: [{ resources: { limits: { "amd.com/gpu": "1" } } }] });
  const amd = withGpu("n-1", "amd.com/gpu");
  const one = read(list(amd, user));
  expect(one.resources.map(({ name }) => name)).toEqual(["cpu", "gpu"]);
  expect([one.hosts[0]?.capacity, one.pods[0]?.requests]).toEqual([
    [8_000, 2_000],
    [0, 1_000],
  ]);
  const two = read(list(amd, withGpu("n-2", "nvidia.com/gpu"), user));
  expect(two.resources.map(({ name }) => name)).toEqual(["cpu", "amd.com/gpu", "nvidia.com/gpu"]);
});

const nodeAffinity = (...terms: Json[]): Json => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: terms.map((term) => ({ matchExpressions: [term] })),
    },
  },
});

test("selectors, affinity and tolerations of pods, with the labels that they need", () => {
  const inAorB = { key: ZONE, operator: "In", values: ["a", "b"] };
  const notOld = { key: "age", operator: "NotIn", values: ["old"] };
  const isFast = { key: "ghz", operator: "Gt", values: ["3"] };
  const { hosts, pods } = read(
    list(
      node("n-1", { [ZONE]: "a", disk: "ssd", age: "old", owner: "ann" }),
      node("n-2", { ghz: "4", age: "old" }),
      node("n-3"),
      pod("selects", { nodeSelector: { disk: "ssd" }, affinity: nodeAffinity(inAorB) }),
      pod("avoids", { affinity: nodeAffinity(notOld, isFast) }),
      pod("tolerates", {
        tolerations: [{ operator: "Exists" }, { key: "db", value: "x", effect: "NoExecute" }],
      }),
    ),
  );
  expect(hosts.map(({ labels }) => labels)).toEqual([{ disk: "ssd", [ZONE]: "a" }, {}, {}]);
  expect(pods.map(({ rules }) => rules)).toMatchObject([
    {
      labels: [
        { key: "disk", values: ["ssd"] },
        { key: ZONE, values: ["a", "b"] },
      ],
    },
    { labels: [] },
    {
      tolerates: [
        { key: "", value: null, effect: null },
        { key: "db", value: "x", effect: "NoExecute" },
      ],
    },
  ]);
});

test("other kinds, and pods of a deleted node, are named as left out", () => {
  const longhorn = { apiVersion: "longhorn.io/v1beta2", kind: "Node", metadata: { name: "n-1" } };
  const text = list(node("n-1"), pod("a", { nodeName: "n-9" }), { kind: "Ingress" }, longhorn);
  expect(readInventory(text, { file: "f" })).toMatchObject({
    warnings: [{ found: 'the pod "shop/a" on the unknown host "n-9"' }],
    value: {
      pods: [],
      leftOut: [
        'objects of the kind "ingress" (1)',
        'objects of the kind "node.longhorn.io" (1)',
        "pods of nodes that aren't listed: shop/a",
      ],
    },
  });
});

test("a budget covers the pods of its namespace that it selects", () => {
  const elsewhere = pod("c", {}, { namespace: "other" });
  const inWeb = { matchExpressions: [{ key: "app", operator: "In", values: ["web", "api"] }] };
  const budgets = [
    budget("web", { matchLabels: { app: "web" } }, 0),
    budget("all", {}),
    budget("in", inWeb),
  ];
  const db = pod("b", {}, { labels: { app: "db" } });
  const inventory = read(list(node("n-1"), pod("a"), db, elsewhere, ...budgets));
  expect(inventory.budgets[0]).toEqual({ name: "shop/web", allowed: 0 });
  expect(inventory.pods.map((each) => each.budgets)).toEqual([[0, 1, 2], [1], []]);
});

test("JSON, YAML, lists of one kind and several documents are the same", () => {
  const items = [node("n-1"), pod("a"), budget("web", {})];
  const whole = read(list(...items));
  expect(read(stringify({ apiVersion: "v1", kind: "List", items }))).toEqual(whole);
  expect(read(items.map((item) => stringify(item)).join("---\n"))).toEqual(whole);
  expect(read(items.map((item) => JSON.stringify(item, null, 2)).join("\n"))).toEqual(whole);
  const [{ kind: _, ...bare } = {}, ...others] = items;
  const nodes = JSON.stringify({ kind: "NodeList", apiVersion: "v1", items: [bare] });
  expect(read(nodes + list(...others))).toEqual(whole);
});

test.each([
  [
    "3920m",
    "3920x",
    /:\d+:\d+: .*"3920x" at items\[0\]\.status\.allocatable\.cpu; expected a quantity/,
  ],
  ['"disruptionsAllowed": 1', '"disruptionsAllowed": -1', /"-1" at items\[2\]\.status/],
  ['"containers": [', '"containers": 3, "x": [', /found a number at items\[1\]\.spec\.containers/],
])("%s written as %s is refused with its line and path", (right, wrong, message) => {
  const text = list(node("n-1"), pod("a"), budget("web", {}));
  const changed = text.replace(right, wrong);
  const line = text.slice(0, text.indexOf(right)).split("\n").length;
  expect(refusal(changed)).toMatch(message);
  if (wrong.startsWith("3920")) expect(refusal(changed)).toContain(`cluster.json:${line}:`);
});

test("a host or pod given twice is refused", () => {
  expect(refusal(list(node("n-1"), node("n-1")))).toContain('a second host "n-1"');
  expect(refusal(list(node("n-1"), pod("a"), pod("a")))).toContain('a second "shop/a"');
});

test("nothing but names, sizes, versions and needed labels gets into the inventory", () => {
  const env = [{ name: "PASSWORD", value: "hunter2" }];
  const command = ["sh", "-c", "login --password hunter2"];
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "hunter2" };
  const labels = { app: "web", token: "hunter2" };
  const secret = { kind: "Secret", metadata: { name: "hunter2" }, data: { password: "hunter2" } };
  const items = [
    { ...node("n-1", { note: "hunter2" }) },
    pod(
      "a",
      { containers: [container("1", { env, command, image: "hunter2" })] },
      { annotations, labels },
    ),
    secret,
  ];
  const text = list(...items);
  expect(text.split("hunter2").length).toBe(9);
  // Policies and manifests may select any label, so the snapshot keeps them. No answer contains it.
  const withoutLabels = (key: string, value: unknown) =>
    key === "kubernetes" ? JSON.stringify(value, (k, v) => (k === "labels" ? null : v)) : value;
  expect(JSON.stringify(readInventory(text, { file: "f" }), withoutLabels)).not.toContain(
    "hunter2",
  );
  // Messages about a wrong file don't quote it either.
  const wrong = [
    text.slice(0, -9),
    text.replace('"containers": [', '"containers": "hunter2", "x": ['),
    text.replace('"env": [', '"env": ['.repeat(300)),
    stringify({ items }).replace("env:", "env: *hunter2 ]"),
  ];
  for (const each of wrong) {
    const parsed = readInventory(each, { file: "f" });
    expect(parsed.ok).toBe(false);
    expect(JSON.stringify(parsed)).not.toContain("hunter2");
  }
});

test("a pod that the scheduler refuses although it seems to fit is a doubt for its kind", () => {
  const conditions = [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }];
  const doubtsWith = (cpu: string) => {
    const spec = { containers: [container(cpu)] };
    const refused = { ...pod("b", { ...spec, nodeName: "" }), status: { conditions } };
    return read(list(node("n-1"), pod("a", spec), refused)).kubernetes?.pods[0]?.spec.doubts;
  };
  expect(doubtsWith("1")).toEqual([expect.stringContaining("the scheduler refuses")]);
  expect(doubtsWith("3")).toEqual([]);
});
