import { type Budget, isLive, type Owner, type PodSpec, type Snapshot } from "./objects.js";
import type { PodSet } from "./pod-sets.js";

/** The part of a budget's status that doesn't change while pods are replaced. */
export interface Demand {
  /** `status.desiredHealthy` */
  readonly desired: number;
  /** False if it can't count the replicas of its pods' owners. It then allows no eviction. */
  readonly canCount: boolean;
}

/** Kinds of owners without the subresource `scale`. */
const UNSCALED = new Set(["DaemonSet", "Job", "Node"]);

/** Follows `getExpectedPodCount` of the disruption controller. */
export function demandsOf(
  { budgets, owners, pods }: Snapshot,
  budgetsOf: (spec: PodSpec) => readonly number[],
  healthy: readonly PodSet[],
): Demand[] {
  const covered = budgets.map(() => new Set<number>());
  const active = owners.map(() => 0);
  for (const pod of pods) {
    if (pod.owner === null || pod.phase === "Gone") continue;
    for (const budget of budgetsOf(pod.spec)) covered[budget]?.add(pod.owner);
    // A ReplicaSet has already replaced a terminating pod; a StatefulSet has not.
    const isReplaced = pod.isTerminating && owners[pod.owner]?.kind !== "StatefulSet";
    if (isLive(pod) && !isReplaced) active[pod.owner] = (active[pod.owner] as number) + 1;
  }
  return budgets.map((budget, i): Demand => {
    const { isPercent, kind, value } = budget.limit;
    if (kind === "allowed") return { desired: (healthy[i]?.total ?? 0) - value, canCount: true };
    if (kind === "minAvailable" && !isPercent) return { desired: value, canCount: true };
    const own = [...(covered[i] ?? [])].map((id) => ({
      owner: owners[id] as Owner,
      pods: active[id] as number,
    }));
    const expected = expectedOf(budget, own);
    const count = isPercent ? Math.ceil((value * expected) / 100) : value;
    const desired = kind === "minAvailable" ? count : Math.max(0, expected - count);
    return { desired, canCount: expected > 0 };
  });
}

function expectedOf(
  { expectedPods }: Budget,
  own: readonly { readonly owner: Owner; readonly pods: number }[],
): number {
  if (own.some(({ owner }) => UNSCALED.has(owner.kind))) return 0;
  if (expectedPods !== null && own.some(({ owner }) => owner.scale === null)) return expectedPods;
  const replicas = new Map<string, number>();
  for (const { owner, pods } of own) {
    replicas.set(owner.scale?.name ?? `${owner.kind} ${owner.name}`, owner.scale?.replicas ?? pods);
  }
  return [...replicas.values()].reduce((sum, each) => sum + each, 0);
}
