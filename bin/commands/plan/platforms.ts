/** The upgrade that EKS, AKS, GKE or Karpenter carries out itself. */

import { platformUpgradeOf, type WholeInventory } from "../../../adapters/inventory/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import { HORIZON, type RolloutRequest } from "../../../sim/plan/index.js";
import { withKubeletVersions } from "./upgrades.js";

type Plannable = Pick<
  RolloutRequest,
  "policy" | "controller" | "doubts" | "platformPools" | "warnings"
> &
  Partial<Pick<RolloutRequest, "inventory">>;

/** Drains without a named controller are the platform's, unless the policy says that the nodes only reboot. */
export function onPlatform<Named extends Plannable>(
  named: Named,
  inventory: WholeInventory,
  { start, to }: { readonly start: Micros; readonly to?: string | undefined },
): Named {
  const { driver, reboot } = named.policy;
  const { controller = "rolling", replace = true } = reboot.controller ?? {};
  const isPlain = reboot.strategy === "rolling" && controller === "rolling" && replace;
  if (!isPlain || named.controller || driver || inventory.kubernetes === undefined) return named;
  const { pools, doubts, warnings } = platformUpgradeOf(inventory.kubernetes, [
    start,
    start + HORIZON,
  ]);
  if (pools.length === 0) return named;
  return {
    ...named,
    platformPools: pools,
    doubts: [...(named.doubts ?? []), ...doubts],
    warnings: [...(named.warnings ?? []), ...warnings],
    ...(to !== undefined && { inventory: nearerVersions(inventory, to) }),
  };
}

/** A release is one of Kubernetes, unless the version of the nodes' OS is nearer to it, as Bottlerocket's may be. */
function nearerVersions(inventory: WholeInventory, release: string): WholeInventory {
  const numbersOf = (text: string | null): number[] => (text?.match(/\d+/g) ?? []).map(Number);
  const [major, minor = 0] = numbersOf(release);
  const distance = ({ hosts }: WholeInventory): number =>
    hosts.reduce((least, { version }) => {
      const [first, second = 0] = numbersOf(version);
      return first === major ? Math.min(least, Math.abs(second - minor)) : least;
    }, Infinity);
  const kubelets = withKubeletVersions(inventory);
  return distance(kubelets) < distance(inventory) ? kubelets : inventory;
}
