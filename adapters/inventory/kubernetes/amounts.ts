import type { Node, Quantities } from "../../../core/models/kubernetes/index.js";
import { readQuantity } from "../../../core/models/kubernetes/index.js";
import type { Field } from "../field.js";
import type { Sizes } from "../rows.js";

const GPU = /^(?:(?:nvidia|amd)\.com\/gpu|gpu\.intel\.com\/(?:i915|xe))$/;

/**
 * The resource that is called `gpu` in the inventory: the GPUs of the cluster, if they are all of one maker. Otherwise each
 * kind keeps its name, because a pod can't use the other one. Null if there is none.
 */
export function gpuOf(nodes: readonly Node[]): string | null {
  const kinds = new Set<string>();
  for (const { allocatable } of nodes) {
    for (const [name, amount] of Object.entries(allocatable)) {
      if (GPU.test(name) && amount > 0) kinds.add(name);
    }
  }
  const [only = null] = kinds;
  return kinds.size === 1 ? only : null;
}

/** Quantities as inventories have them: GPUs are `gpu`, in thousandths. */
export function sizesOf(quantities: Quantities, gpu: string | null): Sizes {
  return new Map(
    Object.entries(quantities).map(([name, amount]) =>
      name === gpu || name === "gpu" ? ["gpu", amount * 1_000] : [name, amount],
    ),
  );
}

/** Reads the quantities of an object by resource: CPU in thousandths, the others whole. */
export function readAmounts(amounts: Field): Map<string, number> {
  const sizes = new Map<string, number>();
  for (const [name, field] of amounts.entries()) {
    const amount = readQuantity(field.text(), name === "cpu" ? "milli" : "whole");
    if (amount !== null) sizes.set(name, amount);
    else field.refuse("a quantity of Kubernetes, such as 250m or 16Gi", "Correct it.");
  }
  return sizes;
}
