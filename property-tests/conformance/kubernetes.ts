import { readInventory } from "../../adapters/inventory/index.js";
import { createGenerator, SECOND } from "../../core/kernel/index.js";
import {
  Cluster,
  ControlPlane,
  chooseNode,
  drainToTheEnd,
  findPreemption,
  isLive,
  KUBECTL_DRAIN,
  nodesFor,
  type PodSpec,
  pendingPod,
  refusalOf,
  type Snapshot,
} from "../../core/models/kubernetes/index.js";
import type { Suite } from "./suite.js";
import { witnessFile } from "./witness.js";

/** What a real control plane was asked. `pod` is a pending pod, or the name of one that exists. */
export type Question =
  | { readonly ask: "fits-on" | "how-many"; readonly pod: object }
  | { readonly ask: "evict"; readonly pod: string }
  | { readonly ask: "drain"; readonly nodes: readonly string[] };

/** The parts of an answer that are no matter of chance. */
export interface Answer {
  readonly nodes?: readonly string[];
  /** Whether a pod that fits nowhere makes room. */
  readonly preempts?: boolean;
  readonly pods?: number;
  readonly code?: number;
  readonly drained?: boolean;
  /** The label `app` of pods without a place after a drain, and of those still on the nodes. */
  readonly pending?: readonly string[];
  readonly left?: number;
}

interface Recorded {
  readonly id: string;
  readonly objects: readonly object[];
  readonly question: Question;
  readonly answer: Omit<Answer, "left"> & {
    readonly preemptsOn?: string | null;
    readonly left?: readonly string[];
  };
}

/** The scheduler's filters, the eviction API and `kubectl drain`, against recorded answers. */
export const kubernetes: Suite = {
  name: "kubernetes",
  about: "where pods fit, how many, which may be evicted, and drains, against Kubernetes 1.34",
  run(dataDir, report) {
    for (const part of ["fit", "count", "evict", "drain"]) {
      const lines = witnessFile(dataDir, `kubernetes/${part}.jsonl`, report)?.trim().split("\n");
      for (const line of lines ?? []) {
        const { answer, id, objects, question } = JSON.parse(line) as Recorded;
        const { left, nodes, pending, preemptsOn } = answer;
        const expected: Answer = {
          ...answer,
          ...(nodes && { nodes: nodes.toSorted() }),
          ...(pending && { pending: pending.toSorted() }),
          ...(preemptsOn !== undefined && { preempts: preemptsOn !== null }),
          left: left?.length as number,
        };
        const actual = answerOf(objects, question);
        const keys = Object.keys(actual).filter((key) => key in expected);
        const text = (each: Answer): string => JSON.stringify(each, keys);
        report.compare(id, () => JSON.stringify(question), text(expected), text(actual));
      }
    }
  },
};

/** Answers a question about some objects, which are read as `orrery plan` reads them. */
export function answerOf(objects: readonly object[], question: Question): Answer {
  if (question.ask === "evict") {
    const cluster = new Cluster(snapshotOf(objects));
    const pod = cluster.pods.findIndex(({ name }) => name === question.pod);
    return { code: refusalOf(cluster, pod)?.code ?? 201 };
  }
  if (question.ask === "drain") return drain(new Cluster(snapshotOf(objects)), question.nodes);
  const cluster = new Cluster(snapshotOf([...objects, question.pod]));
  const { spec } = cluster.pod(cluster.pods.length - 1);
  if (question.ask === "how-many") return { pods: fill(cluster, spec) };
  const nodes = nodesFor(cluster, spec).map((node) => cluster.node(node).name);
  const preempts = nodes.length === 0 && findPreemption(cluster, spec) !== null;
  return { nodes: nodes.sort(), preempts };
}

export function snapshotOf(items: readonly object[]): Snapshot {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const read = readInventory(list, { file: "objects" });
  if (read.ok && read.value.kubernetes !== undefined) return read.value.kubernetes;
  throw new Error(read.ok ? "no objects" : read.diagnostics.map(({ found }) => found).join("\n"));
}

function fill(cluster: Cluster, spec: PodSpec): number {
  const pod = pendingPod("copy", spec);
  const random = createGenerator(1, "scheduler");
  for (let copies = 0; ; copies++) {
    const node = chooseNode(cluster, pod, "emptiest", random);
    if (node === null) return copies;
    cluster.addPod({ ...pod, node });
  }
}

function drain(cluster: Cluster, names: readonly string[]): Answer {
  const plane = new ControlPlane(cluster, {
    choice: "emptiest",
    random: createGenerator(1, "scheduler"),
    startTime: () => SECOND,
    stopTime: () => SECOND / 2,
  });
  const nodes = names.map((name) => cluster.nodes.findIndex((node) => node.name === name));
  const obstacles = drainToTheEnd(plane, nodes, KUBECTL_DRAIN);
  return {
    drained: obstacles.length === 0,
    pending: plane.waiting.map((pod) => cluster.pod(pod).spec.labels.app ?? "").sort(),
    left: nodes.flatMap((node) => cluster.podsOn(node)).filter((id) => isLive(cluster.pod(id)))
      .length,
  };
}
