import { Cluster } from "./cluster.js";
import { ControlPlane } from "./control-plane.js";
import { behaviourOf } from "./drain-forecast.js";
import { belongsToNode, isOrphan, isOutOfService } from "./harms.js";
import {
  isLive,
  type Node,
  type NodePool,
  type Pod,
  pendingPod,
  type Quantities,
  type ReplicatedVolume,
  replacementSpec,
  type Snapshot,
} from "./objects.js";
import { ownerOf, replacingOf } from "./owners.js";
import { copyOf, ZONE } from "./pools.js";
import { redeploy } from "./redeploy.js";
import { isHealthy } from "./replica-index.js";
import { overflowsBy } from "./usage.js";

/** A copy of the node `like`, with other amounts of some resources. */
interface NewNode {
  readonly name: string;
  readonly like: number;
  readonly allocatable: Quantities;
  readonly hasStaticPods: boolean;
}

interface Resized {
  /** At rest. It has the kept nodes in their order, then the new ones. */
  readonly snapshot: Snapshot;
  /** The replacements of the pods that had to move, or to make room. */
  readonly moved: readonly Pod[];
  /** Pods that nothing replaces. */
  readonly gone: readonly string[];
  /** Workloads that had a ready pod, and are down now. See `isOutOfService`. */
  readonly down: readonly string[];
  /** See `overflowsBy`. */
  readonly overflows: readonly string[];
}

/** The cluster after some nodes were added and all but `kept` deleted. Budgets aren't asked, and no pool grows by itself. */
export function withOtherNodes(
  snapshot: Snapshot,
  kept: readonly number[],
  added: readonly NewNode[],
  deploySeed?: number,
): Resized {
  const before = new Cluster(snapshot);
  const numbers = new Map(kept.map((node, i) => [node, i]));
  const gone: string[] = [];
  const pods = snapshot.pods.flatMap((pod): Pod[] => {
    const node = pod.node === null ? null : numbers.get(pod.node);
    if (node !== undefined) return [{ ...pod, node }];
    if (isOrphan(pod) && !pod.isTerminating) gone.push(pod.name);
    const replacing = replacingOf(before, pod);
    const isReplaced = pod.isTerminating && replacing === "at-once";
    if (replacing === "never" || isReplaced || belongsToNode(before, pod)) return [];
    const next = pendingPod(pod.name, replacementSpec(pod.spec), pod.owner, 1);
    return [{ ...next, isFailing: pod.isFailing }];
  });
  const copies = added.map(({ allocatable, like, name }) => {
    const copy = copyOf(before.node(like), name, {});
    return { ...copy, allocatable: { ...copy.allocatable, ...allocatable } };
  });
  const nodes = [...kept.map((node) => before.node(node)), ...copies];
  const origins = [...kept, ...added.map(({ like }) => like)];
  const pools = snapshot.pools?.map((pool): NodePool => {
    const members = origins.flatMap((origin, i) => (pool.nodes.includes(origin) ? i : []));
    const room = Object.entries(pool.room).map(([key, left]) => [
      key,
      left + total(snapshot.nodes, pool.nodes, key) - total(nodes, members, key),
    ]);
    return { ...pool, nodes: members, room: Object.fromEntries(room) };
  });
  const daemons = added.flatMap((node, i) => daemonsOf(before, node, kept.length + i));
  const storing = nodes.filter((_, i) => before.replicas.on(origins[i] as number).length > 0);
  const cluster = new Cluster({
    ...snapshot,
    nodes,
    pods: [...pods, ...daemons],
    ...(pools && { pools }),
    ...(snapshot.volumes && { volumes: rebuilt(snapshot.volumes, nodes, storing) }),
  });
  const plane = new ControlPlane(cluster, behaviourOf(0));
  plane.stopUsersOfLost(snapshot.volumes?.keys() ?? []);
  plane.listener = (event, id) => {
    if (event === "preempted" && isOrphan(cluster.pod(id))) gone.push(cluster.pod(id).name);
  };
  plane.settle();
  if (deploySeed !== undefined) redeploy(cluster, deploySeed);
  const left = cluster.pods.filter(({ phase }) => phase !== "Gone");
  const moved = left.filter(({ generation }) => generation > 0);
  const down = [...moved, ...left.filter(({ awaitsDisk }) => awaitsDisk)].flatMap((pod) => {
    const [was, is] = [before, cluster].map(({ workloads }) => workloads[pod.owner ?? -1]);
    return was && is && is.ready.total < was.ready.total && isOutOfService(cluster, pod)
      ? is.name
      : [];
  });
  // For later questions, a replacement with a place is the pod itself.
  const settled = left.map((pod) => (pod.node === null ? pod : { ...pod, generation: 0 }));
  return {
    snapshot: { ...cluster.snapshot(), pods: settled },
    moved,
    gone,
    down: [...new Set(down)],
    overflows: overflowsBy(cluster, moved),
  };
}

/** Longhorn builds each removed replica again if one is left to copy: on a node without one, and rather in another zone. */
function rebuilt(
  volumes: readonly ReplicatedVolume[],
  nodes: readonly Node[],
  storing: readonly Node[],
): ReplicatedVolume[] {
  const present = new Map(nodes.map((node) => [node.name, node]));
  const open = storing.filter(({ isCordoned, isReady }) => isReady && !isCordoned);
  return volumes.map((volume) => {
    const replicas = volume.replicas.filter(({ node }) => present.has(node));
    const source = replicas.find(isHealthy);
    if (source === undefined) return volume;
    for (let left = volume.replicas.length - replicas.length; left > 0; left--) {
      const zones = replicas.map(({ node }) => present.get(node)?.labels[ZONE]);
      const free = open.filter(({ name }) => !replicas.some(({ node }) => node === name));
      const place = free.find(({ labels }) => !zones.includes(labels[ZONE])) ?? free[0];
      if (place !== undefined) replicas.push({ ...source, node: place.name });
    }
    return { ...volume, replicas };
  });
}

const total = (nodes: Snapshot["nodes"], some: readonly number[], key: string): number =>
  some.reduce((sum, id) => sum + (key === "nodes" ? 1 : (nodes[id]?.allocatable[key] ?? 0)), 0);

/** The pods that a new node has from the start. */
function daemonsOf(cluster: Cluster, { hasStaticPods, like, name }: NewNode, node: number): Pod[] {
  return cluster.podsOn(like).flatMap((id) => {
    const pod = cluster.pod(id);
    if (!isLive(pod) || pod.isTerminating || !belongsToNode(cluster, pod)) return [];
    if (!hasStaticPods && ownerOf(cluster, pod)?.kind === "Node") return [];
    // Operators give each such pod a budget of its own, which a copy must not satisfy.
    const spec = pod.spec.onDrain === "returns" ? { ...pod.spec, labels: {} } : pod.spec;
    return { ...pendingPod(`${pod.name}-${name}`, spec, pod.owner), node };
  });
}
