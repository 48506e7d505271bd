/** Where a platform treats the pods of a pool otherwise than `kubectl drain` does. */
import { PLATFORMS, type Pool } from "../../../core/models/drain-controller/index.js";
import {
  behaviourOf,
  belongsToNode,
  budgetStatus,
  Cluster,
  ControlPlane,
  isDrained,
  isLive,
  KUBECTL_DRAIN,
  namesText,
  type Platform,
  type Snapshot,
  type Taint,
  tolerates,
  workloadOf,
} from "../../../core/models/kubernetes/index.js";

/** The cluster once its pods have started and stopped, because a budget that waits for one holds no node for long. */
export function atRest(snapshot: Snapshot): Cluster {
  const plane = new ControlPlane(new Cluster(snapshot), behaviourOf(0));
  plane.settle();
  return plane.cluster;
}

/** The nodes with a pod whose budget allows no eviction. An operator that would lift it never sees a cordon. */
export function blockedNodes(
  cluster: Cluster,
  platform: Platform,
  nodes: readonly number[],
): NonNullable<Pool["skipped"]> {
  const options = PLATFORMS[platform].procedure.drain ?? KUBECTL_DRAIN;
  const { budgets } = cluster.initial;
  return nodes.flatMap((node) => {
    const pods = cluster.podsOn(node).map((id) => cluster.pod(id));
    const [blocking] = pods
      .filter((pod) => isLive(pod) && isDrained(cluster.initial, pod, options))
      .flatMap((pod) =>
        cluster.rulesOf(pod.spec).budgets.filter((id) => {
          const { alwaysEvictsUnready, primary } = budgets[id] ?? {};
          if (alwaysEvictsUnready && !pod.isReady) return false;
          return primary === pod.name || budgetStatus(cluster, id).allowed === 0;
        }),
      );
    if (blocking === undefined) return [];
    const reason = `${platform} skips them, because budget ${budgets[blocking]?.name} allows no eviction`;
    return { node: cluster.node(node).name, reason };
  });
}

/** Names the workloads whose pods on these nodes tolerate a taint; "" if there is none. */
export function workloadsTolerating(
  cluster: Cluster,
  taint: Taint | undefined,
  nodes: readonly number[],
): string {
  if (taint === undefined) return "";
  const pods = nodes
    .flatMap((node) => cluster.podsOn(node))
    .map((id) => cluster.pod(id))
    .filter((pod) => isLive(pod) && pod.owner !== null && !belongsToNode(cluster, pod))
    .filter(({ spec }) => tolerates(spec.tolerations, taint));
  return pods.length === 0
    ? ""
    : namesText([...new Set(pods.map((pod) => workloadOf(cluster, pod)))]);
}

/** Kubernetes, the clouds and their drivers set these on each new node, also where they differ within a pool. */
const OF_PLATFORM =
  /^ name$|^[\w.-]*\b(?:kubernetes\.io|k8s\.io|k8s\.aws|(?:amazonaws|aws|azure|google|digitalocean)\.com|gke\.io)\/|(?:zone|region)(?:-id)?$/;

/**
 * A platform makes all nodes of a pool from one template. So somebody has added a label by hand that only some of them have, and
 * their replacements will lack it. Returns a clause for the first such label that a pod needs.
 */
export function labelSetByHand(cluster: Cluster, nodes: readonly number[]): string | undefined {
  for (const node of nodes) {
    const { labels } = cluster.node(node);
    const isRare = (key: string): boolean =>
      Object.hasOwn(labels, key) &&
      !OF_PLATFORM.test(key) &&
      nodes.some((other) => cluster.node(other).labels[key] !== labels[key]);
    for (const pod of cluster.podsOn(node).map((id) => cluster.pod(id))) {
      const needed = pod.spec.nodeAffinity
        .flat(2)
        .find(({ key, operator }) => /^(?:In|Exists)$/.test(operator) && isRare(key));
      if (needed !== undefined && isLive(pod))
        return `${workloadOf(cluster, pod)} needs the label ${needed.key}, which only some nodes of its pool have, so new nodes may lack it`;
    }
  }
  return undefined;
}
