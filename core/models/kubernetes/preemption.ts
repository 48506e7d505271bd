import type { Cluster } from "./cluster.js";
import { budgetStatus } from "./eviction.js";
import { Fit } from "./filters.js";
import { isLive, type PodSpec } from "./objects.js";

/** Pods of lower priority that the scheduler deletes to make room. It prefers to respect budgets, but doesn't have to. */
export interface Preemption {
  readonly node: number;
  readonly victims: readonly number[];
  /** How many of them a budget protects. */
  readonly violations: number;
}

/** `minCandidateNodesAbsolute` */
const CANDIDATES = 100;

/** For a pod that fits nowhere. Follows the plugin `DefaultPreemption`; null if that doesn't help. */
export function findPreemption(cluster: Cluster, spec: PodSpec): Preemption | null {
  if (!spec.mayPreempt || spec.priority <= cluster.lowestPriority) return null;
  const fit = new Fit(cluster, spec);
  const found: { readonly preemption: Preemption; readonly costs: readonly number[] }[] = [];
  for (const node of fit.candidates) {
    const preemption = fit.isWelcome(node) ? preemptionOn(cluster, spec, node) : null;
    if (preemption !== null) found.push({ preemption, costs: costsOf(cluster, preemption) });
    if (found.length === CANDIDATES) break;
  }
  found.sort((a, b) => a.costs.reduce((d, cost, i) => d || cost - (b.costs[i] as number), 0));
  return found[0]?.preemption ?? null;
}

/** In the order of `pickOneNodeForPreemption`. */
function costsOf(cluster: Cluster, { victims, violations }: Preemption): number[] {
  const priorities = victims.map((id) => cluster.pod(id).spec.priority);
  const sum = priorities.reduce((all, each) => all + each + 2 ** 31, 0);
  return [violations, Math.max(...priorities), sum];
}

/** Removes all pods of lower priority, then puts back as many as possible, the protected and important ones first. */
function preemptionOn(cluster: Cluster, spec: PodSpec, node: number): Preemption | null {
  const priorityOf = (id: number): number => cluster.pod(id).spec.priority;
  const lower = cluster
    .podsOn(node)
    .filter((id) => isLive(cluster.pod(id)) && priorityOf(id) < spec.priority)
    .sort((a, b) => priorityOf(b) - priorityOf(a));
  if (lower.length === 0 || !couldMakeRoom(cluster, spec, node, lower)) return null;
  const guarded = protectedAmong(cluster, lower);
  const fits = (): boolean => new Fit(cluster, spec).passes(node);
  const mark = cluster.mark;
  for (const id of lower) cluster.changePod(id, { node: null });
  const order = fits() ? [...guarded, ...lower.filter((id) => !guarded.includes(id))] : [];
  const victims = order.filter((id) => {
    cluster.changePod(id, { node });
    if (fits()) return false;
    cluster.changePod(id, { node: null });
    return true;
  });
  cluster.undo(mark);
  if (victims.length === 0) return null;
  return { node, victims, violations: victims.filter((id) => guarded.includes(id)).length };
}

/** A quick test, which spares most nodes the exact one. */
function couldMakeRoom(
  cluster: Cluster,
  spec: PodSpec,
  node: number,
  pods: readonly number[],
): boolean {
  const freed = pods.map((id) => cluster.amounts(cluster.pod(id).requests));
  return cluster.amounts(spec.requests).every((amount, i, { length }) => {
    const request = amount - cluster.sharedOn(node, cluster.rulesOf(spec), i);
    const free = cluster.free[node * length + i] as number;
    return request === 0 || request <= freed.reduce((sum, each) => sum + (each[i] as number), free);
  });
}

/** Unlike the eviction API, the scheduler ignores empty selectors and pods without labels (`filterPodsWithPDBViolation`). */
function protectedAmong(cluster: Cluster, pods: readonly number[]): number[] {
  const left = new Map<number, number>();
  return pods.filter((id) => {
    const { spec } = cluster.pod(id);
    if (Object.keys(spec.labels).length === 0) return false;
    let isProtected = false;
    for (const budget of cluster.rulesOf(spec).budgets) {
      if (cluster.initial.budgets[budget]?.selector?.length === 0) continue;
      const allowed = (left.get(budget) ?? budgetStatus(cluster, budget).allowed) - 1;
      left.set(budget, allowed);
      if (allowed < 0) isProtected = true;
    }
    return isProtected;
  });
}
