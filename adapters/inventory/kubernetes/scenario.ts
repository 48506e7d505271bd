import { createGenerator } from "../../../core/kernel/index.js";
import { Cluster, ControlPlane, type Node } from "../../../core/models/kubernetes/index.js";
import { type KubernetesSpec, restoreCluster } from "../../../sim/scenario/index.js";
import type { Rows } from "../rows.js";
import { gpuOf, sizesOf } from "./amounts.js";
import { podRows } from "./pods.js";

/** Adds a scenario's `kubernetes:` to the rows of its hosts. Its pods are placed and started, as when a run begins. */
export function withScenarioCluster(rows: Rows, spec: KubernetesSpec): Rows {
  const stored = restoreCluster(spec.cluster);
  const byName = new Map(stored.nodes.map((node) => [node.name, node]));
  const numbers = new Map(rows.hosts.map(({ name }, i) => [name, i]));
  const cluster = new Cluster({
    ...stored,
    nodes: rows.hosts.map(({ name }) => byName.get(name) ?? withoutRoom(name)),
    pods: stored.pods.flatMap((pod) => {
      const node = pod.node === null ? null : numbers.get(stored.nodes[pod.node]?.name ?? "");
      return node === undefined ? [] : { ...pod, node };
    }),
  });
  const random = createGenerator(0, "scheduler");
  new ControlPlane(cluster, {
    choice: "emptiest",
    random,
    startTime: () => 0,
    stopTime: () => 1,
  }).advance(0);
  const kubernetes = cluster.snapshot();
  const gpu = gpuOf(kubernetes.nodes);
  const { budgets, pods } = podRows(kubernetes, cluster, gpu);
  return {
    hosts: rows.hosts.map((host) => {
      const node = byName.get(host.name);
      if (node === undefined) return host;
      return { ...host, isOpen: !node.isCordoned, sizes: sizesOf(node.allocatable, gpu) };
    }),
    pods,
    budgets,
    kubernetes,
    leftOut: [...rows.leftOut, `the scenario's settings of the controller ${spec.controller}`],
    ...(gpu !== null && { gpu }),
  };
}

/** An inventory has a node for every host, also for one outside of the cluster. */
function withoutRoom(name: string): Node {
  return { name, labels: {}, taints: [], allocatable: {}, isCordoned: false, isReady: true };
}
