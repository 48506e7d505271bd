import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import {
  type Reply,
  refusal,
  standInCluster,
} from "../../../adapters/clients/kubernetes/testing/stand-in.js";
import { listCluster, readInventories, readInventory } from "../../../adapters/inventory/index.js";
import type { CapacityForecast, Inventory } from "../../../core/operate/capacity/index.js";
import { type CapacityFlags, manifestPath, planCapacity } from "./capacity-answer.js";
import { shutsGate } from "./gate.js";
import { openInventory, originRows } from "./inventory.js";
import { NO_BUDGETS } from "./testing/cluster.js";

const top = mkdtempSync(join(tmpdir(), "orrery-inventories-"));
afterAll(() => rmSync(top, { recursive: true }));

function save(name: string, content: string | object): string {
  const path = join(top, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content, null, 2));
  return path;
}

const HOSTNAME = "kubernetes.io/hostname";
const list = (...items: object[]): object => ({ apiVersion: "v1", kind: "List", items });
const node = (name: string, spec = {}): object => ({
  apiVersion: "v1",
  kind: "Node",
  spec,
  metadata: { name, labels: { [HOSTNAME]: name } },
  status: { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } },
});
const cores = (cpu: number): object => ({
  containers: [{ name: "main", resources: { requests: { cpu } } }],
});
const OWNED = { ownerReferences: [{ kind: "ReplicaSet", name: "web", controller: true }] };
const pod = (name: string, nodeName: string, spec = cores(1), more: object = OWNED): object => ({
  apiVersion: "v1",
  kind: "Pod",
  spec: { nodeName, ...spec },
  metadata: { name, namespace: "shop", labels: { app: "web" }, ...more },
});
const budget = (name: string): object => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name, namespace: "shop" },
  spec: { maxUnavailable: 1, selector: { matchLabels: { app: "web" } } },
});
const namesIn = ({ hosts, pods }: Inventory): string[] =>
  [...hosts, ...pods].map(({ name }) => name);

