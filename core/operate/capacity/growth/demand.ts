import { isLive } from "../../../models/kubernetes/index.js";
import { groupBy } from "../../../text/words/index.js";
import type { Cluster } from "../cluster.js";
import { hostAt, type Pool, sum } from "../find/index.js";
import type { Inventory, Pod } from "../inventory.js";

/** A further replica of a workload. */
export interface Replica {
  readonly name: string;
  /** The pod of today of which it is a copy. */
  readonly model: Pod;
  readonly pool: number;
}

/** The work of one pool today. The amounts are those of its scarcest resource. */
export interface Demand {
  readonly resource: number;
  /** The pods of each workload that can grow. */
  readonly workloads: readonly (readonly Pod[])[];
  /** What these request. */
  readonly growing: number;
  /** What the other pods request, such as those of DaemonSets. */
  readonly fixed: number;
  readonly capacity: number;
}

export function demandsOf(cluster: Cluster, pools: readonly Pool[]): Demand[] {
  const { inventory, podsOn } = cluster;
  const workloadOf = workloadKeys(inventory);
  return pools.map(({ parts }): Demand => {
    const hosts = parts.flatMap((part) => part.hosts);
    const movable = hosts
      .flatMap((host) => podsOn[host] ?? [])
      .map((i) => inventory.pods[i] as Pod);
    const bound = inventory.pods.filter((pod) => pod.isBound && hosts.includes(pod.host ?? -1));
    const pods = movable.filter((pod) => workloadOf(pod) !== null);
    const amounts = inventory.resources.map((_, resource) => {
      const requested = (some: readonly Pod[]): number =>
        sum(some.map(({ requests }) => requests[resource] ?? 0));
      const capacity = sum(hosts.map((host) => hostAt(inventory, host).capacity?.[resource] ?? 0));
      const growing = requested(pods);
      const fixed = requested(bound) + requested(movable) - growing;
      return { resource, growing, fixed, capacity };
    });
    const shareOf = ({ capacity, fixed, growing }: (typeof amounts)[number]): number =>
      growing / Math.max(1, capacity - fixed);
    const scarcest = amounts.reduce((a, b) => (shareOf(b) > shareOf(a) ? b : a));
    const byName = pods.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const workloads = [...groupBy(byName, (pod) => workloadOf(pod) ?? "").values()];
    return { ...scarcest, workloads: scarcest.growing > 0 ? workloads : [] };
  });
}

/** Returns what the replicas of a workload have in common, or null for a pod that no controller would add to. */
function workloadKeys({ kubernetes }: Inventory): (pod: Pod) => string | null {
  if (kubernetes === undefined)
    return ({ budgets, requests, rules }) => JSON.stringify([budgets, requests, rules]);
  const owned = kubernetes.pods.filter(
    (pod) => pod.owner !== null && isLive(pod) && !pod.isTerminating,
  );
  const owners = new Map(owned.map(({ name, owner }) => [name, String(owner)]));
  return ({ name }) => owners.get(name) ?? null;
}

/** Keeps 10 × 1.1 from being more than 11. */
const ROUNDING = 1 - 1e-9;

/**
 * The further replicas with which the requests of a pool reach `factor` times those of today. The list for a larger factor begins
 * with that for a smaller one.
 *
 * Rounding each workload alone would double all single replicas at once, or never. So each replica goes to the workload that lags
 * most, as seats do in Sainte-Laguë's method, until the sum is right.
 */
export function replicasFor(demand: Demand, pool: number, factor: number): Replica[] {
  const offers = demand.workloads.flatMap((pods) => {
    const { length } = pods;
    // When the factor is half a replica ahead, even a single replica has got its share.
    return Array.from({ length: Math.ceil(length * (factor - 0.5)) }, (_, i) => {
      const model = pods[i % length] as Pod;
      const replica = { name: `${model.name}-${length + i}`, model, pool };
      return { replica, due: (length + i + 0.5) / length };
    });
  });
  const replicas: Replica[] = [];
  let requested = demand.growing;
  for (const { replica } of offers.sort((a, b) => a.due - b.due)) {
    if (requested >= demand.growing * factor * ROUNDING) break;
    replicas.push(replica);
    requested += replica.model.requests[demand.resource] ?? 0;
  }
  return replicas;
}
