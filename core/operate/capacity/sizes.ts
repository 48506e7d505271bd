/** Sizes that cannot be true, or that say too little. Each function returns a clause, or null. */
import { namesText } from "../../models/kubernetes/index.js";
import type { HostUse } from "./forecast.js";
import type { Inventory } from "./inventory.js";

/** In Kubernetes only CPU and memory count, because a node also reports no GPU while the plugin of its devices restarts. */
export function overfilledHosts(
  { kubernetes, resources }: Inventory,
  hosts: readonly HostUse[],
): string | null {
  for (const [i, { name }] of resources.entries()) {
    if (kubernetes !== undefined && name !== "cpu" && name !== "memory") continue;
    const full = hosts.filter(({ capacity, used }) => (used[i] ?? 0) > (capacity[i] ?? 0));
    if (full.length > 0)
      return `the pods on ${namesText(full.map((host) => host.name))} request more ${name} than the host has; correct the sizes`;
  }
  return null;
}

/** Most clusters have a few small pods without requests. */
const UNSIZED_SHARE_MAX = 0.25;

/** Pods without requests fit anywhere, so fewer hosts would always seem enough. A sample of their memory shows their size. */
export function unsizedPods({ kubernetes, pods, resources }: Inventory): string | null {
  if (kubernetes === undefined) return null;
  const movable = pods.filter(({ isBound }) => !isBound);
  const unsized = movable.filter(
    ({ name, requests }) =>
      resources.every((resource, i) => resource.name === "pods" || requests[i] === 0) &&
      !Object.hasOwn(kubernetes.usage?.pods ?? {}, name),
  );
  if (unsized.length <= UNSIZED_SHARE_MAX * movable.length) return null;
  return `${unsized.length} of ${movable.length} pods, such as ${unsized[0]?.name}, request neither CPU nor memory`;
}
