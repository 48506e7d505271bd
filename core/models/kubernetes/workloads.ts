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
}

/** The workload of each owner, with an empty set. During a rolling update, two ReplicaSets share one. */
export function workloadsOf({ owners, pods }: Snapshot): Workload[] {
  const labels = new Map<number | null, Labels>();
  for (const { owner, spec } of pods) labels.set(owner, spec.labels);
  const byName = new Map<string, Workload>();
  return owners.map((owner, id) => {
    const name = workloadName(owner, labels.get(id) ?? {});
    const workload = byName.get(name) ?? { name, ready: new PodSet("healthy") };
    byName.set(name, workload);
    return workload;
  });
}
