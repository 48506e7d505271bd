import { createGenerator } from "../kernel/index.js";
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
} from "../kubernetes/index.js";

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
  // Copies share their disks, so their requests don't add up.
  const hasClaims = spec.disks !== undefined || spec.deletedClaim !== undefined;
  const isPlain =
    limit === undefined &&
    !hasClaims &&
    spec.ports.length + cluster.rulesOf(spec).watches.length === 0;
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
  for (let copies = 0; copies < most; copies++) {
    const node = chooseNode(cluster, copy, "emptiest", random);
    if (node === null) break;
    cluster.addPod({ ...copy, node });
    counts[node] = (counts[node] as number) + 1;
  }
  const filters = new Filters(cluster, spec);
  const misfits = counts.map((_, node) => filters.misfit(node));
  return { counts, misfits, first, victims, rooms: isPlain ? rooms : null };
}

function roomOn(cluster: Cluster, { requests }: PodSpec, node: number): Record<string, number> {
  const amounts = cluster.amounts(requests);
  const rooms = cluster.resources.flatMap((name, i) => {
    const [free, request] = [cluster.free[node * amounts.length + i] ?? 0, amounts[i] ?? 0];
    return request > 0 ? [[name, Math.max(0, Math.floor(free / request))] as const] : [];
  });
  return Object.fromEntries(rooms);
}
