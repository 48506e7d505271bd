import type { Cluster } from "./cluster.js";
import { isLive, type Pod } from "./objects.js";

/** A pod, and the name of a disk that it uses. */
interface DiskUser {
  readonly disk: string;
  readonly id: number;
}

/** The pods on other nodes that use one of this pod's disks, which only one node can attach. */
export function rivalsOf(cluster: Cluster, pod: Pod): DiskUser[] {
  return cluster.rulesOf(pod.spec).disks.flatMap(({ disk, users }) => {
    if (!disk.isSingleNode) return [];
    const isUser = (other: Pod): boolean =>
      isLive(other) && other.spec.disks?.some(({ name }) => name === disk.name) === true;
    return [...users.byNode.keys()]
      .flatMap((node) => (node === pod.node ? [] : cluster.podsOn(node)))
      .filter((id) => isUser(cluster.pod(id)))
      .sort((a, b) => a - b)
      .map((id) => ({ disk: disk.name, id }));
  });
}

/**
 * The pod that keeps this one from starting with a "Multi-Attach error", or null. A terminating pod holds its disks until its
 * kubelet reports that it has stopped, which on a dead node is never (`IsPodTerminated` in pkg/volume/util). The 6 minutes
 * until a forced detach begin only when the pod object is removed.
 */
export const diskHolder = (cluster: Cluster, pod: Pod): DiskUser | null =>
  rivalsOf(cluster, pod).find(({ id }) => !cluster.pod(id).awaitsDisk) ?? null;
