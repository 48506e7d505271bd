import { createGenerator } from "../../kernel/index.js";
import {
  addedNodes,
  afterFailure,
  behaviourOf,
  belongsToNode,
  blockersOf,
  Cluster,
  ControlPlane,
  chooseNode,
  type DrainOptions,
  drainToTheEnd,
  Fit,
  growthDoubt,
  isDown,
  isHealthy,
  isLive,
  isOrphan,
  lacksRoom,
  type NodePool,
  nodesFor,
  overflowsBy,
  PLAIN_SPEC,
  type Pod,
  type PodSpec,
  pendingPod,
  poolDoubt,
  poolOf,
  replacementSpec,
  type Snapshot,
  unusedOn,
  usedBy,
  usedOn,
  type WorkloadLoss,
  watchWorkloads,
  withSpareNodes,
} from "../../models/kubernetes/index.js";
import { type Counting, roomFor } from "./copies.js";
import type { Batch, MemoryUse, Outcome, Unplaced } from "./forecast.js";
import { describeUnplaced } from "./unplaced.js";

/** Takes all places of a node that is away, also from pods that tolerate every taint. */
const BLOCKER: PodSpec = {
  ...PLAIN_SPEC,
  namespace: "",
  requests: { pods: 1e9 },
  priority: Number.MAX_SAFE_INTEGER,
};

/** How much of a resource the pods that can move need, and how much each host has for them. */
export interface Supply {
  readonly resource: string;
  readonly needed: number;
  readonly sizes: readonly number[];
}

/** What becomes of the pods of a Kubernetes cluster without some nodes, as its scheduler and controllers decide. */
export class KubernetesPlaces {
  /** Pods without a place today. */
  readonly waiting: Unplaced;
  readonly #cluster: Cluster;
  readonly #plane: ControlPlane;
  readonly #seed: number;
  readonly #asked: readonly PodSpec[];
  readonly #budgetGap: string | undefined;
  /** The cluster with the nodes that its pools can add, by how many nodes may be away. */
  readonly #growing = new Map<number, ControlPlane>();

