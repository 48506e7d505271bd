import type { Inventory, InventoryHost, PlacementRules, Pod } from "../inventory.js";

export const NO_RULES: PlacementRules = { labels: [], tolerates: [], apart: [] };

/** A host with 4 CPUs and no GPU. Amounts are CPU, then GPUs, in thousandths. */
export function host(name: string, change: Partial<InventoryHost> = {}): InventoryHost {
  return {
    name,
    group: "",
    version: null,
    zone: null,
    rack: null,
    isMember: false,
    isOpen: true,
    labels: {},
    taints: [],
    capacity: [4_000, 0],
    ...change,
  };
}

/** A pod that needs one CPU. */
export function pod(name: string, on: number | null, change: Partial<Pod> = {}): Pod {
  const size = { requests: [1_000, 0], isBound: false, budgets: [], rules: NO_RULES };
  return { name, host: on, ...size, ...change };
}

/** So many pods on one host. */
export function pods(count: number, on: number | null, change: Partial<Pod> = {}): Pod[] {
  return Array.from({ length: count }, (_, i) => pod(`pod-${on}-${i}`, on, change));
}

export function inventory(
  hosts: readonly InventoryHost[],
  all: readonly Pod[] = [],
  change: Partial<Inventory> = {},
): Inventory {
  return {
    resources: [
      { name: "cpu", unit: "milli" },
      { name: "gpu", unit: "milli" },
    ],
    hosts,
    pods: all,
    budgets: [],
    leftOut: [],
    ...change,
  };
}
