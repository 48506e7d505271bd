/** Compares the workloads that a drain has moved with their state before it. Most workloads have no budget that would. */
import { counted } from "../../text/words/index.js";
import { hasReplicas } from "./last-replicas.js";
import { isLive, type Snapshot } from "./objects.js";
import { workloadsOf } from "./workloads.js";

export interface MovedWorkload {
  /** Such as "Deployment shop/web". */
  readonly name: string;
  /** Its ready pods before the drain. */
  readonly ready: number;
}

interface Census {
  ready: number;
  /** Its replicas. If its object isn't known, its pods. */
  wanted: number;
  readonly nodes: Set<string>;
}

function censusOf(snapshot: Snapshot): Map<string, Census> {
  const workloads = workloadsOf(snapshot);
  const all = new Map<string, Census>();
  for (const pod of snapshot.pods) {
    const [owner, workload] = [snapshot.owners[pod.owner ?? -1], workloads[pod.owner ?? -1]];
    if (owner === undefined || workload === undefined || !hasReplicas(owner)) continue;
    const census = all.get(workload.name) ?? {
      ready: 0,
      wanted: owner.scale?.replicas ?? 0,
      nodes: new Set(),
    };
    all.set(workload.name, census);
    if (!isLive(pod) || pod.isTerminating) continue;
    if (owner.scale === null) census.wanted++;
    const node = snapshot.nodes[pod.node ?? -1];
    if (!pod.isReady || !node?.isReady) continue;
    census.ready++;
    census.nodes.add(node.name);
  }
  return all;
}

/** The workloads with a ready pod on a node. One that is already short is left out, because it may never get better. */
export function workloadsMovedBy(snapshot: Snapshot, node: string): MovedWorkload[] {
  return [...censusOf(snapshot)].flatMap(([name, { ready, wanted, nodes }]) =>
    nodes.has(node) && ready >= wanted ? { name, ready } : [],
  );
}

/**
 * A clause for each one that has fewer ready pods than before, unless it was scaled down or deleted. Only its own object shows
 * that a workload without pods still exists, because a quota or a webhook may refuse all of them.
 *
 * @param unlisted - kinds that could not be listed, in lower case. Nothing shows that such a workload wants fewer pods now
 */
export function shortWorkloads(
  snapshot: Snapshot,
  moved: readonly MovedWorkload[],
  unlisted: readonly string[] = [],
): string[] {
  if (moved.length === 0) return [];
  const all = censusOf(snapshot);
  const clauses = moved.flatMap(({ name, ready: before }) => {
    const { ready = 0, wanted = snapshot.podless?.[name] ?? 0 } = all.get(name) ?? {};
    return ready < (isUnlisted(name, unlisted) ? before : Math.min(before, wanted))
      ? `${name} has ${counted(ready, "ready pod")}, and had ${before} before the last drain`
      : [];
  });
  return [...new Set(clauses)];
}

/** All other workloads have their pods through ReplicaSets. */
const OWN_THEIR_PODS: readonly string[] = ["statefulset", "replicationcontroller"];

function isUnlisted(workload: string, unlisted: readonly string[]): boolean {
  const kind = workload.slice(0, workload.indexOf(" ")).toLowerCase();
  return (
    unlisted.includes(kind) || (!OWN_THEIR_PODS.includes(kind) && unlisted.includes("replicaset"))
  );
}
