import { fieldsOf } from "../../core/view/index.js";
import type { Scenario } from "../scenario/index.js";

/** The units or calls that a scenario's plan or budget names for a kind of fault. */
export function requestedGlobs({ faults }: Scenario, kind: string, key: "unit" | "call"): string[] {
  const isOfKind = (request: { readonly kind: string }): boolean => request.kind === kind;
  const named: readonly unknown[] =
    faults.kind === "plan"
      ? faults.plan.faults.filter(isOfKind).map((fault) => fieldsOf(fault)[key])
      : faults.budget.allowances
          .filter(isOfKind)
          .map(({ units, ranges }) => (key === "unit" ? units : ranges?.[key]));
  const globs = named
    .flat()
    .filter((glob): glob is string => typeof glob === "string" && glob !== "");
  return [...new Set(globs)];
}
