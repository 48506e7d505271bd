import type { BudgetDraft } from "../budgets.js";
import type { DraftedPod } from "../drafts.js";

/** A budget with the pods that it covers. */
export interface Covering extends BudgetDraft {
  readonly pods: readonly DraftedPod[];
}

/** A budget whose effect is modelled elsewhere. It selects no pod, and stays so that users can still name it. */
export const retired = ({ budget }: BudgetDraft, rule: string): BudgetDraft => ({
  budget: { ...budget, selector: null, operator: { rule } },
  allowed: null,
});
