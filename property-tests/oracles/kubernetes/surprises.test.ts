import { expect, test } from "vitest";
import { Cluster, findPreemption } from "../../../core/models/kubernetes/index.js";
import { answerOf, snapshotOf } from "../../conformance/kubernetes.js";
import { item } from "./api.js";
import { runningStatus } from "./lab.js";
import { HOSTNAME } from "./rules.js";

// What the real scheduler does against its documentation. Generated clusters showed each of them.

const nodes = ["n1", "n2"].map((name) => {
  const conditions = [{ type: "Ready", status: "True" }];
  const status = { allocatable: { cpu: "1", memory: "1Gi", pods: "9" }, conditions };
  return item("Node", { name, labels: { [HOSTNAME]: name } }, { status });
});

function pod(name: string, spec: object, labels: Record<string, string> = { app: name }) {
  const containers = [
    { name: "main", resources: { requests: { cpu: "nodeName" in spec ? "500m" : "100m" } } },
  ];
  const status = "nodeName" in spec ? runningStatus(true) : {};
  return item(
    "Pod",
    { name, namespace: "shop", labels },
    { spec: { containers, ...spec }, status },
  );
}

test("a new pod's selector of namespaces is also tried without their labels", () => {
  const term = {
    topologyKey: HOSTNAME,
    labelSelector: {},
    namespaceSelector: { matchExpressions: [{ key: "team", operator: "DoesNotExist" }] },
  };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const objects = [...nodes, item("Namespace", { name: "shop", labels: { team: "x" } })];
  const fitsOn = (running: object, added: object) =>
    answerOf([...objects, pod("old", { nodeName: "n1", ...running })], {
      ask: "fits-on",
      pod: pod("new", added),
    }).nodes;
  expect(fitsOn({}, { affinity })).toEqual(["n2"]);
  expect(fitsOn({ affinity }, {})).toEqual(["n1", "n2"]);
});

test("a volume's matchFields hold on every node", () => {
  const matchFields = [{ key: "metadata.name", operator: "In", values: ["n1"] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchFields }] } };
  const objects = [
    ...nodes,
    item("PersistentVolume", { name: "v" }, { spec: { nodeAffinity } }),
    item("PersistentVolumeClaim", { name: "c", namespace: "shop" }, { spec: { volumeName: "v" } }),
  ];
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "c" } }];
  const answer = answerOf(objects, { ask: "fits-on", pod: pod("new", { volumes }) });
  expect(answer.nodes).toEqual(["n1", "n2"]);
});

test.each([
  ["respects a budget", { matchLabels: { app: "low" } }, { app: "low" }, "n2"],
  ["ignores an empty selector", {}, { app: "low" }, "n1"],
  [
    "ignores the budget of a pod without labels",
    { matchExpressions: [{ key: "app", operator: "DoesNotExist" }] },
    {},
    "n1",
  ],
])("preemption %s", (_, selector, labels, node) => {
  const high = pod("high", { nodeName: "n2", priority: 2 });
  const objects = [
    ...nodes,
    pod("low", { nodeName: "n1", priority: 1 }, labels),
    { ...high, metadata: { ...high.metadata, namespace: "bank" } },
    item(
      "PodDisruptionBudget",
      { name: "b", namespace: "shop" },
      { spec: { selector, minAvailable: 1 } },
    ),
  ];
  const containers = [{ name: "main", resources: { requests: { cpu: "1" } } }];
  const cluster = new Cluster(snapshotOf([...objects, pod("new", { containers, priority: 9 })]));
  const found = findPreemption(cluster, cluster.pod(2).spec);
  expect(found && cluster.node(found.node).name).toBe(node);
});
