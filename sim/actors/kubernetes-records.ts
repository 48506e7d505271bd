import type { Micros } from "../../core/kernel/index.js";
import type { ControllerFact, KubernetesFact } from "../../core/models/drain-controller/index.js";
import {
  blockersOf,
  type ControlPlane,
  homelessOf,
  type Obstacle,
  ownerOf,
  type PodEvent,
  podTitle,
} from "../../core/models/kubernetes/index.js";
import { blockerHelp, blockerText, formatDuration, homelessText } from "../../core/view/index.js";
import type { KubernetesSpec } from "../scenario/index.js";
import type { World } from "../world/index.js";

const NEVER = Number.POSITIVE_INFINITY;

/** What the invariants remember of a node. Times are those of the cluster's clock. */
interface Watch {
  /** `seq` of its last fact, which is the cause of the next; -1 if it has none. */
  last: number;
  isDrained: boolean;
  /** When a drain first failed since the last one that finished. */
  failedAt: Micros | null;
  /** What blocks its drain, as last recorded. */
  blocked: string;
}

/** Writes the facts of a Kubernetes cluster, and checks the invariants `drain-…`. */
export class KubernetesRecords {
  readonly #world: World;
  readonly #spec: KubernetesSpec;
  readonly #plane: ControlPlane;
  readonly #nodes: ReadonlyMap<string, number>;
  /** Since when a node holds the lock, until that has been reported. */
  readonly #lockedAt = new Map<number, Micros>();
  readonly #watches: readonly Watch[];
  /** The ready pods of each workload that has had one. */
  readonly #ready = new Map<string, Set<number>>();

