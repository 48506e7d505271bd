/** Finds a short cycle of dependencies. A graph without one takes linear time. */
import type { Edge } from "./dependencies.js";
import type { Transaction } from "./history.js";

/** Once a cycle is known, a shorter one is looked for from so many vertices. */
const STARTS_MAX = 500;

interface Vertex {
  readonly leaving: { readonly edge: Edge; readonly to: Vertex }[];
  readonly predecessors: Vertex[];
}

/**
 * @param allowsSkew - a cycle counts only if no two `rw` edges follow each other in it. That is snapshot isolation, by Cerone and
 * Gotsman, "Analysing Snapshot Isolation" (PODC 2016)
 */
export function findCycle(edges: readonly Edge[], allowsSkew: boolean): Edge[] | null {
  const left = withoutSources(graphOf(edges, allowsSkew));
  // Each vertex that is left has a predecessor that is left, so a walk backwards ends on a cycle.
  const walked = new Set<Vertex>();
  let [onCycle] = left;
  while (onCycle !== undefined && !walked.has(onCycle)) {
    walked.add(onCycle);
    onCycle = onCycle.predecessors.find((each) => left.has(each));
  }
  if (onCycle === undefined) return null;
  let best = cycleThrough(onCycle, Number.POSITIVE_INFINITY);
  for (const start of [...left].slice(0, STARTS_MAX))
    best = cycleThrough(start, best?.length ?? 0) ?? best;
  return best;
}

/** With `allowsSkew`, an `rw` edge leads to a second vertex of its transaction, which no `rw` edge leaves. */
function graphOf(edges: readonly Edge[], allowsSkew: boolean): Vertex[] {
  const plain = new Map<Transaction, Vertex>();
  const afterRw = new Map<Transaction, Vertex>();
  const vertexIn = (layer: typeof plain, transaction: Transaction): Vertex => {
    const vertex = layer.get(transaction) ?? { leaving: [], predecessors: [] };
    layer.set(transaction, vertex);
    return vertex;
  };
  for (const edge of edges) {
    const isRw = edge.kind === "rw";
    const to = vertexIn(allowsSkew && isRw ? afterRw : plain, edge.to);
    for (const layer of allowsSkew && !isRw ? [plain, afterRw] : [plain]) {
      const from = vertexIn(layer, edge.from);
      from.leaving.push({ edge, to });
      to.predecessors.push(from);
    }
  }
  return [...plain.values(), ...afterRw.values()];
}

/** What a topological sort leaves: the vertices on a cycle or behind one. */
function withoutSources(vertices: readonly Vertex[]): Set<Vertex> {
  const waiting = new Map(vertices.map((vertex) => [vertex, vertex.predecessors.length]));
  const free = vertices.filter(({ predecessors }) => predecessors.length === 0);
  for (const vertex of free) {
    waiting.delete(vertex);
    for (const { to } of vertex.leaving) {
      const count = (waiting.get(to) ?? 0) - 1;
      waiting.set(to, count);
      if (count === 0) free.push(to);
    }
  }
  return new Set(waiting.keys());
}

/** The shortest cycle through a vertex, if it has fewer than `limit` edges. */
function cycleThrough(start: Vertex, limit: number): Edge[] | null {
  interface Path {
    readonly length: number;
    readonly last?: { readonly edge: Edge; readonly before: Path };
  }
  const paths = new Map<Vertex, Path>([[start, { length: 0 }]]);
  for (const [vertex, before] of paths) {
    if (before.length + 1 >= limit) break;
    for (const { edge, to } of vertex.leaving) {
      const path = { length: before.length + 1, last: { edge, before } };
      if (to === start) {
        const cycle: Edge[] = [];
        for (let { last }: Path = path; last; { last } = last.before) cycle.push(last.edge);
        return cycle.reverse();
      }
      if (!paths.has(to)) paths.set(to, path);
    }
  }
  return null;
}
