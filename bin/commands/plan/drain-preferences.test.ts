import { expect, test } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

const requesting = (cpu: string) => ({
  containers: [{ name: "main", resources: { requests: { cpu } } }],
});
const preferred = (kind: string, term: object) => ({
  affinity: {
    [kind]: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, ...term }] },
  },
});
const ofDisk = (operator: string) =>
  preferred("nodeAffinity", { preference: { matchExpressions: [{ key: "ssd", operator }] } });
const nearPeer = (kind: string) =>
  preferred(kind, {
    podAffinityTerm: { labelSelector: { matchLabels: { app: "peer" } }, topologyKey: "ssd" },
  });
const SPREAD = {
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: "kubernetes.io/hostname",
      whenUnsatisfiable: "ScheduleAnyway",
      labelSelector: { matchLabels: { app: "peer" } },
    },
  ],
};

/** The drain of n1 ends unless the cache takes n2, which is the only other node for the database. */
async function verdictOf(cache: object, cpuOfN3: string): Promise<string> {
  const all = nodes(3).map((node, i) => ({
    ...node,
    metadata: { name: `n${i + 1}`, labels: i < 2 ? { ssd: `disk-${i}` } : {} },
    status: { allocatable: { cpu: ["8", "2", cpuOfN3][i], memory: "8Gi" } },
  }));
  const owner = { ownerReferences: [{ kind: "StatefulSet", name: "db", controller: true }] };
  const needsDisk = {
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: "ssd", operator: "Exists" }] }],
        },
      },
    },
  };
  const items = [
    ...all,
    ...pods("peer", [2], {}, requesting("0")),
    ...pods("cache", [1], {}, { ...requesting("1500m"), ...cache }),
    ...pods("db", [1, 1], owner, { ...requesting("1"), ...needsDisk }),
    budget("db", { maxUnavailable: 1 }),
  ];
  const { text } = await plan("drain --json --node n1", { a: list(...items) });
  return JSON.parse(text).drains[0].verdict;
}

test.each([
  ["no preference, and a much emptier node", {}, "8", "drains"],
  ["no preference, and two equal nodes", {}, "2", "depends"],
  ["a preference for the disk", ofDisk("Exists"), "8", "blocked"],
  ["a preference against the disk", ofDisk("DoesNotExist"), "2", "drains"],
  ["a preference for a pod there", nearPeer("podAffinity"), "8", "blocked"],
  ["a preference against a pod there", nearPeer("podAntiAffinity"), "2", "drains"],
  ["a preferred spread", SPREAD, "2", "drains"],
])("a pod with %s", async (_, cache, cpu, verdict) => {
  expect(await verdictOf(cache, cpu)).toBe(verdict);
});
