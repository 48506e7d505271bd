/** Says why pods are not ready. One stuck pod often holds up others, and then the reader needs that one first. */
import {
  type Cluster,
  homelessOf,
  ownerOf,
  type Pod,
  selects,
} from "../../../core/models/kubernetes/index.js";
import { homelessText, listNames } from "../../../core/view/index.js";
import { selectsPod, type WorkloadSpec } from "../../scenario/index.js";
import type { Causes } from "./causes.js";
import type { PodWorker } from "./worker.js";

/** A pod that should be ready, and is not. */
export interface Unready {
  /** Its number in the control plane's model. */
  readonly id: number;
  readonly pod: Pod;
  readonly name: string;
  readonly workload: WorkloadSpec;
  /** Undefined unless a kubelet has it. */
  readonly worker: PodWorker | undefined;
}

/** One line for each workload. */
export function explainUnready(
  unready: readonly Unready[],
  cluster: Cluster,
  causes: Causes,
): string[] {
  const lines = new Map<WorkloadSpec, { readonly of: Unready; readonly text: string }>();
  for (const each of unready) {
    const { worker, workload } = each;
    if (worker === undefined || lines.has(workload)) continue;
    const { sandbox, state, obstacle, processes } = worker;
    const why = sandbox.isOpen
      ? (obstacle ?? causes.whyUnready(sandbox, state, processes))
      : "its node is down";
    const what = workload.kind === "Job" ? "does not complete" : "is not ready";
    lines.set(workload, { of: each, text: `${sandbox.name} ${what}, because ${why}` });
  }
  // A halted rollout leaves its node cordoned, which is no fault of the pod that waits for it.
  for (const each of cluster.nodes.some(({ isCordoned }) => isCordoned) ? [] : unready) {
    if (each.pod.node !== null || lines.has(each.workload)) continue;
    const why = homelessText(homelessOf(cluster, each.id));
    lines.set(each.workload, { of: each, text: `${each.name} has no node: ${why}` });
  }
  const awaitedBy = ({ worker, workload }: Unready): WorkloadSpec | undefined =>
    lines
      .keys()
      .find(
        (other) =>
          other !== workload &&
          worker !== undefined &&
          causes.awaitedBy(worker.sandbox).some((service) => selectsPod(service, other)),
      );
  const [first, later] = [[] as string[], [] as string[]];
  for (const { of, text } of lines.values()) {
    const awaited = awaitedBy(of);
    if (awaited === undefined) first.push(text, ...heldUpBy(of, unready, cluster));
    else later.push(`${text}; so it waits for ${awaited.name}`);
  }
  return [...first, ...later];
}

/** What Kubernetes itself holds back until this pod is ready. */
function heldUpBy(stuck: Unready, unready: readonly Unready[], cluster: Cluster): string[] {
  const { name, pod, workload } = stuck;
  const lines: string[] = [];
  const siblings = unready.filter(
    (each) => each.workload === workload && each !== stuck && !each.worker,
  );
  if (siblings.length > 0 && ownerOf(cluster, pod)?.isOrdered) {
    const names = listNames(siblings.map((each) => each.name));
    lines.push(
      `${names} ${siblings.length === 1 ? "waits" : "wait"} for ${name}, because the StatefulSet starts its pods in order`,
    );
  }
  const budget = cluster.initial.budgets.find(
    ({ namespace, selector }) =>
      namespace === workload.namespace && selects(selector, pod.spec.labels),
  );
  const guarded = cluster.pods.find(
    (other) =>
      other.owner === pod.owner &&
      other.isReady &&
      !other.isTerminating &&
      other.node !== null &&
      cluster.node(other.node).isCordoned,
  );
  if (budget !== undefined && guarded?.node != null)
    lines.push(
      `the drain of ${cluster.node(guarded.node).name} waits for ${name}, because the budget ${budget.name} allows no further eviction`,
    );
  return lines;
}
