import type { Cluster } from "./cluster.js";
import type { Demand } from "./demands.js";
import { nodesFor } from "./filters.js";
import { type Pod, replacementSpec } from "./objects.js";
import { spareFor } from "./pools.js";
import { replicaHoldOn } from "./replicas.js";
import { labelOf } from "./selectors.js";

export interface BudgetStatus extends Demand {
  readonly healthy: number;
  /** `status.disruptionsAllowed` */
  readonly allowed: number;
}

export function budgetStatus(cluster: Cluster, budget: number): BudgetStatus {
  const { canCount, desired } = cluster.demands[budget] as Demand;
  const healthy = cluster.healthy[budget]?.total ?? 0;
  return { canCount, desired, healthy, allowed: canCount ? Math.max(0, healthy - desired) : 0 };
}

/** Why the eviction API refuses. After 429 clients try again, after 500 they give up. */
export type Refusal =
  | { readonly code: 429; readonly budget: number }
  /** By the webhook of an operator. */
  | { readonly code: 429; readonly budget: null; readonly reason: string }
  | { readonly code: 500; readonly budgets: readonly number[] };

/** Returns null if the pod may be evicted now. Follows `pkg/registry/core/pod/storage/eviction.go` of Kubernetes 1.34. */
export function refusalOf(cluster: Cluster, id: number): Refusal | null {
  const pod = cluster.pod(id);
  if (pod.phase !== "Running" || pod.isTerminating) return null;
  const reason = pod.spec.evictionRefusal ?? migrationRefusal(cluster, pod);
  if (reason !== null) return { code: 429, budget: null, reason };
  const { budgets } = cluster.rulesOf(pod.spec);
  const [budget] = budgets;
  if (budget === undefined) return null;
  if (budgets.length > 1) return { code: 500, budgets };
  if (isDeletedByLonghorn(cluster, pod, budget)) return null;
  const { allowed, canCount, desired, healthy } = budgetStatus(cluster, budget);
  if (!pod.isReady) {
    if (cluster.initial.budgets[budget]?.alwaysEvictsUnready) return null;
    if (canCount && healthy >= desired && desired > 0) return null;
  }
  return allowed > 0 || isInOpenDomain(cluster, pod, budget) ? null : { code: 429, budget };
}

function isDeletedByLonghorn(cluster: Cluster, { node }: Pod, budget: number): boolean {
  const policy = cluster.initial.budgets[budget]?.nodeDrainPolicy;
  if (policy === undefined || node === null || !cluster.node(node).isCordoned) return false;
  return replicaHoldOn(cluster, node, policy) === null;
}

function migrationRefusal(cluster: Cluster, { node, spec }: Pod): string | null {
  if (spec.onDrain !== "migrates") return null;
  const next = replacementSpec(spec);
  const hasPlace =
    nodesFor(cluster, next).some((other) => other !== node) ||
    spareFor(cluster, next, true) !== null;
  return hasPlace ? null : "its virtual machine must migrate, and no other node has room for it";
}

/** Whether all pods that the budget misses are in the failure domain of this one. */
function isInOpenDomain(cluster: Cluster, { name }: Pod, budget: number): boolean {
  const domains = cluster.initial.budgets[budget]?.domains;
  if (domains === undefined) return false;
  return cluster.unready().every((id) => {
    const other = cluster.pod(id);
    const domain = other.isTerminating ? null : labelOf(domains, other.name);
    return domain === null || domain === labelOf(domains, name);
  });
}
