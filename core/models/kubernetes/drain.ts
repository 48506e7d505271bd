import type { Cluster } from "./cluster.js";
import type { ControlPlane } from "./control-plane.js";
import type { Refusal } from "./eviction.js";
import { isLive, type Pod, type Selector, type Snapshot, type Taint } from "./objects.js";
import { ownerOf } from "./owners.js";
import { selects, tolerates } from "./selectors.js";

/** The flags of `kubectl drain`, whose code all controllers use. */
export interface DrainOptions {
  /** Evicts pods without a controller too. */
  readonly force: boolean;
  /** Evicts pods with an emptyDir too. */
  readonly deleteEmptyDirData: boolean;
  /** Deletes pods without asking their budgets. */
  readonly disableEviction: boolean;
  /** `--skip-wait-for-delete-timeout`: doesn't wait for pods that never finish terminating. */
  readonly skipsStuckPods: boolean;
  /** Only the pods that it matches are evicted. */
  readonly podSelector: Selector;
  /** Namespaces whose pods stay. */
  readonly spares: readonly string[];
  /** Pods that tolerate this taint stay. */
  readonly sparesTolerating?: Taint;
  /** With or without `--ignore-daemonsets`. If absent, even the pods of a missing DaemonSet are ignored. */
  readonly daemonSets?: "ignored" | "refused";
  /** Pods whose `deadlineMs` is earlier are skipped before any other filter. */
  readonly skipsBeforeMs?: number;
  /** `--grace-period=0`: the API server removes a pod without waiting for its kubelet. */
  readonly removesAtOnce?: true;
  /** One call of kubectl cordons all its nodes, and then drains one after another. */
  readonly isSequential?: true;
}

/** `kubectl drain --ignore-daemonsets` */
export const KUBECTL_DRAIN: DrainOptions = {
  force: false,
  deleteEmptyDirData: false,
  disableEviction: false,
  skipsStuckPods: false,
  podSelector: [],
  spares: [],
};

/** What keeps a pod on its node. */
export type Obstacle = { readonly pod: number } & (
  | {
      readonly kind:
        | "no-controller"
        | "empty-dir"
        | "daemon-set"
        | "daemon-set-missing"
        | "terminating";
    }
  | { readonly kind: "refused"; readonly refusal: Refusal }
);

/** A drain under way, as plain data. It knows only the pods that were on the node when it began. */
export interface Drain {
  readonly node: number;
  /** Pods that aren't evicted yet. Which comes first is chance in Kubernetes, so callers may reorder them. */
  waiting: number[];
  /** Pods that are evicted, but not gone. */
  leaving: number[];
  /** Obstacles that no retry removes. */
  readonly errors: Obstacle[];
}

/** Lists the pods to evict. If one needs a flag that is missing, none is evicted. The caller has cordoned the node. */
export function beginDrain(cluster: Cluster, node: number, options: DrainOptions): Drain {
  const pods = cluster
    .podsOn(node)
    .filter((id) => isDrained(cluster.initial, cluster.pod(id), options));
  const errors = pods.flatMap((id): Obstacle[] => {
    const pod = cluster.pod(id);
    if (!isLive(pod)) return [];
    const owner = ownerOf(cluster, pod);
    if (owner?.kind === "DaemonSet" && !owner.isMissing) return [{ pod: id, kind: "daemon-set" }];
    if (owner?.isMissing && options.daemonSets && !options.force)
      return [{ pod: id, kind: "daemon-set-missing" }];
    if (pod.spec.hasEmptyDir && !options.deleteEmptyDirData)
      return [{ pod: id, kind: "empty-dir" }];
    return pod.owner === null && !options.force ? [{ pod: id, kind: "no-controller" }] : [];
  });
  return { node, waiting: errors.length > 0 ? [] : pods, leaving: [], errors };
}

/** False for the pods that kubectl's pkg/drain/filters.go skips without an error. */
export function isDrained({ owners }: Snapshot, pod: Pod, options: DrainOptions): boolean {
  const { daemonSets, podSelector, skipsBeforeMs = 0, spares, sparesTolerating } = options;
  if (sparesTolerating && tolerates(pod.spec.tolerations, sparesTolerating)) return false;
  if (pod.deadlineMs !== undefined && pod.deadlineMs < skipsBeforeMs) return false;
  const owner = pod.owner === null ? undefined : owners[pod.owner];
  if (owner?.kind === "Node") return false;
  if (owner?.kind === "DaemonSet" && isLive(pod)) {
    if (daemonSets === undefined || (daemonSets === "ignored" && !owner.isMissing)) return false;
  }
  return selects(podSelector, pod.spec.labels) && !spares.includes(pod.spec.namespace);
}

