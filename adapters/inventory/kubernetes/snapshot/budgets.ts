import {
  type Budget,
  budgetStatus,
  type Cluster,
  type Hold,
  selects,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { fullName } from "../names.js";
import type { Kept } from "./admission/quotas.js";
import type { SpecDraft } from "./pod-spec.js";
import type { PodDraft } from "./pods.js";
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
  /** Its status is that of an earlier generation. */
  readonly isStale?: boolean;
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
  const observed = readInteger(object.get("status", "observedGeneration"));
  const isStale =
    observed !== null && observed < (readInteger(object.get("metadata", "generation")) ?? 0);
  return { budget, allowed, owner: controllerOf(object), isStale };
}

const covers = ({ namespace, selector }: Budget, spec: SpecDraft): boolean =>
  namespace === spec.namespace && selects(selector, spec.labels);

/** A working controller catches up in a moment, but a dump doesn't show whether it works. */
export const staleHolds = (stale: readonly BudgetDraft[], spec: SpecDraft): Hold[] =>
  stale
    .filter(({ budget }) => covers(budget, spec))
    .map(({ budget }) => ({
      on: "eviction",
      reason: `its eviction is refused until the status of the budget ${budget.name} is up to date (observedGeneration)`,
    }));

/** The least that budgets keep running of these groups of equal pods. Budgets that overlap or may be lifted count for nothing. */
export function keptBy(
  drafts: readonly BudgetDraft[],
  groups: readonly (readonly (PodDraft & { readonly spec: SpecDraft })[])[],
): Kept<number>[] {
  const counted = new Set<number>();
  return drafts.flatMap(({ budget }) => {
    const { isPercent, kind, value } = budget.limit;
    if (budget.doubt !== null || budget.operator !== undefined) return [];
    const among = groups.flatMap(([pod], i) => (pod && covers(budget, pod.spec) ? i : []));
    if (among.length === 0 || among.some((i) => counted.has(i))) return [];
    for (const i of among) counted.add(i);
    const ready = among
      .flatMap((i) => groups[i] ?? [])
      .filter((pod) => pod.isReady && !pod.isTerminating).length;
    const limit = Math.min(ready, isPercent ? Math.ceil((value * ready) / 100) : value);
    return { among, count: kind === "minAvailable" ? limit : ready - limit };
  });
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
