import {
  isLive,
  type Labels,
  type Node,
  type Pod,
  type Replica,
  type ReplicatedVolume,
  type Snapshot,
} from "./objects.js";

/** The pod that runs the replicas and engines of a node. */
export const isInstanceManager = (labels: Labels): boolean =>
  labels["longhorn.io/component"] === "instance-manager";

/** The part of a `Cluster` that the index reads. */
interface Present {
  readonly initial: Snapshot;
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  node(id: number): Node;
  pod(id: number): Pod;
  podsOn(node: number): number[];
}

/** Finds the volumes of a node, and the nodes and pods of a volume. */
export class ReplicaIndex {
  readonly #numbers: ReadonlyMap<string, number>;
  readonly #byNode = new Map<string, number[]>();
  /** By volume, its pods in the snapshot. */
  readonly #users: number[][];
  readonly #cluster: Present;

  constructor(cluster: Present) {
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
