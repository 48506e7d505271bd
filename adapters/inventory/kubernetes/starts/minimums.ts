import { budgetStatus, type Cluster, type Pod } from "../../../../core/models/kubernetes/index.js";
import { counted } from "../../../../core/text/words/index.js";

/**
 * The workloads whose budget allows an eviction now, but none once their autoscaler has scaled them down. Each has a clause.
 *
 * @param workloads - their pods, by title
 * @param minimums - `minReplicas`, by the title of a workload
 */
export function blockedAtMinimum(
  cluster: Cluster,
  workloads: ReadonlyMap<string, readonly Pod[]>,
  minimums: ReadonlyMap<string, number>,
): Map<string, string> {
  const blocked = new Map<string, string>();
  if (minimums.size === 0) return blocked;
  const covered = new Map<number, Map<string, number>>();
  for (const [title, pods] of workloads)
    for (const id of pods.flatMap(({ spec }) => cluster.rulesOf(spec).budgets)) {
      const counts = covered.getOrInsert(id, new Map());
      counts.set(title, (counts.get(title) ?? 0) + 1);
    }
  for (const [id, { limit, name }] of cluster.initial.budgets.entries()) {
    // A share of `maxUnavailable` is rounded up, so it allows one eviction at any size.
    if (limit.kind !== "minAvailable" || budgetStatus(cluster, id).allowed === 0) continue;
    const counts = [...(covered.get(id) ?? [])];
    const least = counts.reduce((sum, [title, pods]) => sum + (minimums.get(title) ?? pods), 0);
    const needed = limit.isPercent ? Math.ceil((limit.value * least) / 100) : limit.value;
    for (const [title] of least > needed ? [] : counts) {
      const minimum = minimums.get(title);
      if (minimum === undefined) continue;
      const size = counted(minimum, "pod");
      blocked.set(
        title,
        `its autoscaler goes down to ${size}, and budget ${name} then allows no eviction`,
      );
    }
  }
  return blocked;
}
