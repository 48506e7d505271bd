import type { Cluster } from "./cluster.js";
import type { PodEvent } from "./control-plane.js";
import { budgetStatus } from "./eviction.js";
import { Fit } from "./filters.js";
import { isLive, type Pod, type PodSpec } from "./objects.js";
import { ownerOf, replacingOf } from "./owners.js";
import { CORDON, covers, labelOf } from "./selectors.js";

/** The workload of a pod as people name it. A pod without a controller is a workload of its own. */
export const workloadOf = (cluster: Cluster, { name, owner }: Pod): string =>
  cluster.workloads[owner ?? -1]?.name ?? `Pod ${name}`;

/**
 * The workload whose last ready pod has just been lost with this event, or null. Pods that belong to their node serve only that
 * node, so they don't count.
 */
export function interruptedBy(cluster: Cluster, event: PodEvent, id: number): string | null {
  const pod = cluster.pod(id);
  const isDeleted = event === "evicted" || event === "preempted" || event === "deleted";
  const wasReady = isDeleted ? pod.isReady : event === "unready" && !pod.isTerminating;
  if (!wasReady || replacingOf(cluster, pod) === "never") return null;
  if (event === "evicted" && (pod.spec.onDrain === "migrates" || hasPeers(cluster, pod)))
    return null;
  const workload = cluster.workloads[pod.owner as number];
  return workload?.ready.total === 0 ? workload.name : null;
}

/** Ceph's monitors need a majority, and its managers and metadata servers have standbys. Rook's budgets say how many must run. */
const CEPH_DAEMON = /^rook-ceph-(?:mon|mgr|mds)$/;

/** Whether other pods do its work, as for the daemons of Ceph, each of which has a Deployment of its own. */
export const hasPeers = (cluster: Cluster, { spec }: Pod): boolean =>
  cluster.rulesOf(spec).budgets.some((id) => {
    const { domains, operator } = cluster.initial.budgets[id] ?? {};
    const { canCount, desired, healthy } = budgetStatus(cluster, id);
    if (healthy === 0) return false;
    if (domains !== undefined) return true;
    const app = labelOf(spec.labels, "app") ?? "";
    // While a monitor's Deployment is missing, the budget counts only the other two, and one of them is no majority.
    const least = app === "rook-ceph-mon" ? Math.max(2, desired) : desired;
    return operator !== undefined && CEPH_DAEMON.test(app) && canCount && healthy >= least;
  });

/**
 * Whether the workload of a pod serves nobody: it has no ready pod and no peer, or it is a StatefulSet that has lost its majority and
 * is below its budget. The budget is the only sign that it needs a quorum, as ZooKeeper, etcd and Vault do.
 */
export function isOutOfService(cluster: Cluster, pod: Pod): boolean {
  const workload = cluster.workloads[pod.owner ?? -1];
  if (workload === undefined) return false;
  const ready = workload.ready.total;
  if (ready === 0) return !hasPeers(cluster, pod);
  if (2 * ready > workload.members) return false;
  return cluster.rulesOf(pod.spec).budgets.some((id) => {
    const { desired, healthy } = budgetStatus(cluster, id);
    // A budget that leaves out some of the survivors is for one role, such as Patroni's primary, which another pod takes over.
    return healthy >= ready && healthy < desired;
  });
}

/** Whether a pod serves only its node, so that no other node gets it. */
export const belongsToNode = (cluster: Cluster, pod: Pod): boolean =>
  pod.spec.onDrain === "returns" ||
  /^(?:DaemonSet\b|Node$)/.test(ownerOf(cluster, pod)?.kind ?? "");

/** Whether nothing makes this pod again after its deletion. */
export const isOrphan = (pod: Pod): boolean =>
  pod.owner === null && isLive(pod) && pod.spec.onDrain === undefined;

/** Whether the replacement of an evicted pod is, or could as well be, on one of these cordoned nodes. */
export function mayReturn(
  cluster: Cluster,
  { node, spec }: Pod,
  nodes: readonly number[],
): boolean {
  if (!spec.tolerations.some((each) => covers(each, CORDON))) return false;
  const fit = new Fit(cluster, spec);
  return nodes.some((each) => each === node || fit.misfit(each) === null);
}

/** Whether a pod's rules allow some nodes, and all of these are too full. */
export function lacksRoom(cluster: Cluster, spec: PodSpec): boolean {
  const fit = new Fit(cluster, spec);
  const allowed = fit.candidates.filter((node) => fit.allows(node));
  return allowed.length > 0 && !allowed.some((node) => fit.passes(node));
}

/** Whether one of these pods fits on fewer further nodes than the others could take from it. */
export function competeForRoom(cluster: Cluster, pods: readonly Pod[]): boolean {
  return [...new Set(pods.map(({ spec }) => spec))].some((spec) => {
    const fit = new Fit(cluster, spec);
    const rivals = pods.length - 1;
    const places = fit.candidates.values().filter((node) => fit.passes(node));
    return places.take(rivals).toArray().length < rivals;
  });
}

/** The budgets that select no pod, which mostly means a mistake in their labels or their namespace. */
export function idleBudgets(cluster: Cluster): string[] {
  const specs = new Set(cluster.pods.filter(isLive).map(({ spec }) => spec));
  const used = new Set([...specs].flatMap((spec) => cluster.rulesOf(spec).budgets));
  return cluster.initial.budgets.flatMap(({ name, operator }, id) =>
    used.has(id) || operator?.rule ? [] : name,
  );
}