/** The name of a pod, and the reason of one of its holds. */
export interface HeldPod {
  readonly pod: string;
  readonly reason: string;
}

export const heldText = ({ pod, reason }: HeldPod): string => `${pod}: ${reason}`;

/** Why a drain with these options may wait for a pod for ever. */
export function holdsOf(snapshot: Snapshot, pod: Pod, options: DrainOptions): HeldPod[] {
  const { holds } = pod.spec;
  if (holds === undefined || !isDrained(snapshot, pod, options)) return [];
  return holds
    .filter(({ on }) => !(on === "eviction" ? options.disableEviction : options.skipsStuckPods))
    .map(({ reason }) => ({ pod: pod.name, reason }));
}

/** The pods of a node for which kubectl wants `--force`, if their DaemonSets are really gone. */
export function doubtedDaemons(cluster: Cluster, node: number, options: DrainOptions): HeldPod[] {
  if (options.daemonSets === "refused" || options.force) return [];
  return cluster.podsOn(node).flatMap((id) => {
    const pod = cluster.pod(id);
    const owner = ownerOf(cluster, pod);
    if (!owner?.mayBeMissing || !isLive(pod) || !selects(options.podSelector, pod.spec.labels))
      return [];
    const reason = `its DaemonSet ${owner.name} isn't in the inventory, and kubectl needs --force if it is gone`;
    return { pod: pod.name, reason };
  });
}

/** One round of evictions. kubectl makes one every 5 s. Returns those that were refused. */
export function evictWaiting(plane: ControlPlane, drain: Drain, options: DrainOptions): Obstacle[] {
  const refused: Obstacle[] = [];
  drain.waiting = drain.waiting.filter((pod) => {
    if (options.disableEviction) plane.delete(pod);
    const refusal = options.disableEviction ? null : plane.evict(pod);
    if (refusal === null && options.removesAtOnce) plane.remove(pod);
    if (refusal === null) drain.leaving.push(pod);
    else refused.push({ pod, kind: "refused", refusal });
    if (refusal?.code === 500) drain.errors.push({ pod, kind: "refused", refusal });
    return refusal?.code === 429;
  });
  return refused;
}

/** kubectl asks this each second. Even after an error it waits for the other pods. */
export function drainStatus(
  cluster: Cluster,
  drain: Drain,
  options: DrainOptions,
): "under-way" | "done" | "failed" {
  const isSkipped = options.skipsStuckPods && !cluster.node(drain.node).isReady;
  drain.leaving = isSkipped ? [] : drain.leaving.filter((id) => cluster.pod(id).phase !== "Gone");
  if (drain.waiting.length + drain.leaving.length > 0) return "under-way";
  return drain.errors.length > 0 ? "failed" : "done";
}

/**
 * Cordons nodes and drains them, until nothing changes any more. Returns what is then in the way: nothing if all are drained.
 * A sequential drain stops at the first node that fails.
 *
 * @param order - changes the order in which the pods of a node are evicted; called when its drain begins
 */
export function drainToTheEnd(
  plane: ControlPlane,
  nodes: readonly number[],
  options: DrainOptions,
  order: (pods: number[]) => number[] = (pods) => pods,
): Obstacle[] {
  for (const node of nodes) plane.setCordoned(node, true);
  const turns = options.isSequential ? nodes.map((node) => [node]) : [nodes];
  for (const turn of turns) {
    const obstacles = drainAtOnce(plane, turn, options, order, turn === turns.at(-1));
    if (obstacles.length > 0) return obstacles;
  }
  return [];
}

function drainAtOnce(
  plane: ControlPlane,
  nodes: readonly number[],
  options: DrainOptions,
  order: (pods: number[]) => number[],
  isLast: boolean,
): Obstacle[] {
  const { cluster } = plane;
  const drains = nodes.map((node) => beginDrain(cluster, node, options));
  for (const drain of drains) drain.waiting = order(drain.waiting);
  for (;;) {
    const refused = drains.flatMap((drain) => evictWaiting(plane, drain, options));
    // The next node's turn doesn't wait for replacements to get ready.
    if (!isLast && drains.every((drain) => drainStatus(cluster, drain, options) === "done"))
      return [];
    if (plane.next !== Number.POSITIVE_INFINITY) {
      plane.advance(plane.next);
      continue;
    }
    for (const drain of drains) drainStatus(cluster, drain, options);
    return [
      ...drains.flatMap(({ errors }) => errors),
      ...refused.filter((each) => each.kind === "refused" && each.refusal.code === 429),
      ...drains.flatMap(({ leaving }) =>
        leaving.map((pod) => ({ pod, kind: "terminating" as const })),
      ),
    ];
  }
}