  constructor(world: World, spec: KubernetesSpec, plane: ControlPlane) {
    this.#world = world;
    this.#spec = spec;
    this.#plane = plane;
    const { nodes, pods } = plane.cluster;
    this.#nodes = new Map(nodes.map(({ name }, node) => [name, node]));
    this.#watches = nodes.map(() => ({
      last: -1,
      isDrained: false,
      failedAt: null,
      blocked: "",
    }));
    for (const id of pods.keys()) this.#count(id);
    plane.listener = (event, id) => this.#ofPod(event, id);
    world.schedule(0, () => {
      for (const id of plane.waiting) this.#ofPod("no-place", id);
    });
  }

  lastOf(node: number): number {
    return this.#watch(node).last;
  }

  ofCluster(kind: "kubernetes.api-up" | "kubernetes.api-down"): void {
    this.#record(null, { kind });
  }

  ofNode(node: number, fact: KubernetesFact): void {
    const watch = this.#watch(node);
    watch.last = this.#record(node, fact, watch.last);
  }

  ofController(fact: ControllerFact, now: Micros): void {
    const node = this.#nodes.get(fact.node) as number;
    const watch = this.#watch(node);
    const { kind, node: _, ...fields } = fact;
    // Imported logs of real hosts have facts named `drain.…`, with other fields.
    const word = kind.slice("drain.".length).replace(/^(?=failed|finished)/, "drain-");
    this.ofNode(node, { kind: `kubernetes.${word}`, ...fields } as KubernetesFact);
    if (kind === "drain.lock-taken") {
      watch.isDrained = false;
      this.#lockedAt.set(node, now);
    } else if (kind === "drain.lock-released" || kind === "drain.lock-expired")
      this.#lockedAt.delete(node);
    else if (kind === "drain.finished" || kind === "drain.reboot-ordered") {
      Object.assign(watch, { isDrained: true, failedAt: null, blocked: "" });
    } else if (fact.kind === "drain.failed" && fact.next !== "reboot") {
      watch.failedAt ??= now;
      if (now - watch.failedAt >= this.#spec.stuckAfter) this.#reportDrain(node);
    }
  }

  /** Records what blocks a drain. A budget that only waits for a pod to get ready blocks nothing. */
  obstructed(node: number, obstacles: readonly Obstacle[]): void {
    const { cluster, next } = this.#plane;
    // A kubelet ends its pods at a time that the model does not know.
    const hasKubelets = this.#world.scenario.pods !== undefined;
    const open = obstacles.filter(({ kind }) => !hasKubelets || kind !== "terminating");
    const lasting = open.filter(
      (each) =>
        next === NEVER ||
        (each.kind === "refused" ? each.refusal.code === 500 : each.kind !== "terminating"),
    );
    const [blocker] = blockersOf(cluster, lasting.slice(0, 1));
    if (blocker === undefined) return;
    const { cause, pod } = blocker;
    const why = blockerText(blocker);
    const watch = this.#watch(node);
    if (watch.blocked === `${pod} stays: ${why}`) return;
    watch.blocked = `${pod} stays: ${why}`;
    const help = blockerHelp(blocker);
    this.ofNode(node, { kind: "kubernetes.drain-blocked", pod, cause, why, help });
  }

  /** Reports the nodes that have held their lock for too long. Returns when to check again. */
  checkLocks(now: Micros): Micros {
    let next = NEVER;
    for (const [node, lockedAt] of [...this.#lockedAt].sort(([a], [b]) => a - b)) {
      const due = lockedAt + this.#spec.stuckAfter;
      if (due > now) {
        next = Math.min(next, due);
        continue;
      }
      this.#lockedAt.delete(node);
      const { isReady, name } = this.#plane.cluster.node(node);
      if (isReady && !this.#watches[node]?.isDrained) this.#reportDrain(node);
      else this.#report("drain-lock-released", node, `${name} has held the reboot lock`);
    }
    return next;
  }

  #reportDrain(node: number): void {
    const { name } = this.#plane.cluster.node(node);
    this.#report("drain-finishes", node, `the drain of ${name} has been stuck`);
  }

  #report(invariant: "drain-finishes" | "drain-lock-released", node: number, what: string): void {
    const { at, invariants } = this.#world;
    const detail = `${what} for ${formatDuration(this.#spec.stuckAfter)}`;
    invariants.report(invariant, detail, [this.#spec.hosts[node] as number], at, this.lastOf(node));
  }

  #ofPod(event: PodEvent, id: number): void {
    const { cluster } = this.#plane;
    const { node } = cluster.pod(id);
    const pod = podTitle(cluster.pod(id));
    if (event === "no-place") {
      const why = homelessText(homelessOf(cluster, id));
      this.#record(null, { kind: "kubernetes.pod-pending", pod, why });
    } else if (event !== "created" && event !== "unready") {
      this.#record(node, { kind: "kubernetes.pod", pod, event });
    }
    const change = this.#count(id);
    if (change !== null) this.#record(null, change);
  }

  /** Returns a fact if the pod was the last ready one of its workload, or is the first again. */
  #count(id: number): KubernetesFact | null {
    const { cluster } = this.#plane;
    const pod = cluster.pod(id);
    const owner = ownerOf(cluster, pod);
    if (owner?.kind === "Node") return null;
    const workload = owner?.scale?.name ?? owner?.name ?? pod.name;
    const ready = this.#ready.get(workload);
    if (!pod.isReady || pod.isTerminating) {
      const wasLast = ready?.delete(id) === true && ready.size === 0;
      return wasLast ? { kind: "kubernetes.workload-down", workload } : null;
    }
    const wasDown = ready?.size === 0;
    this.#ready.set(workload, (ready ?? new Set<number>()).add(id));
    return wasDown ? { kind: "kubernetes.workload-up", workload } : null;
  }

  #record(node: number | null, { kind, ...data }: KubernetesFact, cause = -1): number {
    const host = node === null ? "" : this.#plane.cluster.node(node).name;
    return this.#world.record(host, kind, data, cause < 0 ? null : cause);
  }

  #watch(node: number): Watch {
    return this.#watches[node] as Watch;
  }
}
