import type { Cluster } from "./cluster.js";
import { workloadOf } from "./harms.js";
import type { NodeDrain } from "./node-drain.js";
import { isLive } from "./objects.js";

/** What drains mean for one workload. Each list has names of nodes. */
export interface WorkloadDrains {
  /** Such as "Deployment shop/web". */
  readonly name: string;
  /** Its pods before any drain, ready or not. */
  readonly replicas?: number;
  /** The nodes whose drain it blocks. */
  readonly blocks: readonly string[];
  /** Where that depends on chance, or on something unknown. */
  readonly mayBlock: readonly string[];
  /** Their drains leave it without a ready pod. */
  readonly interruptedBy: readonly string[];
}

type Lists = Record<Exclude<keyof WorkloadDrains, "name" | "replicas">, Set<string>>;

/** The workloads that block a drain or suffer from one. Those that block the most nodes come first, then those with the most replicas. */
export function byWorkload(cluster: Cluster, drains: readonly NodeDrain[]): WorkloadDrains[] {
  const pods = new Map(cluster.pods.map((pod) => [pod.name, pod]));
  const replicas = new Map<string, number>();
  for (const pod of cluster.initial.pods.filter((each) => isLive(each) && !each.isTerminating)) {
    const name = workloadOf(cluster, pod);
    replicas.set(name, (replicas.get(name) ?? 0) + 1);
  }
  const found = new Map<string, Lists>();
  const add = (name: string, list: keyof Lists, nodes: readonly string[]): void => {
    const lists = found.get(name) ?? {
      blocks: new Set(),
      mayBlock: new Set(),
      interruptedBy: new Set(),
    };
    found.set(name, lists);
    for (const node of nodes) lists[list].add(node);
  };
  for (const { blockers, held = [], interrupted, nodes, verdict } of drains) {
    const blame = (name: string, isSure: boolean, title?: string): void => {
      const pod = pods.get(name);
      if (pod === undefined) return;
      const own = cluster.nodes[pod.node ?? -1]?.name ?? "";
      add(
        title ?? workloadOf(cluster, pod),
        isSure ? "blocks" : "mayBlock",
        nodes.includes(own) ? [own] : nodes,
      );
    };
    for (const each of blockers) {
      // A node that is down is no fault of its workloads.
      if (each.cause === "node-down") continue;
      const isSure = verdict === "blocked" && !("doubt" in each && each.doubt !== null);
      if (each.cause === "volume-attached") blame(each.user, isSure);
      else if (!("volumes" in each)) blame(each.pod, isSure);
      else for (const name of each.volumes) blame(each.pod, isSure, `Volume ${name}`);
    }
    for (const { pod } of held) blame(pod, false);
    for (const name of interrupted) add(name, "interruptedBy", nodes);
  }
  return [...found]
    .map(([name, { blocks, interruptedBy, mayBlock }]) => ({
      name,
      replicas: replicas.get(name) ?? 0,
      blocks: [...blocks],
      mayBlock: [...mayBlock].filter((node) => !blocks.has(node)),
      interruptedBy: [...interruptedBy],
    }))
    .sort(
      (a, b) =>
        b.blocks.length - a.blocks.length ||
        b.mayBlock.length - a.mayBlock.length ||
        b.replicas - a.replicas,
    );
}
