/** Each node of a rehearsal costs time, so a large cluster is cut down to the nodes that matter to the chosen pods. */
import {
  Cluster,
  Fit,
  isLive,
  ownerOf,
  type Pod,
  type PodSpec,
  type Snapshot,
  selects,
} from "../../core/models/kubernetes/index.js";

const ZONE = "topology.kubernetes.io/zone";

export interface Excerpt {
  readonly snapshot: Snapshot;
  /** The nodes that only give evicted pods a place. They count as updated, and are not drained. */
  readonly spares: readonly string[];
}

/** In each zone, the node that has room for most of these pods, if it has room for any. */
function sparesFor(
  cluster: Cluster,
  specs: readonly PodSpec[],
  taken: ReadonlySet<number>,
): number[] {
  const fits = specs.map((spec) => new Fit(cluster, spec));
  const best = new Map<string, { readonly node: number; readonly count: number }>();
  for (const [node, { labels }] of cluster.nodes.entries()) {
    const count = taken.has(node) ? 0 : fits.filter((fit) => fit.misfit(node) === null).length;
    const zone = labels[ZONE] ?? "";
    if (count > (best.get(zone)?.count ?? 0)) best.set(zone, { node, count });
  }
  return [...best.values()].map(({ node }) => node);
}

/** Keeps only these nodes, with their pods. */
export function onlyNodes(snapshot: Snapshot, kept: ReadonlySet<number>): Snapshot {
  const numbers = new Map([...kept].sort((a, b) => a - b).map((node, i) => [node, i]));
  const pods = snapshot.pods.flatMap((pod) => {
    const node = pod.node === null ? null : numbers.get(pod.node);
    return node === undefined ? [] : { ...pod, node };
  });
  return { ...snapshot, nodes: snapshot.nodes.filter((_, node) => kept.has(node)), pods };
}

/**
 * Keeps the nodes of the chosen pods, which must all have one, and a spare node in each zone. The other pods lose most of their
 * replicas and places, so they become static pods, which keep their room and are never evicted.
 */
export function excerptOf(whole: Snapshot, isChosen: (pod: Pod) => boolean): Excerpt {
  const cluster = new Cluster(whole);
  const chosen = whole.pods.filter(isChosen);
  const moving = chosen.filter((pod) => ownerOf(cluster, pod)?.kind !== "DaemonSet");
  const homes = new Set(
    (moving.length > 0 ? moving : chosen.slice(0, 3)).flatMap(({ node }) => node ?? []),
  );
  const spares = sparesFor(cluster, [...new Set(moving.map(({ spec }) => spec))], homes);
  const { pods, ...cut } = onlyNodes(whole, new Set([...homes, ...spares]));
  const usedOwners = [...new Set(chosen.flatMap(({ owner }) => owner ?? []))];
  const plain = new Map<PodSpec, PodSpec>();
  const plainOf = (given: PodSpec, isOwn: boolean): PodSpec => {
    // The pods of a webhook may be on any node.
    const { next: _, startDelay: _delay, holds: _holds, ...spec } = given;
    if (!plain.has(given)) plain.set(given, isOwn && !given.next?.gates ? given : spec);
    return plain.get(given) ?? spec;
  };
  const snapshot = {
    ...cut,
    pods: pods.filter(isLive).map((pod) => ({
      ...pod,
      spec: plainOf(pod.spec, isChosen(pod)),
      owner: isChosen(pod)
        ? pod.owner === null
          ? null
          : usedOwners.indexOf(pod.owner)
        : usedOwners.length,
    })),
    owners: [
      ...usedOwners.flatMap((owner) => whole.owners[owner] ?? []),
      { kind: "Node", name: "", scale: null, isOrdered: false },
    ],
    budgets: whole.budgets.filter(({ namespace, selector }) =>
      chosen.some(({ spec }) => spec.namespace === namespace && selects(selector, spec.labels)),
    ),
  };
  return { snapshot, spares: spares.map((node) => cluster.node(node).name) };
}
