import type { JudgedProperty } from "../../core/kernel/index.js";
import type { Disruption, Inventory, StartRisk } from "../../core/operate/capacity/index.js";
import { namesText } from "../../core/view/index.js";

export const STARTS_HELP =
  "  starts-again  nothing in the input shows that a pod runs only because it has not restarted";

/** So many workloads get their reason. The others are named. */
const REASONS_MAX = 3;

function clauseOf({ causes, isSure, reason, workload }: StartRisk): string {
  if (causes.includes("later")) return `a drain of ${workload} may hang: ${reason}`;
  return `${workload} ${isSure ? "would" : "may"} not start again: ${reason}`;
}

/**
 * Whether the pods that a plan disrupts start again. Empty if the input shows no risk.
 *
 * @param nodes - whose pods are disrupted; default: all
 */
export function startProperties(
  { startRisks = [] }: Inventory,
  disruptions: readonly Disruption[],
  nodes?: readonly string[],
): JudgedProperty[] {
  const risks = startRisks
    .filter(({ causes }) => causes.some((cause) => disruptions.includes(cause)))
    .filter((risk) => nodes?.some((node) => risk.nodes.includes(node)) ?? true)
    .sort((left, right) => Number(right.isSure) - Number(left.isSure));
  const [first] = risks;
  if (first === undefined) return [];
  const clauses = risks.slice(0, REASONS_MAX).map(clauseOf);
  const others = [...new Set(risks.slice(REASONS_MAX).map(({ workload }) => workload))];
  if (others.length > 0) clauses.push(`also at risk: ${namesText(others, 10)}`);
  const state = first.isSure ? "broken" : "open";
  return [{ name: "starts-again", state, detail: clauses.join("; ") }];
}
