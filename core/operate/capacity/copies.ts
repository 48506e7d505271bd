import { createGenerator, type Generator } from "../../kernel/index.js";
import {
  Cluster,
  chooseNode,
  Fit as Filters,
  findPreemption,
  isLive,
  type Misfit,
  nodesFor,
  type PodSpec,
  pendingPod,
  type Snapshot,
} from "../../models/kubernetes/index.js";
import type { Room } from "./forecast.js";

/** How many copies of a pod the scheduler binds without preemption. Lists have one item for each node. */
export interface Copies {
  readonly counts: readonly number[];
  /** Why a node takes no more; null if it does, because counting has stopped. */
  readonly misfits: readonly (Misfit | null)[];
  /** The nodes on which the first copy may be placed. */
  readonly first: readonly number[];
  /** Pods that the first copy would preempt, if it fits nowhere. */
  readonly victims: readonly string[];
  /** How many copies each resource is enough for, on the nodes that accept them. Null if other pods limit them too. */
  readonly rooms: readonly (Readonly<Record<string, number>> | null)[] | null;
}

/** Copies with rules about other pods are placed one by one, and each looks at all nodes. This bounds copies times nodes. */
const WORK_MAX = 50_000_000;
const COPIES_MAX = 150_000;

/** Pods that wait for a node come first. Terminating pods keep their room. Counting stops at `limit`. */
export function countCopies(
  snapshot: Snapshot,
  spec: PodSpec,
  seed: number,
  limit?: number,
): Copies {
  const cluster = new Cluster(snapshot, [spec]);
  const random = createGenerator(seed, "packing");
  snapshot.pods.forEach((pod, id) => {
    if (pod.node !== null || !isLive(pod) || pod.isTerminating) return;
    cluster.changePod(id, { node: chooseNode(cluster, pod, "emptiest", random) });
  });
  const first = nodesFor(cluster, spec);
  const preemption = first.length === 0 && limit !== 0 ? findPreemption(cluster, spec) : null;
  const victims = (preemption?.victims ?? []).map((id) => cluster.pod(id).name);
  const counts = cluster.nodes.map(() => 0);
  const copy = pendingPod("", spec);
  const isPlain = limit === undefined && needsOnlyRoom(cluster, spec);
  const rooms = cluster.nodes.map((): Record<string, number> | null => null);
  const before = new Filters(cluster, spec);
  for (const node of isPlain ? before.candidates.filter((each) => before.isWelcome(each)) : []) {
    const room = roomOn(cluster, spec, node);
    const count = Math.min(...Object.values(room));
    rooms[node] = room;
    counts[node] = count;
    const sum = Object.entries(spec.requests).map(([name, amount]) => [name, count * amount]);
    cluster.addPod({ ...copy, node, requests: Object.fromEntries(sum) });
  }
  const most = isPlain ? 0 : Math.min(limit ?? COPIES_MAX, WORK_MAX / counts.length);
  for (const node of bindCopies(cluster, spec, most, random)) {
    counts[node] = (counts[node] as number) + 1;
  }
  const filters = new Filters(cluster, spec);
  const misfits = counts.map((_, node) => filters.misfit(node));
  return { counts, misfits, first, victims, rooms: isPlain ? rooms : null };
}

/** What is counted after each loss. */
export interface Counting {
  readonly spec: PodSpec;
  /** Counting may stop at this number to save time, but not below. */
  readonly wanted: number;
  /** So many losses share the bound on the work. */
  readonly losses: number;
  readonly isSized: (node: number) => boolean;
}

/** How many copies fit into a cluster as it is, without new nodes. The caller must undo their placement. */
export function roomFor(
  cluster: Cluster,
  { isSized, losses, spec, wanted }: Counting,
  random: Generator,
): Room {
  if (needsOnlyRoom(cluster, spec)) {
    const filters = new Filters(cluster, spec);
    const open = filters.candidates.filter(
      (node) => isSized(node) && !cluster.node(node).isSpare && filters.isWelcome(node),
    );
    const counts = open.map((node) => Math.min(...Object.values(roomOn(cluster, spec, node))));
    return { pods: counts.reduce((sum, count) => sum + count, 0) };
  }
  const share = Math.min(COPIES_MAX, WORK_MAX / cluster.nodes.length) / losses;
  const most = Math.max(wanted, share);
  const nodes = bindCopies(cluster, spec, most, random);
  return { pods: nodes.filter(isSized).length, ...(nodes.length >= most && { isAtLeast: true }) };
}

function needsOnlyRoom(cluster: Cluster, spec: PodSpec): boolean {
  // Copies share their disks, so their requests don't add up.
  const hasClaims = spec.disks !== undefined || spec.deletedClaim !== undefined;
  return !hasClaims && spec.ports.length + cluster.rulesOf(spec).watches.length === 0;
}

/** Binds copies one by one, and returns the node of each. */
function bindCopies(cluster: Cluster, spec: PodSpec, most: number, random: Generator): number[] {
  const copy = pendingPod("", spec);
  const nodes: number[] = [];
  while (nodes.length < most) {
    const node = chooseNode(cluster, copy, "emptiest", random);
    if (node === null) break;
    cluster.addPod({ ...copy, node });
    nodes.push(node);
  }
  return nodes;
}

function roomOn(cluster: Cluster, { requests }: PodSpec, node: number): Record<string, number> {
  const amounts = cluster.amounts(requests);
  const rooms = cluster.resources.flatMap((name, i) => {
    const [free, request] = [cluster.free[node * amounts.length + i] ?? 0, amounts[i] ?? 0];
    return request > 0 ? [[name, Math.max(0, Math.floor(free / request))] as const] : [];
  });
  return Object.fromEntries(rooms);
}
