import { selects } from "../../../../../core/models/kubernetes/index.js";
import { groupBy } from "../../../../../core/view/index.js";
import type { BudgetDraft } from "../budgets.js";
import type { DraftedPod } from "../drafts.js";
import { mapOf } from "../replacement.js";
import type { Workloads } from "../workloads.js";

/** The labels that Kubernetes itself adds to the pods of a template. */
const BUILT_IN = new Set([
  "pod-template-hash",
  "controller-revision-hash",
  "statefulset.kubernetes.io/pod-name",
  "apps.kubernetes.io/pod-index",
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
]);

/**
 * Gives a doubt to each budget that selects pods by a label which isn't from their template. Some program sets that label, as
 * Patroni marks its primary, and may move it during a drain. Loosening such a budget would void its protection.
 */
export function steeredBudgets(
  drafts: readonly BudgetDraft[],
  pods: readonly DraftedPod[],
  workloads: Workloads,
): BudgetDraft[] {
  const labelled = pods.flatMap(({ owner, phase, spec }) => {
    const written = owner && workloads.templateOf(owner)?.metadata.labels;
    if (!written || phase === "Ended") return [];
    const keys = Object.keys(spec.labels).filter(
      (key) => !BUILT_IN.has(key) && mapOf(written)[key] !== spec.labels[key],
    );
    return keys.length === 0 ? [] : { keys, spec };
  });
  const byNamespace = groupBy(labelled, ({ spec }) => spec.namespace);
  return drafts.map((draft) => {
    const { budget } = draft;
    if (budget.doubt !== null || budget.operator?.rule) return draft;
    for (const { keys, spec } of byNamespace.get(budget.namespace) ?? []) {
      const steered = budget.selector?.find(({ key }) => keys.includes(key));
      if (steered === undefined || !selects(budget.selector, spec.labels)) continue;
      const doubt = `the label ${steered.key} isn't from the pods' template, so an operator may move it during a drain`;
      return { ...draft, budget: { ...budget, doubt } };
    }
    return draft;
  });
}
