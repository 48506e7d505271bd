/** What the replicas of Longhorn's volumes decide: whether a volume works, and whether a node may be drained. */
import type { Cluster } from "./cluster.js";
import {
  isLive,
  type Labels,
  type NodeDrainPolicy,
  type Pod,
  type Replica,
  type ReplicatedVolume,
  type Snapshot,
} from "./objects.js";
import { namesText } from "./words.js";

/** The pod that runs the replicas and engines of a node. */
export const isInstanceManager = (labels: Labels): boolean =>
  labels["longhorn.io/component"] === "instance-manager";

/** Finds the volumes of a node, and the nodes and pods of a volume. */
export class ReplicaIndex {
  readonly #numbers: ReadonlyMap<string, number>;
  readonly #byNode = new Map<string, number[]>();
  /** By volume, its pods in the snapshot. */
  readonly #users: number[][];
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    const { nodes, pods, volumes = [] } = cluster.initial;
    this.#cluster = cluster;
    this.#numbers = new Map(nodes.map(({ name }, id) => [name, id]));
    this.#users = volumes.map(() => []);
    for (const { name } of nodes) this.#byNode.set(name, []);
    volumes.forEach(({ replicas }, id) => {
      for (const { node } of replicas) {
        const own = this.#byNode.get(node);
        if (own?.at(-1) !== id) own?.push(id);
      }
    });
    pods.forEach(({ spec }, id) => {
      for (const volume of spec.replicated ?? []) this.#users[volume]?.push(id);
    });
  }

  volume(id: number): ReplicatedVolume {
    const volume = this.#cluster.initial.volumes?.[id];
    if (volume === undefined) throw new RangeError(`no volume ${id}`);
    return volume;
  }

  /** The volumes with a replica on a node, in any state. */
  on(node: number): readonly number[] {
    return this.#byNode.get(this.#cluster.node(node).name) ?? [];
  }

  /** The pods that use a volume and have a node. */
  usersOf(volume: number): number[] {
    const { initial, pods } = this.#cluster;
    const all = [...(this.#users[volume] ?? [])];
    for (let id = initial.pods.length; id < pods.length; id++) {
      if (pods[id]?.spec.replicated?.includes(volume)) all.push(id);
    }
    return all.filter((id) => isLive(pods[id] as Pod) && pods[id]?.node !== null);
  }

  /** Whether it has had data, and no node serves that now. A new volume has no healthy replica until its first use. */
  isLost(volume: number): boolean {
    const healthy = this.volume(volume).replicas.filter(isHealthy);
    return healthy.length > 0 && !healthy.some(({ node }) => this.#serves(node));
  }

  /** Whether a node that stays in service has a healthy replica. */
  isProtected(volume: number): boolean {
    return this.volume(volume).replicas.some((replica) => {
      const node = this.#cluster.nodes[this.#numbers.get(replica.node) ?? -1];
      return isHealthy(replica) && node?.isReady === true && !node.isCordoned;
    });
  }

  /** Longhorn starts no instance manager on a cordoned node, so the replicas stop with the drain. */
  #serves(name: string): boolean {
    const cluster = this.#cluster;
    const node = this.#numbers.get(name);
    if (node === undefined || !cluster.node(node).isReady) return false;
    if (!cluster.node(node).isCordoned) return true;
    return cluster.podsOn(node).some((id) => {
      const pod = cluster.pod(id);
      return isInstanceManager(pod.spec.labels) && isLive(pod) && !pod.isTerminating;
    });
  }
}

export const isHealthy = ({ state }: Replica): boolean => state === "healthy";

/** The name of a volume without which a pod cannot run, and that no node serves. Null if it has none. */
export function lostVolumeOf(cluster: Cluster, { spec }: Pod): string | null {
  const lost = spec.replicated?.find((volume) => cluster.replicas.isLost(volume));
  return lost === undefined ? null : cluster.replicas.volume(lost).name;
}

/** Why Longhorn keeps the budgets of a cordoned node. */
export type ReplicaHold =
  | { readonly kind: "attached"; readonly volume: string; readonly pod: number }
  | {
      readonly kind: "last-replica" | "any-replica";
      readonly volumes: readonly string[];
      /** The replicas stop while their pods move, and Longhorn may or may not look in that moment. */
      readonly isRace: boolean;
    };

/** Null if Longhorn deletes the budgets. Follows `canDeleteInstanceManagerPDB` of longhorn-manager 5ddaa369. */
export function replicaHoldOn(
  cluster: Cluster,
  node: number,
  policy: NodeDrainPolicy,
): ReplicaHold | null {
  if (policy === "always-allow") return attachmentTo(cluster, node);
  // A replica runs as long as its volume is attached, so the attachment is the cause.
  if (policy === "allow-if-replica-is-stopped")
    return attachmentTo(cluster, node) ?? keptReplicas(cluster, node, policy);
  return keptReplicas(cluster, node, policy) ?? attachmentTo(cluster, node);
}

function attachmentTo(cluster: Cluster, node: number): ReplicaHold | null {
  for (const id of cluster.podsOn(node)) {
    const pod = cluster.pod(id);
    if (pod.spec.replicated === undefined || !isLive(pod) || pod.awaitsDisk) continue;
    const volumes = pod.spec.replicated.map((volume) => cluster.replicas.volume(volume));
    const attached = volumes.find(({ isShared }) => !isShared);
    if (attached !== undefined) return { kind: "attached", volume: attached.name, pod: id };
  }
  return null;
}

function keptReplicas(cluster: Cluster, node: number, policy: NodeDrainPolicy): ReplicaHold | null {
  const { replicas } = cluster;
  const { name } = cluster.node(node);
  const holdBy = (kind: "last-replica" | "any-replica", ids: readonly number[], isRace = false) =>
    ids.length === 0 ? null : { kind, volumes: ids.map((id) => replicas.volume(id).name), isRace };
  if (policy === "block-for-eviction") return holdBy("any-replica", replicas.on(node));
  const countsStopped = policy !== "allow-if-replica-is-stopped";
  // Longhorn also keeps a replica that has failed, because it may be salvaged.
  const isKept = ({ isStopped, node, state }: Replica): boolean =>
    node === name && state !== "building" && (countsStopped || !isStopped);
  const last = replicas
    .on(node)
    .filter((id) => !replicas.isProtected(id) && replicas.volume(id).replicas.some(isKept));
  if (countsStopped) return holdBy("last-replica", last);
  const having = (use: Use): number[] => last.filter((id) => useOf(cluster, id) === use);
  return holdBy("last-replica", having("lasts")) ?? holdBy("last-replica", having("moved"), true);
}

/** What has become of the pods of a volume that was attached in the snapshot. */
type Use = "lasts" | "moved" | "ended";

function useOf(cluster: Cluster, volume: number): Use {
  const users = cluster.replicas.usersOf(volume);
  if (users.some((id) => id < cluster.initial.pods.length)) return "lasts";
  if (users.length > 0) return "moved";
  const hadPod = cluster.initial.pods.some(
    (pod) => pod.node !== null && pod.phase !== "Ended" && pod.spec.replicated?.includes(volume),
  );
  return hadPod ? "ended" : "lasts";
}

/** A clause for each volume that is being rebuilt from a node. Its reboot would take another copy away. */
export function rebuildsFrom({ rebuilds = [] }: Snapshot, node: string): string[] {
  return rebuilds
    .filter(({ sources }) => sources.includes(node))
    .map(
      ({ targets, volume }) =>
        `the volume ${volume} needs this replica to rebuild the one on ${namesText(targets)}`,
    );
}
