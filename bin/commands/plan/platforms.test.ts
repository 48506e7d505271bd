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
  expect((await rollout([...karpenter, nodePool({})])).verdict).toBe("hangs");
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
