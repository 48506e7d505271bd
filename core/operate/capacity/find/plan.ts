import { type Generator, permutation } from "../../../kernel/index.js";
import type { CapacityQuestion } from "../forecast.js";
import type { NodeType, PoolNodes } from "../found.js";
import type { Pool } from "./pools.js";

/** The nodes of each pool. */
export type Plan = readonly PoolNodes[];

/** A pool with the types that it could have, its own first. */
export interface TypedPool extends Pool {
  readonly types: readonly NodeType[];
}

export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

/** In millionths. */
export const costOf = (plan: Plan): number =>
  sum(plan.map(({ nodes, type }) => sum(nodes) * type.millionths));

/** Equal for equal plans. */
export const keyOf = (plan: Plan): string =>
  plan
    .map(
      ({ nodes, type }) =>
        `${nodes} ${sum(nodes) > 0 ? (type.name ?? Object.values(type.size)) : ""}`,
    )
    .join("\n");

export const todayOf = ({ parts, types }: TypedPool): PoolNodes => ({
  type: types[0] as NodeType,
  nodes: parts.map(({ hosts }) => hosts.length),
});

/**
 * Whether a plan keeps the shape of the cluster. A pool stays in all its zones or goes altogether, and each zone keeps a node.
 * Otherwise a question about the loss of a host would be answered by giving up zones.
 */
export function keepsShape(pools: readonly TypedPool[], plan: Plan): boolean {
  const zones = new Set(pools.flatMap(({ parts }) => parts.map(({ zone }) => zone)));
  for (const [i, { isKept, parts }] of pools.entries()) {
    const { nodes } = plan[i] as PoolNodes;
    if (!isKept && sum(nodes) === 0) continue;
    if (parts.some(({ hosts }, part) => (nodes[part] ?? 0) < (isKept ? hosts.length : 1)))
      return false;
    for (const { zone } of parts) zones.delete(zone);
  }
  return zones.size === 0;
}

/** The hosts to remove and to add. Those with the fewest pods go, unless `random` draws others. */
export function changeOf(
  pools: readonly TypedPool[],
  plan: Plan,
  random?: Generator,
): Required<Pick<CapacityQuestion, "without" | "add">> {
  const without: number[] = [];
  const add = pools.flatMap(({ parts, types }, i) => {
    const { nodes, type } = plan[i] as PoolNodes;
    const isOwnType = type === types[0];
    return parts.flatMap(({ hosts, loose, models }, part) => {
      const wanted = nodes[part] ?? 0;
      const kept = isOwnType ? Math.min(wanted, hosts.length) : 0;
      const order = random ? permutation(random, loose.length) : [...loose.keys()];
      without.push(
        ...hosts.slice(kept).map((host) => loose[order[loose.indexOf(host)] ?? -1] ?? host),
      );
      return wanted > kept
        ? { count: wanted - kept, size: isOwnType ? {} : type.size, like: models }
        : [];
    });
  });
  return { without: without.sort((a, b) => a - b), add };
}
