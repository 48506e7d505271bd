import { type Graph, type GraphNode, isDeadEnd, METADATA } from "./graph.js";

/**
 * Start (seconds since 1970), share at the start, and length of a rollout; null if it never
 * progresses.
 */
interface Progress {
  readonly start: number;
  readonly share: number;
  readonly seconds: number | null;
}

function progressOf({ metadata }: GraphNode): Progress | null {
  if (metadata[METADATA.rollout] === undefined) return null;
  const minutes = metadata[METADATA.durationMinutes];
  return {
    start: Number(metadata[METADATA.startEpoch] ?? 0),
    share: Number(metadata[METADATA.startValue] ?? 0),
    seconds: minutes === undefined ? null : Math.max(Number(minutes), 1) * 60,
  };
}

/**
 * Returns the greatest wariness that sees a release at `epochSeconds`, or null if the release has
 * no rollout. The result is usually the share of hosts that see it; a wrong file can make it any
 * number.
 */
export function throttle(node: GraphNode, epochSeconds: number): number | null {
  const progress = progressOf(node);
  return progress && throttleAt(progress, epochSeconds);
}

function throttleAt({ start, share, seconds }: Progress, now: number): number {
  if (now < start) return 0;
  if (seconds === null) return share;
  if (now > start + seconds) return 1;
  return share + ((1 - share) / seconds) * (now - start);
}

/**
 * Returns the first second since 1970 from which a client sees a release. −∞ if it always did, null
 * if it never will unless somebody changes the rollout.
 */
export function visibleFrom(node: GraphNode, wariness: number): number | null {
  const progress = progressOf(node);
  if (progress === null || !(wariness > 0)) return -Infinity;
  const { start, share, seconds } = progress;
  if (wariness <= share) return start;
  if (seconds === null) return null;
  // The estimate may be a second off, because the server calculates with rounded numbers.
  let at = start + Math.floor(((wariness - share) / (1 - share)) * seconds);
  while (at > start && throttleAt(progress, at - 1) >= wariness) at--;
  while (throttleAt(progress, at) < wariness) at++;
  return at;
}

/**
 * Returns the graph as one client sees it: without edges to releases that it is too wary of.
 *
 * @param wariness - the client's wariness about a release
 */
export function visibleGraph(
  graph: Graph,
  wariness: (node: GraphNode) => number,
  epochSeconds: number,
): Graph {
  const hidden = graph.nodes.map((node) => {
    const greatest = throttle(node, epochSeconds);
    return greatest !== null && wariness(node) > greatest;
  });
  const edges = graph.edges.filter(([from, to]) => !hidden[to] && !isDeadEnd(graph.nodes[from]));
  return { nodes: graph.nodes, edges };
}
