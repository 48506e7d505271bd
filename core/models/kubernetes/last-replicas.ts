import { isLive, type Owner, type Pod, podTitle, type Snapshot, START_MS_MAX } from "./objects.js";
import { workloadsOf } from "./workloads.js";

/** Owners whose pods don't stand in for each other. */
const WITHOUT_REPLICAS = /^(?:DaemonSet\b|Node$|Job$)/;

export const hasReplicas = (owner: Owner | undefined): boolean =>
  !WITHOUT_REPLICAS.test(owner?.kind ?? "");

/**
 * A clause for each workload whose last ready pods are on a node, and that will soon have one elsewhere. Other workloads gain
 * nothing by a wait.
 *
 * @param nowMs - since 1970; only a snapshot of a live cluster needs it
 */
export function replicaCosts(
  snapshot: Snapshot,
  node: string,
  away: readonly string[],
  nowMs: number,
): string[] {
  const { nodes, owners, pods } = snapshot;
  const workloads = workloadsOf(snapshot);
  const last = new Set<string>();
  const served = new Set<string>();
  const awaited = new Map<string, string>();
  for (const pod of pods) {
    const workload = workloads[pod.owner ?? -1]?.name;
    if (workload === undefined || !isLive(pod) || pod.spec.onDrain === "returns") continue;
    const at = nodes[pod.node ?? -1];
    if (at?.isReady === false || !hasReplicas(owners[pod.owner ?? -1])) continue;
    const serves = pod.isReady && !pod.isTerminating;
    if (at?.name === node) {
      if (serves) last.add(workload);
    } else if (at !== undefined && away.includes(at.name) && (serves || pod.isTerminating)) {
      awaited.set(workload, `${podTitle(pod)} is leaving ${at.name}`);
    } else if (serves) served.add(workload);
    else if (isStarting(pod, away.length > 0, nowMs))
      awaited.set(workload, `${podTitle(pod)} is starting`);
  }
  return [...last]
    .filter((workload) => awaited.has(workload) && !served.has(workload))
    .map((workload) => `it has the last ready pod of ${workload}, while ${awaited.get(workload)}`);
}

function isStarting(pod: Pod, mayGetRoom: boolean, nowMs: number): boolean {
  if (pod.isTerminating) return false;
  if (pod.startingSinceMs !== undefined) return nowMs - pod.startingSinceMs <= START_MS_MAX;
  // The model needs no age, because it knows which of its pods get ready.
  if (pod.node !== null) return pod.due !== null;
  return pod.generation > 0 && !pod.isFailing && mayGetRoom;
}
