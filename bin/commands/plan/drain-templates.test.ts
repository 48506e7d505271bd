import { expect, test } from "vitest";
import { budget, list, plan } from "./testing/cluster.js";

const container = (cpu: string, name = "main") => ({ name, resources: { requests: { cpu } } });
const asking = (cpu: string, more: object = {}) => ({ containers: [container(cpu)], ...more });
const WITH_SIDECAR = { containers: [container("1"), container("1", "proxy")] };
const TOLERANT = { tolerations: [{ key: "team", operator: "Exists" }] };
const HASH = { "pod-template-hash": "abc" };

interface Workload {
  readonly kind?: string;
  readonly template: object;
  readonly pod?: object;
  readonly labels?: object;
  readonly annotations?: object;
  readonly spec?: object;
  readonly status?: object;
  readonly taints?: readonly object[];
  readonly others?: readonly object[];
}

/** Two pods are on n1, and their budget lets the second go only when the first runs on n2, which has 4 cores. */
function clusterOf(workload: Workload) {
  const { annotations, kind = "StatefulSet", others = [], pod = asking("1") } = workload;
  const labels = { app: "db", ...workload.labels };
  const namespace = "shop";
  const ownerReferences = [{ apiVersion: "apps/v1", kind, name: "db", controller: true }];
  return list(
    ...["n1", "n2"].map((name) => ({
      kind: "Node",
      metadata: { name },
      spec: { taints: workload.taints },
      status: { allocatable: { cpu: "4", memory: "8Gi" } },
    })),
    ...["db-0", "db-1"].map((name) => ({
      kind: "Pod",
      metadata: { name, namespace, labels, annotations, ownerReferences },
      spec: { ...pod, nodeName: "n1" },
    })),
    {
      kind,
      metadata: { name: "db", namespace },
      spec: {
        replicas: 2,
        template: { metadata: { labels }, spec: workload.template },
        ...workload.spec,
      },
      status: workload.status,
    },
    budget("db", { maxUnavailable: 1 }),
    ...others.map((each) => ({ ...each, metadata: { name: "db", namespace } })),
  );
}

const partition = (at: number) => ({
  updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: at } },
});
const revision = (name: string) => ({
  labels: { "controller-revision-hash": name },
  status: { currentRevision: "old", updateRevision: "new" },
});
const taints = [{ key: "team", effect: "NoSchedule" }];

test.each<[string, string, Workload]>([
  ["an unchanged template", "drains", { template: asking("1") }],
  [
    "a larger template with OnDelete",
    "blocked",
    { template: asking("6"), spec: { updateStrategy: { type: "OnDelete" } } },
  ],
  ["a larger template of a ReplicaSet", "blocked", { kind: "ReplicaSet", template: asking("6") }],
  ["a smaller template", "drains", { pod: asking("6"), template: asking("1") }],
  [
    "a larger limit without a request",
    "blocked",
    { template: { containers: [{ name: "main", resources: { limits: { cpu: "6" } } }] } },
  ],
  [
    "a request from a limit range",
    "blocked",
    { pod: asking("6"), template: { containers: [{ name: "main" }] } },
  ],
  ["a new node selector", "blocked", { template: asking("1", { nodeSelector: { disk: "ssd" } }) }],
  [
    "a removed node selector",
    "drains",
    { pod: asking("1", { nodeSelector: { disk: "ssd" } }), template: asking("1") },
  ],
  [
    "a removed toleration",
    "blocked",
    { ...revision("old"), taints, pod: asking("1", TOLERANT), template: asking("1") },
  ],
  [
    "an injected toleration",
    "drains",
    { ...revision("new"), taints, pod: asking("1", TOLERANT), template: asking("1") },
  ],
  [
    "an injected toleration in a Deployment",
    "drains",
    { kind: "ReplicaSet", labels: HASH, taints, pod: asking("1", TOLERANT), template: asking("1") },
  ],
  ["a sidecar that fits", "drains", { pod: WITH_SIDECAR, template: asking("1") }],
  ["a sidecar that no longer fits", "blocked", { pod: WITH_SIDECAR, template: asking("3500m") }],
  [
    "a renamed container",
    "drains",
    { pod: asking("4"), template: { containers: [container("1", "app")] } },
  ],
  [
    "requests that an autoscaler has lowered",
    "drains",
    { annotations: { vpaUpdates: "cpu" }, template: asking("6") },
  ],
  ["a pod that was shrunk in place", "blocked", { ...revision("new"), template: asking("6") }],
  [
    "a partition above both pods",
    "drains",
    { ...revision("old"), template: asking("6"), spec: partition(2) },
  ],
  [
    "a partition of 0",
    "blocked",
    { ...revision("old"), template: asking("6"), spec: partition(0) },
  ],
  [
    "updated pods below the partition",
    "unknown",
    { ...revision("new"), template: asking("1"), spec: partition(2) },
  ],
  [
    "a paused Deployment with a larger template",
    "drains",
    {
      kind: "ReplicaSet",
      labels: HASH,
      template: asking("1"),
      others: [
        {
          kind: "Deployment",
          spec: { paused: true, replicas: 2, template: { spec: asking("6") } },
        },
      ],
    },
  ],
  [
    "a template that names the node",
    "drains",
    { kind: "ReplicaSet", template: asking("1", { nodeName: "n1" }) },
  ],
  ["a template with an invalid quantity", "unknown", { template: asking("much") }],
])("the drain of pods with %s: %s", async (_, verdict, workload) => {
  const { text } = await plan("drain --json --node n1", { a: clusterOf(workload) });
  expect(JSON.parse(text).drains[0].verdict).toBe(verdict);
});

test("a rollout hangs on a template that fits nowhere", async () => {
  const rollout = (cpu: string) => plan("rollout", { a: clusterOf({ template: asking(cpu) }) });
  expect((await rollout("6")).code).toBe(1);
  expect((await rollout("2")).code).toBe(0);
});
