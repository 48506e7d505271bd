import { CARD } from "./cards.js";
import type { Kind } from "./kinds.js";
import type { Space } from "./space.js";
import { typicalKinds } from "./typical.js";

/** The free amounts of each host that an average pod can't use, among the pods that need such a resource at all. */
export function strandedAmounts(space: Space, pods: readonly Kind[]): number[][] {
  const typical = typicalKinds(pods, [...space.resources.keys()]);
  const users = space.resources.map((_, i) =>
    typical.reduce((sum, { count, kind }) => sum + ((kind.requests[i] ?? 0) > 0 ? count : 0), 0),
  );
  const accepting = typical.map(({ kind }) => space.accepting(kind.rules));
  return space.hosts.map((host, number) => {
    const stranded = space.resources.map(() => 0);
    if (host.capacity === null) return stranded;
    for (const [at, { count, kind }] of typical.entries()) {
      const fits = accepting[at]?.[number] === 1 && space.hasRoom(number, kind.requests);
      kind.requests.forEach((request, i) => {
        if (request <= 0) return;
        const free = Math.max(0, space.freeOf(number, i));
        const unusable = fits ? (i === space.gpu ? smallParts(space, number, request) : 0) : free;
        stranded[i] = (stranded[i] ?? 0) + (unusable * count) / (users[i] ?? 1);
      });
    }
    return stranded.map(Math.round);
  });
}

/** What is left of GPUs that are too full for a pod. */
function smallParts(space: Space, host: number, request: number): number {
  const size = Math.min(request, CARD);
  return (space.cards(host) ?? []).reduce((sum, left) => sum + (left < size ? left : 0), 0);
}
