import {
  blockersOf,
  type Cluster,
  type Homeless,
  homelessOf,
  interruptedBy,
  isOrphan,
  type Obstacle,
  type PodEvent,
  type PodSpec,
} from "../../core/models/kubernetes/index.js";
import type { Trouble, TroubledPod } from "../../core/operate/plan/index.js";

/** Collects what goes wrong with the pods in one future. */
export class DrainTroubles {
  /** Workloads that have lost their last ready pod. */
  readonly interrupted = new Set<string>();
  readonly #cluster: Cluster;
  readonly #found = new Map<string, Omit<Trouble, "ppm" | "pods"> & { pods: TroubledPod[] }>();
  /** By the name of a pod, the node that it last had to leave. */
  readonly #origins = new Map<string, number>();
  /** Looking at all nodes is costly, and the pods of one workload mostly lack the same. */
  readonly #homeless = new Map<PodSpec, Homeless>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  get all(): Omit<Trouble, "ppm">[] {
    return [...this.#found.values()];
  }

  add(kind: Trouble["kind"], node: number, pods: readonly TroubledPod[]): void {
    const key = `${kind} ${node}`;
    const known = this.#found.get(key);
    if (known !== undefined) known.pods.push(...pods);
    else this.#found.set(key, { kind, host: this.#cluster.node(node).name, pods: [...pods] });
  }

  /** The listener of a control plane. */
  readonly notice = (event: PodEvent, id: number): void => {
    const workload = interruptedBy(this.#cluster, event, id);
    if (workload !== null) this.interrupted.add(workload);
    if (event !== "evicted" && event !== "no-place") return;
    const { isGated, name: pod, node, spec } = this.#cluster.pod(id);
    if (node !== null) {
      this.#origins.set(pod, node);
      if (isOrphan(this.#cluster.pod(id)))
        this.add("lost", node, [{ pod, cause: "no-controller" }]);
      return;
    }
    const origin = this.#origins.get(pod);
    if (origin === undefined) return;
    // Webhooks come and go, so a wait for one isn't cached.
    const known = isGated ? undefined : this.#homeless.get(spec);
    const homeless = known ?? homelessOf(this.#cluster, id);
    if (!isGated) this.#homeless.set(spec, homeless);
    const { isLockedOut, misfits, refusal } = homeless;
    this.add("no-place", origin, [
      {
        pod,
        cause: "homeless",
        misfits,
        ...(refusal !== undefined && { refusal }),
        ...(isLockedOut && { isLockedOut }),
      },
    ]);
  };

  /** Explains obstacles at a moment at which pods may still be stopping. */
  explain(node: number, obstacles: readonly Obstacle[]): TroubledPod[] {
    const cluster = this.#cluster;
    const isSlow = ({ kind }: Obstacle) => kind === "terminating" && cluster.node(node).isReady;
    const blocking = obstacles.filter((each) => !isSlow(each));
    if (blocking.length > 0) return blockersOf(cluster, blocking);
    return obstacles.map(({ pod }) => ({ pod: cluster.pod(pod).name, cause: "stopping" }));
  }
}
