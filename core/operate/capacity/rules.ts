import { covers, type Taint } from "../../models/kubernetes/index.js";
import type { InventoryHost, PlacementRules } from "./inventory.js";

/** Whether a host takes new pods with these rules, if it has room. */
export function accepts(host: InventoryHost, rules: PlacementRules): boolean {
  return (
    host.isOpen && hasLabels(host, rules) && host.taints.every((taint) => isHarmless(taint, rules))
  );
}

function hasLabels({ labels }: InventoryHost, rules: PlacementRules): boolean {
  return rules.labels.every(({ key, values }) => {
    if (!Object.hasOwn(labels, key)) return false;
    return values === null || values.includes(labels[key] ?? "");
  });
}

/** Other hosts are only better than one with the effect `PreferNoSchedule`, so it never leaves a pod without a place. */
function isHarmless(taint: Taint, { tolerates }: PlacementRules): boolean {
  return taint.effect === "PreferNoSchedule" || tolerates.some((each) => covers(each, taint));
}
