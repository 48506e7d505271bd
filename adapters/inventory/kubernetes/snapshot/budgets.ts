import { type Budget, budgetStatus, type Cluster } from "../../../../core/kubernetes/index.js";
import type { Field } from "../../field.js";
import { fullName } from "../names.js";
import {
  type Controller,
  controllerOf,
  namespaceIn,
  readInteger,
  readSelector,
  SAVE_AGAIN,
} from "./values.js";

/** A budget, and how many evictions its status allows; null in a manifest. */
export interface BudgetDraft {
  readonly budget: Budget;
  readonly allowed: number | null;
  readonly owner?: Controller | null;
}

export function readBudget(object: Field): BudgetDraft {
  const spec = object.get("spec");
  const status = object.get("status", "disruptionsAllowed");
  const allowed = readInteger(status);
  if (allowed !== null && allowed < 0) status.refuse("a number of pods", SAVE_AGAIN);
  const budget: Budget = {
    name: fullName(object),
    namespace: namespaceIn(object),
    selector: readSelector(spec.get("selector")),
    limit: readLimit(spec) ?? { kind: "allowed", value: allowed ?? 0, isPercent: false },
    alwaysEvictsUnready: spec.get("unhealthyPodEvictionPolicy").text() === "AlwaysAllow",
    expectedPods: readInteger(object.get("status", "expectedPods")),
    doubt: null,
  };
  return { budget, allowed, owner: controllerOf(object) };
}

function readLimit(spec: Field): Budget["limit"] | null {
  for (const kind of ["maxUnavailable", "minAvailable"] as const) {
    const field = spec.get(kind);
    if (field.isMissing) continue;
    const [, digits, percent] = /^(\d{1,9})(%?)$/.exec(field.text()) ?? [];
    if (digits === undefined) field.refuse("a number or a percentage", SAVE_AGAIN);
    return { kind, value: Number(digits ?? 0), isPercent: percent === "%" };
  }
  return null;
}

/**
 * A status that differs from what the pods give means that pods are missing, or changed while they were listed. The stricter of
 * both then holds, with a doubt.
 */
export function checkedBudgets(cluster: Cluster, drafts: readonly BudgetDraft[]): Budget[] {
  return drafts.map(({ allowed, budget }, id): Budget => {
    const computed = budgetStatus(cluster, id).allowed;
    const { doubt } = budget;
    if (allowed === null || allowed === computed) return budget;
    return {
      ...budget,
      limit:
        allowed < computed ? { kind: "allowed", value: allowed, isPercent: false } : budget.limit,
      doubt: doubt ?? `its status allows ${allowed}, but the listed pods allow ${computed}`,
    };
  });
}