  /** @param budgetGap - why the snapshot may lack budgets, as a clause */
  constructor(snapshot: Snapshot, seed: number, asked: readonly PodSpec[], budgetGap?: string) {
    this.#budgetGap = budgetGap;
    this.#asked = asked;
    this.#plane = settled(snapshot, asked);
    this.#cluster = this.#plane.cluster;
    this.#seed = seed;
    this.waiting = describeUnplaced(this.#cluster, this.#plane.waiting, { nodes: [] });
  }

  /** The nodes die. With `isDomain` they are a whole zone or rack, in which no pool can add a node either. */
  outcome(
    lost: readonly number[],
    { hasQuorum = true, isDomain = false, isLikelyOnly = false } = {},
    counting?: Counting,
  ): Outcome {
    const plane = this.#planeWithout(lost.length);
    const { cluster } = plane;
    const nodes = isDomain ? [...lost, ...copiesOf(cluster, lost)] : lost;
    const first = cluster.pods.length;
    const pods = lost.flatMap((node) => movable(cluster, node)).map((id) => cluster.pod(id));
    const grown = watchPools(cluster);
    const preempted: string[] = [];
    plane.listener = (event, id) => {
      if (event === "preempted") preempted.push(cluster.pod(id).name);
    };
    const { seen, workloads } = afterFailure(plane, { nodes, hasQuorum, isLikelyOnly }, () => {
      // Whether there is room for all shows only once somebody has removed the pods that hang on the dead nodes.
      const left = nodes.flatMap((node) => cluster.podsOn(node));
      for (const node of nodes) block(cluster, node);
      for (const id of left) if (!belongsToNode(cluster, cluster.pod(id))) plane.remove(id);
      plane.settle();
      const waiting = plane.waiting.filter((id) => id >= first);
      const pools = grown();
      const lostVolumes = volumesLostWith(cluster, lost);
      const crowding = new Set(
        specsOf(cluster, waiting).filter(
          (spec) => spec.refusal !== undefined || lacksRoom(cluster, spec),
        ),
      );
      return {
        ...(lostVolumes.length > 0 && { lostVolumes }),
        unplaced: describeUnplaced(cluster, waiting, { nodes, isDomain }),
        crowded: waiting.filter((id) => crowding.has(cluster.pod(id).spec)).length,
        preempted: [...preempted],
        doubts: [
          ...pods.flatMap(doubtsAbout),
          ...growthDoubts(cluster, pools, waiting),
          ...volumeDoubts(cluster.initial),
          ...overflowsBy(cluster, cluster.pods.slice(first)),
        ],
        ...(pools.length > 0 && { added: pools.map(({ title }) => title) }),
        ...(counting && {
          fit: roomFor(cluster, counting, createGenerator(this.#seed, "packing")),
        }),
      };
    });
    plane.listener = null;
    return {
      moved: pods.length,
      workloads: workloads.sort((a, b) => b.before - a.before),
      gone: pods.filter(isOrphan).map(({ name }) => name),
      ...seen,
      doubts: [...seen.doubts, ...this.#majorityDoubts(workloads)],
    };
  }

  /** Only its budget shows that a StatefulSet needs the majority that it has lost. */
  #majorityDoubts(losses: readonly WorkloadLoss[]): string[] {
    if (this.#budgetGap === undefined) return [];
    const members = new Map(this.#cluster.workloads.map(({ name, members }) => [name, members]));
    return losses
      .filter(({ after, fate }) => after > 0 && fate !== "stays-down")
      .filter(({ after, name }) => 2 * after <= (members.get(name) ?? 0))
      .map(({ name }) => `${name} loses its majority, and ${this.#budgetGap}`);
  }

  /** The likely course if the nodes are drained together, and return later. */
  update(nodes: readonly number[], options: DrainOptions): Batch {
    const plane = this.#planeWithout(nodes.length);
    const { cluster } = plane;
    const first = cluster.pods.length;
    const grown = watchPools(cluster);
    return plane.tentatively((): Batch => {
      plane.behaviour = behaviourOf(0);
      const watched = watchWorkloads(plane);
      const blockers = blockersOf(cluster, drainToTheEnd(plane, nodes, options));
      const waiting = plane.waiting.filter((id) => id >= first);
      const doubts = [
        ...growthDoubts(cluster, grown(), waiting),
        ...overflowsBy(cluster, cluster.pods.slice(first)),
      ];
      const interrupted = [...watched].flatMap(([{ name }, { wasDown }]) => (wasDown ? name : []));
      const batch: Batch = {
        hosts: nodes.map((node) => cluster.node(node).name),
        unplaced: describeUnplaced(cluster, waiting, { nodes }),
        ...(doubts.length > 0 && { doubts }),
        ...(interrupted.length > 0 && { interrupted }),
      };
      if (blockers.some((each) => !("doubt" in each) || each.doubt === null)) {
        return { ...batch, harm: "hangs" };
      }
      const mark = cluster.mark;
      // A replacement that is tied to its node starts there despite the cordon, and stops with the reboot.
      for (const id of nodes.flatMap((node) => cluster.podsOn(node))) {
        const isTied =
          id >= first && new Fit(cluster, cluster.pod(id).spec).candidates.length === 1;
        if (isTied) cluster.changePod(id, { isReady: false });
      }
      const down = [...watched].flatMap(([workload, struck]) =>
        isDown(cluster, struck) ? workload.name : [],
      );
      if (down.length > 0)
        return {
          ...batch,
          harm: "outage",
          down,
          interrupted: [...new Set([...interrupted, ...down])],
        };
      cluster.undo(mark);
      if (specsOf(cluster, waiting).some((spec) => lacksRoom(cluster, spec))) {
        return { ...batch, harm: "no-place" };
      }
      for (const node of nodes) plane.setCordoned(node, false);
      plane.settle();
      const isStuck =
        plane.waiting.some((id) => id >= first) ||
        cluster.pods.slice(first).some((pod) => pod.awaitsDisk && isLive(pod));
      return isStuck ? { ...batch, harm: "no-place" } : batch;
    });
  }

  /** @param request - the bytes of memory of the pod in question, or 0 */
  memoryUse(request: number): MemoryUse {
    const cluster = this.#cluster;
    const { usage } = cluster.initial;
    const nodes = [...cluster.nodes.keys()];
    const sum = (amountOn: (node: number) => number): number =>
      nodes.reduce((total, node) => total + amountOn(node), 0);
    const pods = nodes.flatMap((node) => movable(cluster, node)).map((id) => cluster.pod(id));
    const unrequested = pods.filter(({ requests }) => !requests.memory).map(({ name }) => name);
    if (usage === undefined) return { unrequested };
    const copiesOn = (node: number): number =>
      cluster.node(node).isCordoned
        ? 0
        : Math.max(0, Math.floor(unusedOn(cluster, node) / request));
    const sample = {
      at: usage.at,
      used: sum((node) => usedOn(cluster, node)),
      unsampled: pods.flatMap(({ name }) => (Object.hasOwn(usage.pods, name) ? [] : name)),
      ...(request > 0 && { fit: sum(copiesOn) }),
    };
    return { unrequested, sample };
  }

  /** The amounts with which `fewest` packs. */
  supplies(): Supply[] {
    const cluster = this.#cluster;
    const podsOn = cluster.nodes.map((_, node) =>
      movable(cluster, node).map((id) => cluster.pod(id)),
    );
    const used = podsOn.map((pods) => pods.reduce((sum, pod) => sum + usedBy(cluster, pod), 0));
    const inUse: Supply = {
      resource: "the memory in use",
      needed: cluster.initial.usage ? used.reduce((sum, bytes) => sum + bytes, 0) : 0,
      sizes: used.map((bytes, node) => bytes + Math.max(0, unusedOn(cluster, node))),
    };
    const requested = cluster.resources.map((resource, i, { length }) => {
      let needed = 0;
      const sizes = podsOn.map((pods, node) => {
        let size = Math.max(0, cluster.free[node * length + i] as number);
        for (const { requests, spec } of pods) {
          size += requests[resource] ?? 0;
          const least = Math.min(
            requests[resource] ?? 0,
            replacementSpec(spec).requests[resource] ?? 0,
          );
          // Beside another user, a shared disk needs no room.
          const shared = cluster
            .rulesOf(spec)
            .disks.filter(({ disk, users }) => disk.resource === resource && users.total > 1);
          needed += Math.max(0, least - shared.length);
        }
        return size;
      });
      return { resource, needed, sizes };
    });
    return [...requested, inUse];
  }

  /** Empties the least used nodes one by one, and counts those that remain. Nodes with doubtful pods, or a last replica, remain. */
  fewest(): number {
    const cluster = this.#cluster;
    const random = createGenerator(this.#seed, "packing");
    const counts = cluster.nodes.map((_, node) => movable(cluster, node).length);
    const order = [...counts.keys()].sort((a, b) => (counts[a] ?? 0) - (counts[b] ?? 0));
    return this.#plane.tentatively(() => {
      const gone = new Set<string>();
      const isLastReplica = (volume: number, node: number): boolean => {
        const { replicas } = cluster.replicas.volume(volume);
        const left = replicas.filter((each) => isHealthy(each) && !gone.has(each.node));
        return left.length > 0 && left.every((each) => each.node === cluster.node(node).name);
      };
      const needed = order.filter((node) => {
        if (cluster.replicas.on(node).some((volume) => isLastReplica(volume, node))) return true;
        const [mark, pods] = [cluster.mark, movable(cluster, node)];
        for (const id of pods) {
          const { next } = cluster.pod(id).spec;
          cluster.changePod(id, {
            node: null,
            ...(next && { spec: next, requests: next.requests }),
          });
        }
        block(cluster, node);
        const isEmpty = pods.every((id) => {
          const pod = cluster.pod(id);
          if (pod.spec.doubts.length > 0 || pod.spec.refusal !== undefined) return false;
          const place = withMemoryFor(cluster, pod, chooseNode(cluster, pod, "fullest", random));
          cluster.changePod(id, { node: place });
          return place !== null;
        });
        if (isEmpty) gone.add(cluster.node(node).name);
        else cluster.undo(mark);
        return !isEmpty;
      });
      return needed.length;
    });
  }

  #planeWithout(nodes: number): ControlPlane {
    const { initial } = this.#cluster;
    if (!initial.pools?.some(({ growth }) => growth === "autoscaler")) return this.#plane;
    // Indexing a cluster costs far more than one question, so similar numbers share one.
    const atOnce = 4 ** Math.ceil(Math.log2(nodes) / 2);
    return this.#growing.getOrInsertComputed(atOnce, () =>
      settled(withSpareNodes(initial, atOnce), this.#asked),
    );
  }
}

function settled(snapshot: Snapshot, asked: readonly PodSpec[]): ControlPlane {
  const plane = new ControlPlane(new Cluster(snapshot, [BLOCKER, ...asked]), behaviourOf(0));
  plane.settle();
  return plane;
}

/** The chosen node, or another one if the pod's memory in use would overflow it. */
function withMemoryFor(cluster: Cluster, pod: Pod, chosen: number | null): number | null {
  if (chosen === null || cluster.initial.usage === undefined) return chosen;
  const holds = (node: number): boolean => unusedOn(cluster, node) >= usedBy(cluster, pod);
  return holds(chosen) ? chosen : (nodesFor(cluster, pod.spec).find(holds) ?? null);
}

/** The volumes that no node serves, among those with a replica on these nodes. */
function volumesLostWith({ replicas }: Cluster, nodes: readonly number[]): string[] {
  const volumes = [...new Set(nodes.flatMap((node) => replicas.on(node)))];
  return volumes.filter((id) => replicas.isLost(id)).map((id) => replicas.volume(id).name);
}

export const volumeDoubts = ({ volumeDoubt }: Snapshot): string[] =>
  volumeDoubt === undefined ? [] : [volumeDoubt];

const copiesOf = (cluster: Cluster, nodes: readonly number[]): number[] =>
  cluster.nodes.flatMap(({ copy }, id) => (copy && nodes.includes(copy.of) ? id : []));

/** Returns a function that gives the pool of each node that has been added since. */
function watchPools(cluster: Cluster): () => NodePool[] {
  const earlier = new Set(addedNodes(cluster).map(({ name }) => name));
  return () =>
    addedNodes(cluster).flatMap((node) =>
      earlier.has(node.name) ? [] : (poolOf(cluster, node) ?? []),
    );
}

const specsOf = (cluster: Cluster, pods: readonly number[]): PodSpec[] => [
  ...new Set(pods.map((id) => cluster.pod(id).spec)),
];

function growthDoubts(
  cluster: Cluster,
  grown: readonly NodePool[],
  waiting: readonly number[],
): string[] {
  const more = specsOf(cluster, waiting).flatMap((spec) => growthDoubt(cluster, spec) ?? []);
  return [...new Set([...grown.flatMap(poolDoubt), ...more])];
}

function doubtsAbout({ name, spec }: Pod): string[] {
  const own =
    spec.onDrain === "migrates" ? ["its virtual machine can't migrate from a dead node"] : [];
  return [...replacementSpec(spec).doubts, ...own].map((doubt) => `${name}: ${doubt}`);
}

function block(cluster: Cluster, node: number): void {
  cluster.addPod({ ...pendingPod("", BLOCKER), node, phase: "Running", isReady: true });
}

function movable(cluster: Cluster, node: number): number[] {
  return cluster.podsOn(node).filter((id) => {
    const pod = cluster.pod(id);
    return isLive(pod) && !pod.isTerminating && !belongsToNode(cluster, pod);
  });
}