describe("files and folders", () => {
  test("an object that is in two files counts once", () => {
    const nodes = save("two/nodes.json", list(node("a"), node("b")));
    const all = save("two/all.json", list(pod("web-1", "b"), node("a")));
    expect(namesIn(openInventory([nodes, all], {}))).toEqual(["a", "b", "shop/web-1"]);
  });

  test("a table adds racks to nodes", () => {
    const files = [save("racks.csv", "name,rack\na,r1\n"), save("a.json", list(node("a")))];
    expect(openInventory(files, {}).hosts).toMatchObject([{ name: "a", rack: "r1" }]);
  });

  test("a host of Ansible is in all its groups", () => {
    const path = save("sites.ini", "[web]\na\n[db]\na\n[site:children]\nweb\n");
    expect(openInventory([path], {}).hosts[0]?.groups?.toSorted()).toEqual(["db", "site", "web"]);
  });

  const [nodes, pods] = [list(node("a")), list(pod("web-1", "a"))];
  test.each([
    [
      "cluster-info dump",
      { "nodes.json": nodes, "shop/pods.json": pods, "shop/replication-controllers.json": list() },
      ["pods", "evictions"],
    ],
    [
      "must-gather",
      {
        "image/cluster-scoped-resources/core/nodes/a.yaml": node("a"),
        "image/namespaces/shop/core/pods.yaml": pods,
        "image/namespaces/shop/pods/web-1/web-1.yaml": pod("web-1", "a"),
        "image/namespaces/shop/core/secrets.yaml": "{ not read",
      },
      ["pods", "evictions"],
    ],
    [
      "support bundle",
      {
        "cluster-resources/nodes.json": nodes,
        "cluster-resources/pods/shop.json": pods,
        "cluster-resources/pod-disruption-budgets/shop.json": list(),
        "cluster-resources/pods-errors.json": "null\n",
      },
      [],
    ],
    [
      "Insights archive",
      {
        "config/clusteroperator/dns.json": {},
        "config/node/a.json": { metadata: { name: "a" } },
        "config/pod/shop/web-1.json": pod("web-1", "a"),
        "cluster-scoped-resources/nmstate.io/states/a.json": {},
      },
      ["pods", "evictions"],
    ],
    ["folder", { "nodes.yaml": nodes, "more/pods.json": pods, "package.json": {} }, ["evictions"]],
  ])("a %s is read, and says what it lacks", (name, files, lacks) => {
    for (const [path, content] of Object.entries(files)) save(`${name}/${path}`, content);
    const inventory = openInventory([join(top, name)], {});
    expect(namesIn(inventory)).toEqual(["a", "shop/web-1"]);
    expect((inventory.doubts ?? []).map(({ about }) => about)).toEqual(lacks);
  });

  test("JSON gives the same in parts of any size, and a cut file is refused", () => {
    const odd = { ...OWNED, annotations: { note: 'a "}" \\ "items": [ é\\' } };
    const bytes = readFileSync(save("parts.json", list(node("a"), pod("w", "a", cores(1), odd))));
    const inParts = (size: number, end = bytes.length) => {
      const parts = Array.from({ length: Math.ceil(end / size) }, (_, i) =>
        bytes.subarray(i * size, Math.min(end, (i + 1) * size)),
      );
      return readInventories([{ file: "f", content: { parts } }], { file: "f" });
    };
    const whole = readInventory(bytes, { file: "f" });
    expect(whole.ok).toBe(true);
    for (const size of [1, 7, 100, bytes.length]) expect(inParts(size)).toEqual(whole);
    expect(inParts(100, bytes.length - 50)).toMatchObject({
      diagnostics: [{ found: "the end of the file" }],
    });
  });

  test("a kind that a role may not list is a doubt, and one that the cluster lacks is none", async () => {
    const node = {
      kind: "Node",
      metadata: { name: "a" },
      status: { allocatable: { cpu: "4", memory: "8Gi" } },
    };
    const replies: Record<string, Reply> = { nodes: [node], pods: refusal(403, "Forbidden") };
    const listings = await listCluster(standInCluster((name) => replies[name]));
    expect(readInventories(listings, { file: "prod" })).toMatchObject({
      value: { hosts: [{ name: "a" }], doubts: [{ reason: "kubectl may not list pods" }] },
    });
  });

  test.each([
    ["is empty", true, ""],
    ["is cut", true, '{"items": [{"a'],
    ["is not found", true, refusal(404, "NotFound")],
    ["is forbidden", false, refusal(403, "Forbidden")],
  ])("a gate shuts if a listing %s, and for quotas: %s", async (_, isShutByQuotas, reply) => {
    const kubectl = standInCluster((name) =>
      /^(?:replicas|resourcequotas)$/.test(name) ? reply : [],
    );
    const shutting = (await listCluster(kubectl)).flatMap((each) =>
      "about" in each && shutsGate(each, {}) ? each.kind : [],
    );
    expect(shutting).toEqual(isShutByQuotas ? ["replica", "resourcequota"] : ["replica"]);
  });
});

test.each([
  [
    "get nodes -o wide",
    `NAME   STATUS     ROLES           AGE   VERSION   OS-IMAGE         KERNEL-VERSION
a      NotReady   control-plane   9d    v1.34.3   Talos (v1.8.0)   6.6.52
b      Ready      <none>          9d    v1.34.3   Talos (v1.8.0)   6.6.52`,
    { isDown: true },
  ],
  [
    "Markdown",
    "# Hosts\n\nSome text.\n\n| Name | Zone | Member |\n|---|:-:|---|\n| **a** | z1 | yes |\n| `b` | - | no |\n\nMore.",
    { zone: "z1" },
  ],
  ["INI", "[etcd]\na zone=z1 ansible_host=192.0.2.1\n\n[workers]\nb\n", { zone: "z1" }],
  [
    "YAML of Ansible",
    "all:\n  children:\n    etcd:\n      hosts:\n        a: {zone: z1}\n    workers:\n      hosts:\n        b:\n",
    { zone: "z1" },
  ],
])("%s is recognised, also with CRLF", (_, text, first) => {
  for (const content of [text, text.replaceAll("\n", "\r\n")]) {
    expect(openInventory([save("hosts", content)], {}).hosts).toMatchObject([
      { name: "a", isMember: true, ...first },
      { name: "b", isMember: false, zone: null },
    ]);
  }
});

