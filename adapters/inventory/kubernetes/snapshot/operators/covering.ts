import type { BudgetDraft } from "../budgets.js";
import type { DraftedPod } from "../changes.js";

/** A budget with the pods that it covers. */
export interface Covering extends BudgetDraft {
  readonly pods: readonly DraftedPod[];
}
