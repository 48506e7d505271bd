import { type Micros, SECOND } from "../../../kernel/index.js";
import { type Graph, type GraphNode, isDeadEnd } from "./graph.js";
import { visibleFrom } from "./rollout.js";

/** Whether a host is offered an update, and otherwise why not. */
export type UpdateVerdict =
  /** The newest release that the host sees. */
  | { readonly allowed: true; readonly version: string }
  | {
      readonly allowed: false;
      /**
       * - `release-unknown`: the graph doesn't contain the host's release
       * - `dead-end`: the host's release gets no updates
       * - `no-release`: there is no release to update to
       * - `rollout`: the host is too wary of `version`, which is the first that it will see
       */
      readonly rule: "release-unknown" | "dead-end" | "no-release" | "rollout";
      readonly version: string | null;
      /**
       * When it can be offered an update; null if only a change of the stream's files allows it.
       */
      readonly earliest: Micros | null;
    };

/**
 * Explains what the host with `payload` sees of a graph at `now`. Times are in µs since 1970.
 *
 * @param graph - with all edges, as `buildGraph` returns it
 * @param wariness - the host's wariness about a release
 */
export function explainUpdate(
  graph: Graph,
  payload: string,
  wariness: (node: GraphNode) => number,
  now: Micros,
): UpdateVerdict {
  const denied = { allowed: false, version: null, earliest: null } as const;
  const booted = graph.nodes.findIndex((node) => node.payload === payload);
  if (booted < 0) return { ...denied, rule: "release-unknown" };
  if (isDeadEnd(graph.nodes[booted])) return { ...denied, rule: "dead-end" };
  const targets = graph.edges
    .filter(([from]) => from === booted)
    .map(([, to]) => to)
    .sort((a, b) => b - a)
    .flatMap((to) => graph.nodes[to] ?? [])
    .map((node) => ({ version: node.version, from: visibleFrom(node, wariness(node)) }));
  const seconds = Math.floor(now / SECOND);
  const visible = targets.find(({ from }) => from !== null && from <= seconds);
  if (visible !== undefined) return { allowed: true, version: visible.version };
  let first = targets[0];
  if (first === undefined) return { ...denied, rule: "no-release" };
  for (const target of targets) {
    if ((target.from ?? Infinity) < (first.from ?? Infinity)) first = target;
  }
  const earliest = first.from === null ? null : first.from * SECOND;
  return { allowed: false, rule: "rollout", version: first.version, earliest };
}
