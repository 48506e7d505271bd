import type { PlacementRules } from "./inventory.js";
import { type Kind, Kinds } from "./kinds.js";

/** A kind of pods, and how many of the workload's are like it. */
export interface TypicalKind {
  readonly kind: Kind;
  readonly count: number;
}

/** Rare kinds are left out once the others are so many percent of the pods. */
const TYPICAL_PERCENT = 95;

/**
 * The kinds that make up most of a workload, most frequent first. Pods are of the same kind if they need as much of the `counted`
 * resources, and the same labels.
 */
export function typicalKinds(
  pods: readonly Kind[],
  counted: readonly number[],
): readonly TypicalKind[] {
  const kinds = new Kinds();
  const counts = new Map<Kind, number>();
  for (const [pod, count] of countEach(pods)) {
    const requests = pod.requests.map((amount, i) => (counted.includes(i) ? amount : 0));
    const { labels, tolerates } = pod.rules;
    const rules: PlacementRules = { labels, tolerates, apart: [] };
    const kind = kinds.of({ requests, rules });
    counts.set(kind, (counts.get(kind) ?? 0) + count);
  }
  const sorted = [...counts].sort(([a, m], [b, n]) => n - m || compareSizes(b, a));
  const wanted = (pods.length * TYPICAL_PERCENT) / 100;
  const typical: TypicalKind[] = [];
  let covered = 0;
  for (const [kind, count] of sorted) {
    if (covered >= wanted) break;
    covered += count;
    typical.push({ kind, count });
  }
  return typical;
}

/** How often each item is in a list. */
export function countEach<T>(items: Iterable<T>): ReadonlyMap<T, number> {
  const counts = new Map<T, number>();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/** Orders kinds of the same frequency, so that the order of the pods doesn't matter. */
function compareSizes(a: Kind, b: Kind): number {
  const at = a.requests.findIndex((amount, i) => amount !== b.requests[i]);
  return (a.requests[at] ?? 0) - (b.requests[at] ?? 0);
}
