import { clusterIdOf } from "../../core/checks/cluster/index.js";
import { type HostState, storedKey } from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import { decodeSemaphore, semaphoreKey } from "../../core/models/update/index.js";
import type { Network } from "../world/index.js";

type Run = NonNullable<NonNullable<HostState["member"]>["run"]>;
type V2Node = Run["stores"]["v2"]["root"];

/** The state of the etcd clusters in a run, from the states of the hosts and the links between them. */
export class EtcdView {
  readonly #hosts: readonly HostState[];
  readonly #nodes: readonly NodeIndex[];
  readonly #network: Network;
  /** Where to look first. */
  #lastWithQuorum: NodeIndex = -1;
  readonly #lastNodeOf = new Map<number, NodeIndex>();

  /** @param nodes - in ascending order, at least the hosts on which etcd runs */
  constructor(
    hosts: readonly HostState[],
    network: Network,
    nodes: readonly NodeIndex[] = [...hosts.keys()],
  ) {
    this.#nodes = nodes;
    this.#hosts = hosts;
    this.#network = network;
  }

  /** Returns the leaders that reach a quorum of their voters, none of which is in a later term. */
  leaders(): readonly NodeIndex[] {
    return this.#nodes.filter((node) => {
      const host = this.#hosts[node] as HostState;
      const raft = host.member?.run?.node;
      if (raft?.role !== "leader" || host.etcd?.serving !== true) return false;
      const voters = this.#votersOf(node);
      const loyal = voters.filter(
        (voter) => (this.#hosts[voter]?.member?.run?.node.term ?? 0) <= raft.term,
      );
      return this.#reachable(node, loyal) * 2 > voters.length;
    });
  }

  /** The highest term of a running member; 0 if none runs. */
  term(): number {
    return this.#nodes.reduce(
      (most, node) => Math.max(most, this.#hosts[node]?.member?.run?.node.term ?? 0),
      0,
    );
  }

  /** Whether any member reaches a quorum of its voters. */
  hasQuorum(): boolean {
    if (this.#reachesQuorum(this.#lastWithQuorum)) return true;
    this.#lastWithQuorum = this.#nodes.find((node) => this.#reachesQuorum(node)) ?? -1;
    return this.#lastWithQuorum >= 0;
  }

  /** Returns the members that reach a quorum of their voters. */
  withQuorum(): readonly NodeIndex[] {
    return this.#nodes.filter((node) => this.#reachesQuorum(node));
  }

  /** Returns the ids of the clusters in which a member reaches a quorum. */
  clustersWithQuorum(): ReadonlySet<string> {
    const clusters = new Set<string>();
    for (const node of this.#nodes) {
      const host = this.#hosts[node] as HostState;
      const cluster = host.member?.run?.clusterId;
      if (cluster === undefined || clusters.has(cluster) || !this.#reachesQuorum(node)) continue;
      clusters.add(cluster);
    }
    return clusters;
  }

  /** Returns the nodes whose disk belongs to a cluster, whether or not their member runs. */
  nodesOf(cluster: string): readonly NodeIndex[] {
    return this.#hosts.flatMap((host, node) => (clusterIdOf(host) === cluster ? [node] : []));
  }

  /** Returns the ids of the clusters with a leader that reaches a quorum. */
  clustersWithLeader(): ReadonlySet<string> {
    return new Set(
      this.leaders().flatMap((node) => this.#hosts[node]?.member?.run?.clusterId ?? []),
    );
  }

  /** Returns the voters in the configuration of the most advanced member. */
  voters(): readonly NodeIndex[] {
    const best = this.mostAdvanced();
    return best < 0 ? [] : this.#votersOf(best);
  }

  /** Returns the running member with the highest applied index; -1 if no member is running. */
  mostAdvanced(cluster: string | null = null): NodeIndex {
    let best = -1;
    let applied = -1;
    for (const node of this.#nodes) {
      const host = this.#hosts[node] as HostState;
      const run = host.etcd?.serving === true ? (host.member?.run ?? null) : null;
      if (run === null || (cluster !== null && run.clusterId !== cluster)) continue;
      if (run.stores.applied.index <= applied) continue;
      best = node;
      applied = run.stores.applied.index;
    }
    return best;
  }

  /**
   * Returns the number of hosts that hold a reboot lock, for each cluster with a running member. A cluster
   * has one lock for each group of locksmith.
   */
  lockHolders(): ReadonlyMap<string, number> {
    const holders = new Map<string, number>();
    for (const { member } of this.#hosts) {
      const cluster = member?.run?.clusterId;
      if (cluster === undefined || holders.has(cluster)) continue;
      const best = this.mostAdvanced(cluster);
      const root = this.#hosts[best]?.member?.run?.stores.v2.root;
      if (root !== undefined) holders.set(cluster, countHolders(root));
    }
    return holders;
  }

  /** Returns the value of a key in the v2 store of the most advanced member; null if it has none. */
  valueOf(key: string): string | null {
    const host = this.#hosts[this.mostAdvanced()];
    return host === undefined ? null : (storedKey(host, key)?.value ?? null);
  }

  #reachesQuorum(node: NodeIndex): boolean {
    if (this.#hosts[node]?.etcd?.serving !== true) return false;
    const voters = this.#votersOf(node);
    return voters.length > 0 && this.#reachable(node, voters) * 2 > voters.length;
  }

  #reachable(node: NodeIndex, voters: readonly NodeIndex[]): number {
    return voters.filter((voter) => {
      const host = this.#hosts[voter];
      if (host?.etcd?.serving !== true) return false;
      return (
        voter === node || (!this.#network.isDown(node, voter) && !this.#network.isDown(voter, node))
      );
    }).length;
  }

  /** Returns the nodes of the voters in a member's configuration; -1 for a voter without a host. */
  #votersOf(node: NodeIndex): readonly NodeIndex[] {
    const raft = this.#hosts[node]?.member?.run?.node ?? null;
    const ids = raft === null ? [] : raft.tracker.config.incoming;
    return ids.map((id) => {
      const last = this.#lastNodeOf.get(id) ?? -1;
      if (this.#hosts[last]?.member?.run?.id === id) return last;
      const found = this.#nodes.find((each) => this.#hosts[each]?.member?.run?.id === id) ?? -1;
      this.#lastNodeOf.set(id, found);
      return found;
    });
  }
}

const LOCK = semaphoreKey("").split("/").slice(1, -1);

/** Counts the holders of the locks of all groups in a v2 store. */
function countHolders(root: V2Node): number {
  const lock = LOCK.reduce<V2Node | undefined>((node, name) => node?.children?.get(name), root);
  const groups = [...(lock?.children?.get("groups")?.children?.values() ?? [])];
  const semaphores = [lock, ...groups].map((group) => group?.children?.get("semaphore"));
  return semaphores.reduce((count, node) => {
    const semaphore = node === undefined ? null : decodeSemaphore(node.shown.value ?? "");
    return count + (semaphore?.holders?.length ?? 0);
  }, 0);
}
