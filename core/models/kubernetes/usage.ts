/** The scheduler places pods by their requests. Whether they then survive depends on the memory that they really use. */
import type { Cluster } from "./cluster.js";
import { isLive, type Pod, type Usage } from "./objects.js";

const sampled = (values: Usage["pods"] = {}, name: string): number | undefined =>
  Object.hasOwn(values, name) ? values[name] : undefined;

/** In bytes. A pod without a sample counts with its request. */
export const usedBy = (cluster: Cluster, { name, requests }: Pod): number =>
  sampled(cluster.initial.usage?.pods, name) ?? requests.memory ?? 0;

/** The bytes that the pods of a node use, with what the node's own processes take from them. */
export function usedOn(cluster: Cluster, node: number): number {
  let used = sampled(cluster.initial.usage?.nodes, cluster.node(node).name) ?? 0;
  for (const id of cluster.podsOn(node)) {
    const pod = cluster.pod(id);
    if (isLive(pod) && !pod.isTerminating) used += usedBy(cluster, pod);
  }
  return used;
}

/** The bytes that further pods can use on a node. Below 0 if it overflows. */
export const unusedOn = (cluster: Cluster, node: number): number =>
  (cluster.node(node).allocatable.memory ?? Number.POSITIVE_INFINITY) - usedOn(cluster, node);

/** A clause for each node that has got one of these pods and overflows, the worst first. None without a sample. */
export function overflowsBy(cluster: Cluster, moved: readonly Pod[]): string[] {
  const { usage } = cluster.initial;
  if (usage === undefined) return [];
  const nodes = new Set(moved.flatMap((pod) => (pod.node !== null && isLive(pod) ? pod.node : [])));
  const sample = `by one sample${usage.at && ` of ${usage.at}`}`;
  return [...nodes]
    .map((id) => ({ id, unused: unusedOn(cluster, id) }))
    .filter(({ unused }) => unused < 0)
    .sort((a, b) => a.unused - b.unused || a.id - b.id)
    .map(({ id, unused }) => {
      const { allocatable, name } = cluster.node(id);
      const size = allocatable.memory as number;
      return `${name}: its pods would use ${gibibytes(size - unused)} of memory, and it has ${gibibytes(size)} (${sample})`;
    });
}

const gibibytes = (bytes: number): string => `${Number((bytes / 2 ** 30).toFixed(2))}Gi`;
