import { type Selector, selects } from "../../../../../core/models/kubernetes/index.js";
import type { BudgetDraft } from "../budgets.js";
import { type Covering, retired } from "./covering.js";

/** The label with an instance's role, and its name before 1.21. */
const ROLES = ["cnpg.io/instanceRole", "role"];

const RULE = "CloudNativePG moves the primary only to a ready standby";

const selectsPrimary = ({ budget }: Covering): boolean =>
  budget.selector?.some(({ key, values }) => ROLES.includes(key) && values.includes("primary")) ??
  false;

/**
 * The operator never lifts the primary's budget. It switches over when the node is cordoned and the standbys are ready elsewhere
 * (`internal/controller/replicas.go`), and a second budget lets one standby be away. They are modelled as one budget for all
 * instances that lets one be away. The real ones can let a second go during the switchover, which `withSwitchovers` reports.
 */
export function cloudNativePg(
  own: readonly Covering[],
  inNamespace: Covering["pods"],
): readonly BudgetDraft[] {
  const primary = own.find(selectsPrimary);
  if (primary === undefined) return own;
  const selector: Selector = (primary.budget.selector ?? []).map((each) =>
    ROLES.includes(each.key) ? { ...each, values: ["primary", "replica"] } : each,
  );
  const listed = inNamespace.filter(({ spec }) => selects(selector, spec.labels)).length;
  // The budget of the standbys needs all instances but two, also if a pod is missing.
  const wanted = own.map((each) => (each === primary ? 0 : each.budget.limit.value + 2));
  const value = Math.max(1, Math.max(listed, ...wanted) - 1);
  const limit = { kind: "minAvailable", value, isPercent: false } as const;
  const [pod] = primary.pods;
  const merged = { ...primary.budget, selector, limit, operator: { rule: RULE } };
  return [
    { budget: pod === undefined ? merged : { ...merged, primary: pod.name }, allowed: null },
    ...own.flatMap((each) => (each === primary ? [] : retired(each, RULE))),
  ];
}