test("colours around the header don't move the columns", () => {
  for (const [header, rest] of [
    ["| name | cpu |", "|---|---|\n| a | 1 |"],
    ["NAME   STATUS   ROLES    AGE", "a      Ready    <none>   9d"],
  ]) {
    const path = save("coloured", `\x1b[1m${header}\x1b[0m\n${rest}\n`);
    expect(namesIn(openInventory([path], {}))).toEqual(["a"]);
  }
});

function answer(items: readonly object[], flags: CapacityFlags): string {
  const paths = [save("cluster.json", list(...items))];
  const inventory = openInventory(paths, {}, manifestPath(flags.fit));
  return planCapacity(inventory, flags, paths, originRows(paths, {})).text;
}

describe("plan capacity --fit FILE", () => {
  const tainted = node("c", { taints: [{ key: "pool", effect: "NoSchedule" }] });
  const cluster = [node("a"), node("b"), tainted, pod("web-1", "a", cores(3))];
  const deployment = (spec: object): string =>
    save("new.yaml", {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "new" },
      spec: { template: { metadata: { labels: { app: "new" } }, spec: { ...cores(2), ...spec } } },
    });

  test("says for each node why no more fit", () => {
    const text = answer(cluster, { fit: deployment({}) });
    expect(text).toMatch(/^Passed.*\n2 more pods like new \(cpu=2\) fit/);
    expect(text).toMatch(/too little cpu: a, b \(after 2\)\n +taint pool: c\n/);
  });

  test("copies obey their tolerations, and their rules about each other", () => {
    const terms = [{ topologyKey: HOSTNAME, labelSelector: { matchLabels: { app: "new" } } }];
    const fit = deployment({
      tolerations: [{ operator: "Exists" }],
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
    });
    const forecast = JSON.parse(answer(cluster, { fit, json: true })) as CapacityForecast;
    expect(forecast.fit).toMatchObject({ pods: 2, first: ["b", "c"] });
    const filters = forecast.hosts.map(({ misfit }) => misfit?.filter);
    expect(filters).toEqual(["resource", "anti-affinity", "anti-affinity"]);
  });

  test("a scheduler of its own makes the answer unknown", () => {
    const text = answer(cluster, { fit: deployment({ schedulerName: "other" }) });
    expect(text).toMatch(/^Could not tell \(fit\): it has a scheduler of its own/);
  });
});

describe("plan capacity --down", () => {
  const [a, b] = [node("a"), node("b")];
  const full = [pod("w1", "a", cores(2)), pod("w2", "a", cores(2)), pod("w3", "b", cores(4))];
  const claim = { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] };
  test.each([
    [
      [pod("w1", "a"), pod("w2", "a"), budget("web")],
      /^Passed.*\nA rolling update may take 1 host/,
    ],
    [
      [...full, budget("web")],
      /^Failed \(update\).*\nA rolling update never ends: a cannot be drained/,
    ],
    [
      [pod("w1", "a"), budget("web"), budget("all")],
      /^Failed \(update\).*\nA rolling update never ends: a /,
    ],
    [
      [pod("w1", "a", cores(1), {})],
      /^Failed \(update\): no, the update must delete pods without a controller on a/,
    ],
    [
      [pod("w1", "a", { ...cores(1), ...claim }), NO_BUDGETS],
      /^Could not tell \(update\): shop\/w1: the volume of its claim/,
    ],
  ])("is green only if every drain finishes (%#)", (items, title) => {
    expect(answer([a, b, ...items], { down: 1 })).toMatch(title);
  });

  test("the page names its inputs, the version and the pods without a place", () => {
    const html = join(top, "page.html");
    answer([a, b, ...full, budget("web")], { down: 1, lose: "host", html });
    const page = readFileSync(html, "utf8");
    expect(page).toMatch(
      /without host a<\/dt><dd>shop\/w1, shop\/w2 have no place: not enough cpu/,
    );
    expect(page).toMatch(/cluster\.json.*<dt>command.*Orrery \d/s);
  });
});
