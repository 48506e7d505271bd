import type { Micros } from "../../kernel/index.js";
import type { Cluster } from "./cluster.js";
import { diskHolder } from "./disks.js";
import type { Obstacle } from "./drain.js";
import { budgetStatus } from "./eviction.js";
import { type Misfit, misfitsOf } from "./filters.js";
import { type GateWait, gateWaitOf } from "./gates.js";
import { podTitle } from "./objects.js";
import { growthDoubt } from "./pools.js";
import { lostVolumeOf, type ReplicaHold, replicaHoldOn } from "./replicas.js";

/** A pod without a place, and why it has none. Without `misfits`, `refusal` and a volume it waits for another pod of its StatefulSet. */
export interface Homeless extends Partial<GateWait> {
  readonly pod: string;
  readonly isReplacement: boolean;
  readonly misfits: readonly (Misfit & { readonly nodes: number })[];
  /** Why admission refuses it. See `PodSpec.refusal`. */
  readonly refusal?: string;
  /** It has a node, but another one holds this volume for that pod. */
  readonly heldVolume?: { readonly name: string; readonly node: string; readonly pod: string };
  /** It has a node, but no node serves this volume. */
  readonly lostVolume?: string;
}

/** An obstacle to a drain with names, and with its cause. */
export type Blocker = { readonly pod: string } & (
  | {
      readonly cause:
        | "empty-dir"
        | "daemon-set"
        | "daemon-set-missing"
        | "node-down"
        | "sleeps"
        | "skipped-late";
    }
  | {
      readonly cause: "no-controller";
      /** kubectl wants `--force`, although an operator makes the pod again. */
      readonly isRecreated?: true;
    }
  | {
      readonly cause: "too-late";
      /** The least time from the start of its node's drain until the pod is gone. */
      readonly goneAfter: Micros;
    }
  | { readonly cause: "operator"; readonly reason: string }
  | { readonly cause: "two-budgets"; readonly budgets: readonly string[] }
  | (BudgetBlock & {
      /** The budget can't count the replicas of its pods, or needs all of them. */
      readonly cause: "budget-uncounted" | "budget-needs-all";
    })
  | (BudgetBlock & {
      readonly cause: "unready-pods";
      readonly unready: readonly string[];
      /** Present if they are all just starting: the longest initial delay of their probes. */
      readonly startDelay?: Micros;
    })
  | (BudgetBlock & {
      readonly cause: "no-place" | "not-admitted" | "volume-held";
      readonly homeless: Homeless;
    })
  | (BudgetBlock & {
      /** Longhorn keeps the budget, because the node has replicas of these volumes. */
      readonly cause: "last-replica" | "any-replica";
      readonly volumes: readonly string[];
    })
  | (BudgetBlock & {
      /** Longhorn keeps the budget, because the drain leaves this user of the volume on the node. */
      readonly cause: "volume-attached";
      readonly volume: string;
      readonly user: string;
    })
);

interface BudgetBlock {
  readonly budget: string;
  readonly healthy: number;
  readonly desired: number;
  /** See `Budget.doubt`. */
  readonly doubt: string | null;
  /** See `Budget.operator`. */
  readonly operator?: { readonly rule: string | null };
}

export function homelessOf(cluster: Cluster, id: number): Homeless {
  const { generation, name, spec } = cluster.pod(id);
  const lostVolume = cluster.pod(id).awaitsDisk ? lostVolumeOf(cluster, cluster.pod(id)) : null;
  if (lostVolume !== null)
    return { pod: name, isReplacement: generation > 0, misfits: [], lostVolume };
  const holder = cluster.pod(id).awaitsDisk ? diskHolder(cluster, cluster.pod(id)) : null;
  if (holder !== null) {
    const other = cluster.pod(holder.id);
    const heldVolume = {
      name: holder.disk,
      node: cluster.node(other.node as number).name,
      pod: podTitle(other),
    };
    return { pod: name, isReplacement: generation > 0, misfits: [], heldVolume };
  }
  const { refusal } = spec;
  if (refusal !== undefined) return { pod: name, isReplacement: true, misfits: [], refusal };
  const wait = gateWaitOf(cluster, cluster.pod(id));
  if (wait !== null) return { pod: name, isReplacement: true, misfits: [], ...wait };
  const misfits = misfitsOf(cluster, spec);
  const existing = cluster.nodes.filter(({ isSpare }) => !isSpare).length;
  const fitsNowhere = misfits.reduce((sum, { nodes }) => sum + nodes, 0) === existing;
  return { pod: name, isReplacement: generation > 0, misfits: fitsNowhere ? misfits : [] };
}

