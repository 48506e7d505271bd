import type { BudgetDraft } from "../budgets.js";
import type { Covering } from "./covering.js";

/** The name of the budget for all OSDs, with which those for single failure domains begin. */
const OSDS = "rook-ceph-osd";

const LOCATION = "topology-location-";
const RULE = "Rook frees one failure domain at a time";

/**
 * While Ceph is clean, one budget lets one OSD be away. The operator then replaces it by budgets that hold all OSDs but those in
 * the failure domain of that one (`pkg/operator/ceph/disruption/clusterdisruption/osd.go`). Its other budgets are ordinary ones.
 */
export function rookCluster(own: readonly Covering[]): readonly BudgetDraft[] {
  return own.map((each): BudgetDraft => {
    const { allowed, budget, pods } = each;
    const name = budget.name.slice(budget.name.indexOf("/") + 1);
    if (!name.startsWith(OSDS)) return each;
    if (name !== OSDS || allowed === 0 || pods.some(({ isReady }) => !isReady)) {
      const doubt = "Rook lifts it when Ceph's placement groups are clean";
      return { ...each, budget: { ...budget, doubt } };
    }
    const hosts = pods.map((pod) => [pod.name, pod.spec.labels[`${LOCATION}host`] ?? pod.node]);
    // The pools say how large a domain is. A host is the smallest, and the default.
    const hasLarger = pods.some(({ spec }) =>
      Object.keys(spec.labels).some(
        (key) => key.startsWith(LOCATION) && !/-(?:host|root)$/.test(key),
      ),
    );
    const doubt = hasLarger ? "Rook frees more than a host if its pools span zones or racks" : null;
    const domains = Object.fromEntries(hosts);
    return { ...each, budget: { ...budget, doubt, domains, operator: { rule: RULE } } };
  });
}
