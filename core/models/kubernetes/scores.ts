import { type Cluster, CPU, MEMORY, PODS } from "./cluster.js";
import type { Pod, Preferences } from "./objects.js";
import type { PodSet } from "./pod-sets.js";
import { ZONE } from "./pools.js";
import { selectsNode, tolerates } from "./selectors.js";

/** Scores of one plugin for some nodes, from 0 to 1. Null if it has nothing to say about the pod. */
type Plugin = (cluster: Cluster, pod: Pod, nodes: readonly number[]) => readonly number[] | null;

const HOSTNAME = "kubernetes.io/hostname";

/** `LeastAllocated` and `NodeResourcesBalancedAllocation`. The count of pods stands in for the default requests of pods without any. */
const resources: Plugin = (cluster, { spec }, nodes) => {
  const { allocatable, free } = cluster;
  const requests = cluster.amounts(spec.requests);
  const left = (node: number, resource: number): number => {
    const at = node * requests.length + resource;
    return (
      ((free[at] as number) - (requests[resource] as number)) / ((allocatable[at] as number) + 1)
    );
  };
  return nodes.map((node) => {
    const [cpu, memory] = [left(node, CPU), left(node, MEMORY)];
    const balance = 1 - Math.abs(cpu - memory) / 2;
    return ((cpu + memory) / 2 + left(node, PODS) / 10 + balance) / 2;
  });
};

const overMost = (values: readonly number[]): readonly number[] | null => {
  const most = Math.max(...values);
  return most > 0 ? values.map((value) => value / most) : null;
};

const taints: Plugin = (cluster, { spec }, nodes) => {
  const counts = nodes.map((node) => {
    let count = 0;
    for (const taint of cluster.node(node).taints) if (!tolerates(spec.tolerations, taint)) count++;
    return count;
  });
  return overMost(counts)?.map((share) => 1 - share) ?? null;
};

const nodeAffinity: Plugin = (cluster, { spec }, nodes) => {
  const terms = spec.preferences?.nodes ?? [];
  if (terms.length === 0) return null;
  const weightOn = (node: number): number =>
    terms.reduce(
      (sum, { selector, weight }) =>
        sum + (selectsNode([[selector]], cluster.node(node)) ? weight : 0),
      0,
    );
  return overMost(nodes.map(weightOn));
};

/** For each node, the pods of a set in its domain, and the number of the domains. A node without the label has none. */
function podsNear(
  cluster: Cluster,
  pods: PodSet,
  topologyKey: string,
  nodes: readonly number[],
): { readonly counts: readonly number[]; readonly domains: number } {
  if (topologyKey === HOSTNAME) {
    return { counts: nodes.map((node) => pods.byNode.get(node) ?? 0), domains: nodes.length };
  }
  const domainOf = cluster.topology.domains(topologyKey);
  const sums = new Map<number, number>();
  for (const node of nodes) sums.set(domainOf[node] as number, 0);
  sums.delete(-1);
  for (const [node, count] of sums.size === 0 ? [] : pods.byNode) {
    const sum = sums.get(domainOf[node] as number);
    if (sum !== undefined) sums.set(domainOf[node] as number, sum + count);
  }
  return {
    counts: nodes.map((node) => sums.get(domainOf[node] as number) ?? 0),
    domains: sums.size,
  };
}

/** Only the pod's own terms count. Those of other pods about it mostly say the same, because they are its siblings. */
const podAffinity: Plugin = (cluster, { spec }, nodes) => {
  const terms = spec.preferences?.pods ?? [];
  if (terms.length === 0) return null;
  let sums = nodes.map(() => 0);
  terms.forEach(({ topologyKey, weight }, i) => {
    const pods = cluster.rulesOf(spec).preferred.pods[i] as PodSet;
    const { counts } = podsNear(cluster, pods, topologyKey, nodes);
    sums = sums.map((sum, at) => sum + weight * (counts[at] as number));
  });
  const least = Math.min(...sums);
  return overMost(sums.map((sum) => sum - least));
};

/** For the pods of one owner, if they have no constraints of their own. */
const DEFAULT_SPREAD: Preferences["spread"] = [
  { topologyKey: HOSTNAME, maxSkew: 3, selector: null },
  { topologyKey: ZONE, maxSkew: 5, selector: null },
];

const spread: Plugin = (cluster, { owner, spec }, nodes) => {
  const own = spec.preferences?.spread ?? [];
  const siblings = own.length + spec.spread.length === 0 ? cluster.owned[owner ?? -1] : undefined;
  const constraints = siblings === undefined || siblings.total === 0 ? own : DEFAULT_SPREAD;
  let costs = nodes.map(() => 0);
  constraints.forEach(({ maxSkew, topologyKey }, i) => {
    const pods = siblings ?? (cluster.rulesOf(spec).preferred.spread[i] as PodSet);
    const { counts, domains } = podsNear(cluster, pods, topologyKey, nodes);
    if (domains === 0) return;
    const weight = Math.log(domains + 2);
    costs = costs.map((cost, at) => cost + (counts[at] as number) * weight + maxSkew - 1);
  });
  return overMost(costs)?.map((share) => 1 - share) ?? null;
};

/** The plugins of the default profile in Kubernetes 1.34 with their weights, but for `ImageLocality`. */
const PLUGINS: readonly (readonly [Plugin, weight: number])[] = [
  [resources, 2],
  [taints, 3],
  [nodeAffinity, 2],
  [podAffinity, 2],
  [spread, 2],
];

/** The scheduler's scores of the nodes on which a pod fits, in hundreds. Only their differences mean something. */
export function scoresOf(cluster: Cluster, pod: Pod, nodes: readonly number[]): number[] {
  const totals = nodes.map(() => 0);
  for (const [plugin, weight] of PLUGINS) {
    const scores = plugin(cluster, pod, nodes) ?? [];
    for (let i = 0; i < scores.length; i++) {
      totals[i] = (totals[i] as number) + weight * (scores[i] as number);
    }
  }
  return totals;
}
