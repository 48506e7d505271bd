import type { PodSpec, Snapshot, Taint, Toleration } from "../../models/kubernetes/index.js";

/** The hosts of a cluster and their work, as read from a file or a recording. All numbers are whole. */
export interface Inventory {
  /** What the amounts of hosts and pods are of, in their order. */
  readonly resources: readonly Resource[];
  readonly hosts: readonly InventoryHost[];
  readonly pods: readonly Pod[];
  readonly budgets: readonly DisruptionBudget[];
  /** What the input says and no answer considers, in words. */
  readonly leftOut: readonly string[];
  /** What the input is known to lack. Answers that depend on it are unknown. */
  readonly doubts?: readonly Doubt[];
  /** What else the input lacks. Answers name it, and are unknown only where a pod has a doubt about it. */
  readonly unchecked?: readonly Doubt[];
  /** What the manifests in later files change, in clauses. */
  readonly changes?: readonly string[];
  /** What Kubernetes decides by, if the input has its objects. Its nodes are the hosts, in their order. */
  readonly kubernetes?: Snapshot;
  /** Absent if the input shows none. */
  readonly startRisks?: readonly StartRisk[];
}

/**
 * What happens to a pod: it moves to another node, its node reboots, or a new node takes the place of that.
 * With `later`, it is evicted at a time that nobody chooses.
 */
export type Disruption = "move" | "reboot" | "new-node" | "later";

/** A workload that runs now, and may not after a disruption. */
export interface StartRisk {
  readonly workload: string;
  /** The names of the nodes with its ready pods. */
  readonly nodes: readonly string[];
  /** A clause such as "its ConfigMap shop/web doesn't exist". */
  readonly reason: string;
  readonly isSure: boolean;
  readonly causes: readonly Disruption[];
}

/** A pod that doesn't exist yet, from the manifest of a pod or a workload. */
export interface Manifest {
  readonly name: string;
  readonly spec: PodSpec;
  /** Absent if it states none. */
  readonly replicas?: number;
  /** Present if it wants one pod on each host that its rules allow. */
  readonly isDaemonSet?: true;
  /** How many such pods the API creates, and why it refuses the next, as a predicate. Absent if it has no limit. */
  readonly admitted?: { readonly pods: number; readonly refusal: string };
}

export interface Doubt {
  /** What may be missing: pods, rules for their places, rules for evictions, or the settings of an update controller. With `hosts`, a listed host may not exist. */
  readonly about: "hosts" | "pods" | "placement" | "evictions" | "policy";
  /** A clause such as "kubectl may not list pods". */
  readonly reason: string;
  /** The kind of objects that is missing, in lower case. A list of them in another file ends the doubt. */
  readonly kind?: string;
  /** Present if the role may not list the kind, and the kind protects no data and no quorum. */
  readonly isOptional?: true;
}

/**
 * One kind of resource. Amounts are in the smallest unit: `cpu` in thousandths of a core, `memory` and other sizes in bytes,
 * `gpu` in thousandths of a card, `pods` and the rest as a number of pieces.
 */
export interface Resource {
  /** Such as `cpu` or `memory`. */
  readonly name: string;
  /** The unit of its amounts. */
  readonly unit: "milli" | "bytes" | "pieces";
  /** Its name in Kubernetes, if that is another one: `nvidia.com/gpu` for `gpu`. */
  readonly alias?: string;
}

/** One amount for each resource of the inventory. */
export type Amounts = readonly number[];

export interface InventoryHost {
  readonly name: string;
  /** Update group, or "" if the input names none. */
  readonly group: string;
  /** All its groups of Ansible, which the rules of a driver may name. Absent if it has none besides `group`. */
  readonly groups?: readonly string[];
  /** Version of the OS; null if unknown. */
  readonly version: string | null;
  /** Name of the OS. Present only if the hosts have several. */
  readonly os?: string;
  readonly zone: string | null;
  readonly rack: string | null;
  /** Whether it runs a member of the cluster's etcd. */
  readonly isMember: boolean;
  /** False if new pods must not be placed on it (cordoned). */
  readonly isOpen: boolean;
  /** Present if the input says that it is down, or not ready. */
  readonly isDown?: true;
  /** Present if an annotation keeps its update operator from rebooting it. */
  readonly isPaused?: true;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** What pods may use; null if the input doesn't say. */
  readonly capacity: Amounts | null;
  /** Capacity of each GPU in thousandths, if pods may use parts of one. Absent if GPUs can't be shared. */
  readonly gpus?: readonly number[];
}

export interface Pod {
  /** `namespace/name`, or the name in inputs without namespaces. */
  readonly name: string;
  /** Number of its host; null if it has none. */
  readonly host: number | null;
  readonly requests: Amounts;
  /** One of its kind runs on every host (a DaemonSet, a static pod, a global unit), so it never moves. */
  readonly isBound: boolean;
  /** Numbers of the disruption budgets that cover it. */
  readonly budgets: readonly number[];
  readonly rules: PlacementRules;
}

/** Where a pod may run. */
export interface PlacementRules {
  /** Labels that its host needs, each with the accepted values; null for any. */
  readonly labels: readonly { readonly key: string; readonly values: readonly string[] | null }[];
  readonly tolerates: readonly Toleration[];
  /** Pods of the same set don't share a host, zone or rack. */
  readonly apart: readonly { readonly set: string; readonly domain: "host" | "zone" | "rack" }[];
}

export interface DisruptionBudget {
  readonly name: string;
  /** How many of its pods may be away at the same time. */
  readonly allowed: number;
}