/** Explains obstacles in the cluster's present state, in which nothing changes any more. */
export function blockersOf(cluster: Cluster, obstacles: readonly Obstacle[]): Blocker[] {
  const budgets = new Map<number, ReturnType<typeof budgetCause>>();
  return obstacles.flatMap((obstacle): Blocker | [] => {
    const pod = cluster.pod(obstacle.pod).name;
    if (obstacle.kind === "terminating") return { pod, cause: "node-down" };
    if (obstacle.kind === "no-controller" && cluster.pod(obstacle.pod).spec.onDrain !== undefined)
      return { pod, cause: obstacle.kind, isRecreated: true };
    if (obstacle.kind !== "refused") return { pod, cause: obstacle.kind };
    const { refusal } = obstacle;
    if (refusal.code === 500) {
      const names = refusal.budgets.map((id) => cluster.initial.budgets[id]?.name ?? "");
      return { pod, cause: "two-budgets", budgets: names };
    }
    if (refusal.budget === null) return { pod, cause: "operator", reason: refusal.reason };
    const policy = cluster.initial.budgets[refusal.budget]?.nodeDrainPolicy;
    const hold = policy && replicaHoldOn(cluster, cluster.pod(obstacle.pod).node as number, policy);
    // The user of the volume has its own cause, which may be less certain.
    if (hold?.kind === "attached" && obstacles.some((each) => each.pod === hold.pod)) return [];
    if (hold) return { pod, ...replicaCause(cluster, refusal.budget, hold) };
    const cause = budgets.get(refusal.budget) ?? budgetCause(cluster, refusal.budget);
    budgets.set(refusal.budget, cause);
    return { pod, ...cause };
  });
}

type WithoutPod<T> = T extends BudgetBlock ? Omit<T, "pod"> : never;

function blockOf(cluster: Cluster, id: number): BudgetBlock {
  const { desired, healthy } = budgetStatus(cluster, id);
  const { doubt = null, name = "", operator } = cluster.initial.budgets[id] ?? {};
  return { budget: name, healthy, desired, doubt, ...(operator && { operator }) };
}

function replicaCause(cluster: Cluster, id: number, hold: ReplicaHold): WithoutPod<Blocker> {
  const block = blockOf(cluster, id);
  if (hold.kind === "attached") {
    const user = podTitle(cluster.pod(hold.pod));
    return { ...block, cause: "volume-attached", doubt: null, volume: hold.volume, user };
  }
  const race = `Longhorn lifts it only if the last replica of ${hold.volumes[0]} stops before its pod starts again elsewhere`;
  const doubt = hold.isRace ? race : block.doubt;
  return { ...block, cause: hold.kind, doubt, volumes: hold.volumes };
}

function budgetCause(cluster: Cluster, id: number): WithoutPod<Blocker> {
  const block = blockOf(cluster, id);
  const { desired, doubt, healthy } = block;
  if (!budgetStatus(cluster, id).canCount) return { cause: "budget-uncounted", ...block };
  const missing = cluster.unready().filter((each) => {
    const pod = cluster.pod(each);
    // A ReplicaSet has already replaced a terminating pod. A StatefulSet waits for it, on a dead node for ever.
    const isKept = pod.owner !== null && cluster.initial.owners[pod.owner]?.kind === "StatefulSet";
    return (!pod.isTerminating || isKept) && cluster.rulesOf(pod.spec).budgets.includes(id);
  });
  const stuck = missing.map((each) => cluster.pod(each)).filter(({ isStuck }) => isStuck);
  // Later pods of a StatefulSet only wait for a refused one.
  const waiting =
    missing.find((each) => cluster.pod(each).spec.refusal !== undefined) ??
    missing.find((each) => gateWaitOf(cluster, cluster.pod(each)) !== null) ??
    missing.findLast((each) => cluster.pod(each).node === null && !cluster.pod(each).isStuck);
  if (missing.length === 0 || healthy + missing.length <= desired) {
    return { cause: "budget-needs-all", ...block };
  }
  // The stuck pods decide only if the budget would allow an eviction once they start.
  if (stuck[0] !== undefined && healthy + stuck.length > desired) {
    const unready = stuck.map(podTitle);
    const wait = `it waits for ${stuck[0].name}, which is Pending: ${stuck[0].spec.doubts[0]}`;
    return { cause: "unready-pods", ...block, doubt: doubt ?? wait, unready };
  }
  if (waiting !== undefined) {
    const homeless = homelessOf(cluster, waiting);
    if (homeless.refusal !== undefined) return { cause: "not-admitted", ...block, homeless };
    const growth = growthDoubt(cluster, cluster.pod(waiting).spec);
    return { cause: "no-place", ...block, doubt: doubt ?? growth, homeless };
  }
  const detached = missing.find((each) => cluster.pod(each).awaitsDisk);
  if (detached !== undefined) {
    return { cause: "volume-held", ...block, homeless: homelessOf(cluster, detached) };
  }
  const unready = missing.map((each) => podTitle(cluster.pod(each)));
  const delays = missing
    .map((each) => cluster.pod(each))
    .map(({ due, node, spec }) =>
      due !== null && cluster.node(node as number).isReady ? (spec.startDelay ?? 0) : 0,
    );
  const starting = delays.includes(0) ? {} : { startDelay: Math.max(...delays) };
  return { cause: "unready-pods", ...block, unready, ...starting };
}
