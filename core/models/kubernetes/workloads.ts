import type { Labels, Owner, Snapshot } from "./objects.js";
import { PodSet } from "./pod-sets.js";
import { labelOf } from "./selectors.js";

/** The parents of ReplicaSets, each with the label whose value it appends to their names. */
const PARENTS = [
  ["Deployment", "pod-template-hash"],
  ["Rollout", "rollouts-pod-template-hash"],
] as const;

const DEPLOYMENT = "deployment ";

/**
 * The workload of a pod as people name it, such as "Deployment shop/web". Most inventories list no ReplicaSets, so the pod's
 * labels must show the parent of one.
 */
export function workloadName({ kind, name, scale }: Owner, labels: Labels): string {
  if (scale?.name.startsWith(DEPLOYMENT))
    return `Deployment ${scale.name.slice(DEPLOYMENT.length)}`;
  for (const [parent, key] of kind === "ReplicaSet" ? PARENTS : []) {
    const hash = labelOf(labels, key);
    if (hash && name.endsWith(`-${hash}`)) return `${parent} ${name.slice(0, -hash.length - 1)}`;
  }
  return `${kind} ${name}`;
}

export interface Workload {
  readonly name: string;
  readonly ready: PodSet;
  /** The replicas of a StatefulSet, which may need a majority of them. 0 for other kinds. */
  readonly members: number;
}

/** The workload of each owner, with an empty set. During a rolling update, two ReplicaSets share one. */
export function workloadsOf({ owners, pods }: Snapshot): Workload[] {
  const labels = new Map<number | null, Labels>();
  const names = owners.map(({ kind }) => (/^StatefulSet\b/.test(kind) ? new Set<string>() : null));
  for (const { name, owner, spec } of pods) {
    labels.set(owner, spec.labels);
    names[owner ?? -1]?.add(name);
  }
  const byName = new Map<string, Workload>();
  return owners.map((owner, id) => {
    const name = workloadName(owner, labels.get(id) ?? {});
    const listed = names[id]?.size;
    const members = listed === undefined ? 0 : (owner.scale?.replicas ?? listed);
    const workload = byName.get(name) ?? { name, ready: new PodSet("healthy"), members };
    byName.set(name, workload);
    return workload;
  });
}

/** The number of ready pods of each workload, by its name. */
export function readyPodsOf(snapshot: Snapshot): ReadonlyMap<string, number> {
  const workloads = workloadsOf(snapshot);
  const counts = new Map<string, number>();
  for (const { owner, isReady, isTerminating } of snapshot.pods) {
    const name = workloads[owner ?? -1]?.name;
    if (name !== undefined && isReady && !isTerminating)
      counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}
