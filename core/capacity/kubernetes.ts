import { createGenerator, SECOND } from "../kernel/index.js";
import {
  Cluster,
  ControlPlane,
  chooseNode,
  isLive,
  misfitsOf,
  ownerOf,
  PLAIN_SPEC,
  type PodSpec,
  pendingPod,
  replacementSpec,
  type Snapshot,
} from "../kubernetes/index.js";
import type { Lack, Outcome, Unplaced } from "./forecast.js";

/** Takes all places of a node that is away, also from pods that tolerate every taint. */
const BLOCKER: PodSpec = {
  ...PLAIN_SPEC,
  namespace: "",
  requests: { pods: 1e9 },
  priority: Number.MAX_SAFE_INTEGER,
};

/** What becomes of the pods of a Kubernetes cluster without some nodes, as its scheduler and controllers decide. */
export class KubernetesPlaces {
  /** Pods without a place today. */
  readonly waiting: Unplaced;
  readonly #cluster: Cluster;
  readonly #plane: ControlPlane;

  constructor(snapshot: Snapshot, seed: number) {
    this.#cluster = new Cluster(snapshot, [BLOCKER]);
    this.#plane = new ControlPlane(this.#cluster, {
      choice: "emptiest",
      random: createGenerator(seed, "packing"),
      startTime: () => SECOND,
      stopTime: () => SECOND,
    });
    this.#plane.settle();
    this.waiting = this.#describe(this.#plane.waiting, 0);
  }

  /** The nodes are lost for good, so owners replace all their pods. */
  outcome(nodes: readonly number[]): Outcome {
    const [cluster, plane] = [this.#cluster, this.#plane];
    return plane.tentatively(() => {
      const first = cluster.pods.length;
      const pods = nodes.flatMap((node) => this.#movable(node));
      const notes = pods.map((id) => cluster.pod(id));
      const preempted: string[] = [];
      plane.listener = (event, id) => {
        if (event === "preempted") preempted.push(cluster.pod(id).name);
      };
      for (const node of nodes) plane.setReady(node, false);
      for (const node of nodes) this.#block(node);
      for (const id of pods) plane.remove(id);
      plane.settle();
      const waiting = plane.waiting.filter((id) => id >= first);
      return {
        moved: pods.length,
        unplaced: this.#describe(waiting, nodes.length),
        gone: notes.filter(({ owner }) => owner === null).map(({ name }) => name),
        preempted,
        doubts: notes.flatMap(({ name, spec }) =>
          replacementSpec(spec).doubts.map((each) => `${name}: ${each}`),
        ),
      };
    });
  }

  /** Empties the least used nodes one by one, and counts those that remain. Nodes with doubtful pods remain. */
  fewest(): number {
    const cluster = this.#cluster;
    const { random } = this.#plane.behaviour;
    const counts = cluster.nodes.map((_, node) => this.#movable(node).length);
    const order = [...counts.keys()].sort((a, b) => (counts[a] ?? 0) - (counts[b] ?? 0));
    return this.#plane.tentatively(() => {
      const needed = order.filter((node) => {
        const [mark, pods] = [cluster.mark, this.#movable(node)];
        for (const id of pods) {
          const { next } = cluster.pod(id).spec;
          cluster.changePod(id, {
            node: null,
            ...(next && { spec: next, requests: next.requests }),
          });
        }
        this.#block(node);
        const isEmpty = pods.every((id) => {
          const pod = cluster.pod(id);
          if (pod.spec.doubts.length > 0 || pod.spec.refusal !== undefined) return false;
          const place = chooseNode(cluster, pod, "fullest", random);
          cluster.changePod(id, { node: place });
          return place !== null;
        });
        if (!isEmpty) cluster.undo(mark);
        return !isEmpty;
      });
      return needed.length;
    });
  }

  #block(node: number): void {
    this.#cluster.addPod({ ...pendingPod("", BLOCKER), node, phase: "Running", isReady: true });
  }

  #movable(node: number): number[] {
    return this.#cluster.podsOn(node).filter((id) => {
      const pod = this.#cluster.pod(id);
      const kind = ownerOf(this.#cluster, pod)?.kind;
      return isLive(pod) && !pod.isTerminating && kind !== "DaemonSet" && kind !== "Node";
    });
  }

  #describe(ids: readonly number[], away: number): Unplaced {
    const pods = ids.map((id) => this.#cluster.pod(id));
    const lacks = new Map<PodSpec, Lack>();
    const reasons = new Map<string, { readonly reason: Lack; readonly pods: number }>();
    for (const { spec } of pods) {
      const reason = lacks.get(spec) ?? this.#lackOf(spec, away);
      lacks.set(spec, reason);
      const id = JSON.stringify(reason);
      reasons.set(id, { reason, pods: (reasons.get(id)?.pods ?? 0) + 1 });
    }
    return {
      pods: pods.map(({ name }) => name),
      reasons: [...reasons.values()].sort((a, b) => b.pods - a.pods),
    };
  }

  /** The most common misfit, rather one on nodes that the pod accepts, and not the taint of those that are away. */
  #lackOf(spec: PodSpec, away: number): Lack {
    if (spec.refusal !== undefined) return { kind: "rules", refusal: spec.refusal };
    const all = misfitsOf(this.#cluster, spec).filter(
      ({ detail }) => away === 0 || detail !== "node.kubernetes.io/unreachable",
    );
    const misfit = all.find(({ filter }) => !/^(?:cordon|taint|node-affinity)$/.test(filter));
    if (misfit === undefined) return { kind: "rules" };
    const { detail, filter } = misfit;
    if (filter === "resource") return { kind: "resource", resource: detail };
    return { kind: filter === "volume" ? "rules" : "apart", misfit: { filter, detail } };
  }
}
