import type { Cluster } from "./cluster.js";
import { isLive, type Owner, type Pod } from "./objects.js";

export const ownerOf = (cluster: Cluster, { owner }: Pod): Owner | null =>
  owner === null ? null : (cluster.initial.owners[owner] ?? null);

/** When a controller makes the replacement of a deleted pod. */
type Replacing = "at-once" | "when-gone" | "never";

/** Pods of DaemonSets and static pods belong to their node, so no other node gets them. */
const REPLACING: ReadonlyMap<string, Replacing> = new Map([
  ["ReplicaSet", "at-once"],
  ["ReplicationController", "at-once"],
  ["Job", "at-once"],
  ["DaemonSet", "never"],
  ["Node", "never"],
]);

const OPERATED = { migrates: "at-once", recreated: "when-gone", returns: "never" } as const;

/** Operators are taken to behave as a StatefulSet does, which is the slower way. */
export function replacingOf(cluster: Cluster, pod: Pod): Replacing {
  const owner = ownerOf(cluster, pod);
  const { onDrain } = pod.spec;
  if (!isLive(pod)) return "never";
  if (onDrain !== undefined) return OPERATED[onDrain];
  if (owner === null) return "never";
  return REPLACING.get(owner.kind) ?? "when-gone";
}

const ordinalOf = ({ name }: Pod): number => Number(name.slice(name.lastIndexOf("-") + 1));

/** Whether a pod of an ordered StatefulSet must wait for another one of its `siblings`. */
export function waitsForSibling(cluster: Cluster, pod: Pod, siblings: Iterable<number>): boolean {
  for (const id of siblings) {
    const other = cluster.pods[id];
    if (other === undefined || other.owner !== pod.owner || !isLive(other)) continue;
    if (other === pod || (other.isReady && !other.isTerminating)) continue;
    if (ordinalOf(other) < ordinalOf(pod)) return true;
  }
  return false;
}

/**
 * The kind of an owner as `Owner` has it. OpenKruise has a DaemonSet of its own, whose pods are evicted like any others.
 *
 * @param apiVersion - "" if the reference has none
 */
export function ownerKind(kind: string, apiVersion: string): string {
  if (kind !== "DaemonSet") return kind;
  const [, group = "apps"] = /^(.*)\//.exec(apiVersion) ?? [];
  return group === "apps" || group === "extensions" ? kind : `${kind}.${group}`;
}
