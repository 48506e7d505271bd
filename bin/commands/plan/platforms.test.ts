import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HOUR } from "../../../core/kernel/index.js";
import { budget, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const LABELS = {
  EKS: "eks.amazonaws.com/nodegroup",
  AKS: "kubernetes.azure.com/agentpool",
  GKE: "cloud.google.com/gke-nodepool",
  Karpenter: "karpenter.sh/nodepool",
};

function managed(
  platform: keyof typeof LABELS,
  pools: readonly string[],
  osImage = "Ubuntu 22.04.5 LTS",
) {
  return nodes(pools.length).map((node, i) => ({
    ...node,
    metadata: {
      name: `n${i + 1}`,
      labels: { "kubernetes.io/hostname": `n${i + 1}`, [LABELS[platform]]: pools[i] },
    },
    status: { ...(node.status as object), nodeInfo: { osImage, kubeletVersion: "v1.32.1" } },
  }));
}

const main = (count: number): string[] => Array(count).fill("main");

const nodePool = (spec: object): Item => ({
  apiVersion: "karpenter.sh/v1",
  kind: "NodePool",
  metadata: { name: "main" },
  spec,
});

/** 2027-01-11 is a Monday. */
async function rollout(items: readonly object[], flags = "", policy = "") {
  const folder = mkdtempSync(join(tmpdir(), "orrery-plan-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "p.yaml"), policy);
  const named = policy && ` --policy ${join(folder, "p.yaml")}`;
  const words = `rollout --json -n 2 -w 1 --start 2027-01-11T09:00Z${flags}${named}`;
  return JSON.parse((await plan(words, { a: list(...items) })).text).rollouts[0];
}

const slow = [...pods("web", [1, 1, 1, 1]), budget("web", { maxUnavailable: 1 })];

test.each([
  ["EKS", "4m", "done"],
  ["EKS", "6m", "hangs"],
  ["AKS", "9m", "done"],
  ["AKS", "11m", "hangs"],
] as const)("%s with four pods that leave %s apart: %s", async (platform, start, verdict) => {
  const forecast = await rollout([...managed(platform, main(2)), ...slow], ` --pod-start ${start}`);
  expect(forecast).toMatchObject({ policy: platform, verdict });
});

test("GKE, and Karpenter with a grace period, go on without the budget", async () => {
  const stuck = [...pods("web", [1]), budget("web", { maxUnavailable: 0 })];
  const grace = nodePool({ template: { spec: { terminationGracePeriod: "2h" } } });
  const gke = await rollout([...managed("GKE", main(1)), ...stuck]);
  expect(gke).toMatchObject({
    verdict: "done",
    troubles: expect.arrayContaining([expect.objectContaining({ kind: "forced" })]),
  });
  expect(Math.floor(gke.all.middle / HOUR)).toBe(1);
  const karpenter = [...managed("Karpenter", main(1)), ...stuck];
  expect(Math.floor((await rollout([...karpenter, grace])).all.middle / HOUR)).toBe(2);
  expect((await rollout([...karpenter, nodePool({})])).verdict).toBe("incomplete");
});

/** With reboots of an hour, the hours are the batches. */
const batches = async (items: readonly object[], policy = ""): Promise<number> =>
  Math.floor(
    (await rollout([...items, ...pods("web", [1])], " --reboot 1h", policy)).all.middle / HOUR,
  );

test("a share is rounded up, pools take turns, and a policy sets another surge", async () => {
  expect(await batches(managed("AKS", main(12)))).toBe(6);
  expect(await batches(managed("AKS", main(12)), "reboot: { max_reboots: 1 }")).toBe(12);
  expect(await batches(managed("EKS", ["a", "a", "b", "b"]))).toBe(4);
  expect(await batches(managed("EKS", ["a", "a", "b", "b"]), "reboot: { max_reboots: 2 }")).toBe(2);
  expect(await batches([...managed("EKS", main(2)), ...nodes(3).slice(2)])).toBe(3);
});

test.each([
  [[{ nodes: "50%" }], 2],
  [[{ nodes: "50%" }, { nodes: "2" }], 3],
  [[{ nodes: "50%" }, { nodes: "1", reasons: ["Empty"] }], 2],
  [[{ nodes: "100%" }, { nodes: "0", schedule: "0 9 * * mon-fri", duration: "8h" }], 9],
  [[{ nodes: "100%" }, { nodes: "0", schedule: "@daily", duration: "12h" }], 4],
])("Karpenter's budgets %j take %i hours for six nodes", async (budgets, hours) => {
  const items = [...managed("Karpenter", main(6)), nodePool({ disruption: { budgets } })];
  expect(await batches(items)).toBe(hours);
});

test.each([
  { disruption: { budgets: [{ nodes: "1", schedule: "@daily", duration: "12h" }] } },
  { replicas: 3, limits: { nodes: "3" } },
])("Karpenter's pool %j is unknown", async (spec) => {
  const items = [...managed("Karpenter", main(3)), ...pods("web", [1]), nodePool(spec)];
  expect((await rollout(items)).verdict).toBe("unknown");
});

test("a pod that is tied to its node survives a reboot, but not the upgrade", async () => {
  const tied = pods("db", [1], {}, { nodeSelector: { "kubernetes.io/hostname": "n1" } });
  const items = [...managed("EKS", main(2)), ...tied];
  expect((await rollout(items)).unknown).toEqual([expect.stringContaining("is replaced")]);
  expect((await rollout(items, "", "reboot: { replace: false }")).verdict).toBe("done");
});

test.each([
  ["Ubuntu 22.04.5 LTS", "1.33.1", "done"],
  ["Ubuntu 22.04.5 LTS", "1.31.0", "unknown"],
  ["Bottlerocket OS 1.20.0 (aws-k8s-1.32)", "1.21.0", "done"],
])("on %s with Kubernetes 1.32, the release %s is %s", async (os, to, verdict) => {
  const forecast = await rollout(
    [...managed("EKS", main(2), os), ...pods("web", [1, 1])],
    ` --to ${to}`,
  );
  expect(forecast).toMatchObject({ policy: "EKS", verdict });
  expect(forecast.all?.middle ?? 0).toBeLessThan(HOUR / 4);
});

const TOLERANT = { tolerations: [{ operator: "Exists" }] };

test("Karpenter skips only the node whose budget allows no eviction, and other pools don't wait for it", async () => {
  const [, , , ofEks] = managed("EKS", main(4));
  const items = [...managed("Karpenter", main(3)), ofEks as Item, nodePool({})];
  const db = [...pods("db", [1]), budget("db", { minAvailable: 1 })];
  expect((await rollout([...items, ...db])).never).toEqual([
    { hosts: ["n1"], why: "Karpenter skips them, because budget shop/db allows no eviction" },
  ]);
});

test("Karpenter asks no budget about the pods that tolerate its taint", async () => {
  const answer = (spec: object, limit: number) =>
    rollout([
      ...managed("Karpenter", main(3)),
      nodePool({}),
      ...pods("web", [1, 1], {}, spec),
      budget("web", { minAvailable: limit }),
    ]);
  expect((await answer({}, 1)).interrupted ?? []).toEqual([]);
  const { interrupted, verdict, warnings } = await answer(TOLERANT, 2);
  expect([verdict, interrupted[0].workload]).toEqual(["done", "Deployment shop/web"]);
  expect(warnings.join()).toContain("doesn't evict the pods of Deployment shop/web");
});

test.each([
  ["EKS", "unknown"],
  ["GKE", "done"],
] as const)("on %s, a pod that tolerates the cordon gives %s", async (platform, verdict) => {
  const items = [...managed(platform, main(3)), ...pods("web", [1, 2], {}, TOLERANT)];
  expect((await rollout(items)).verdict).toBe(verdict);
});

async function mayBegin(items: readonly object[], flags = ""): Promise<string> {
  const { text } = await plan(`rollout -n 1 -w 1 --json ${flags}`.trim(), { a: list(...items) });
  const found = JSON.parse(text).properties.find(
    ({ name }: { name: string }) => name === "may-begin",
  );
  return found ? `${found.state}: ${found.detail}` : "";
}

test.each([
  ["AKS", { maxUnavailable: 0 }, /^broken: AKS refuses .*shop.db/],
  ["AKS", { minAvailable: 2 }, /^open: AKS may refuse .*shop.db/],
  ["AKS", { minAvailable: 1 }, /^$/],
  ["GKE", { maxUnavailable: 0 }, /^$/],
] as const)("%s examines the budget %j before it begins: %s", async (platform, limit, expected) => {
  const db = [...pods("db", [1, 2]), { ...budget("db", limit), status: { expectedPods: 2 } }];
  expect(await mayBegin([...managed(platform, main(3)), ...db])).toMatch(expected);
});

test.each([
  ["v1.33.0", "Ubuntu 22.04.5 LTS", /^$/],
  ["v1.35.0", "Ubuntu 22.04.5 LTS", /^open: no node shows that the control plane has reached 1.34/],
  ["v1.36.0", "Ubuntu 22.04.5 LTS", /^broken: .*at most 3 minor versions older/],
  ["1.52.0", "Bottlerocket OS 1.50.0 (aws-k8s-1.32)", /^$/],
])("managed nodes of 1.32 go to %s with %s: %s", async (release, os, expected) => {
  const items = [...managed("EKS", main(2), os), ...pods("web", [1, 2])];
  expect(await mayBegin(items, `--to ${release}`)).toMatch(expected);
});

test.each([
  ["disk", 1, "unknown"],
  ["disk", 3, "done"],
  ["node.kubernetes.io/instance-type", 1, "done"],
])(
  "a pod that needs the label %s, which %i of 3 nodes have, gives %s",
  async (key, count, verdict) => {
    const labelled = managed("GKE", main(3)).map((node, i) => ({
      ...node,
      metadata: {
        ...node.metadata,
        labels: { ...node.metadata.labels, ...(i < count && { [key]: "ssd" }) },
      },
    }));
    const db = pods("db", [1], {}, { nodeSelector: { [key]: "ssd" } });
    expect((await rollout([...labelled, ...db])).verdict).toBe(verdict);
  },
);
