import type { Misfit, NodeDrain, WorkloadLoss } from "../../models/kubernetes/index.js";
import type { FoundNodes } from "./found.js";
import type { Amounts, Manifest, Resource } from "./inventory.js";
import type { Growth } from "./timeline.js";

/** How a host is chosen among those with room for a pod. */
export const PACKINGS = {
  "first-fit": "the first host with room",
  "best-fit": "the host with the least left over",
  random: "any host with room",
  fgd: "the host whose GPUs stay most useful for the other pods (fragmentation gradient descent)",
} as const;

export type Packing = keyof typeof PACKINGS;

export type Domain = "host" | "rack" | "zone";

/**
 * How much of a forecast is computed. Searches need only some of it.
 *
 * - `verdict`: `fewest` counts all hosts, and `rolling.most` ends at the size that is asked for
 * - `room`: the same, and of the unlikely courses only those in which a drained pod may lack room
 */
export type Depth = "all" | "verdict" | "room";

/** What `orrery plan capacity` is asked. */
export interface CapacityQuestion {
  /** Size of a pod, by resource in its smallest unit: how many more fit? */
  readonly fit: Readonly<Record<string, number>> | null;
  /** A pod with its rules, instead of the size. */
  readonly manifest?: Manifest;
  /** Of which domains any one may be lost. */
  readonly lose: readonly Domain[];
  /** So many hosts are to be updated at the same time. */
  readonly down: number | null;
  readonly packing: Packing;
  /** Seed of the packing `random`. */
  readonly seed: number;
  /** Numbers of the hosts that are removed before anything is answered. */
  readonly without?: readonly number[];
  /** Hosts that are added before: copies of the hosts `like`, with the amounts of `size`. */
  readonly add?: readonly {
    readonly count: number;
    readonly size: Readonly<Record<string, number>>;
    readonly like?: readonly number[];
  }[];
  /** With it, all workloads of a Kubernetes cluster are deployed again after these changes, in the order that this seed draws. */
  readonly deploySeed?: number;
  readonly limits?: readonly CapacityLimit[];
}

/** What the user demands. The number of `fit` is a minimum, and the others are maximums. */
export type CapacityLimit =
  | { readonly kind: "outages" | "stays-down"; readonly workloads: number }
  | { readonly kind: "unplaced" | "fit"; readonly pods: number }
  | { readonly kind: "quorum" | "update" };

export interface JudgedLimit {
  /** The limit that was asked for. */
  readonly limit: CapacityLimit;
  /** False also if it is unknown. */
  readonly holds: boolean;
  /** Whether missing data could change the result. */
  readonly isUnknown: boolean;
  /** Absent if it holds. */
  readonly why?: string;
}

/** A change of hosts, and what it does to the pods. All other answers are about the cluster after it. */
export interface Resize {
  /** The names of the removed hosts. */
  readonly removed: readonly string[];
  /** The added hosts. */
  readonly added: readonly {
    /** The name of the new host. */
    readonly name: string;
    /** The host of which it is a copy. */
    readonly like: string;
  }[];
  /** Pods that had a place before, and can start nowhere now. */
  readonly unplaced: readonly string[];
  /** Workloads that are left without a ready pod, and StatefulSets that lose their majority and are below their budget. */
  readonly down: readonly string[];
  /** Pods without a controller, which nothing replaces. */
  readonly gone: readonly string[];
  /** Why pods may have no place after all. */
  readonly doubts: readonly string[];
  /** Volumes whose healthy replicas are all on the removed hosts. Absent if there is none. */
  readonly lostVolumes?: readonly string[];
  /** Present if all members of etcd are removed. */
  readonly lostQuorum?: true;
}

/** The hosts of one pool in one zone. */
export interface PoolUse extends Pick<HostUse, "zone" | "capacity" | "used"> {
  /** The name of the pool; null for hosts without one. */
  readonly pool: string | null;
  /** The number of its hosts in this zone. */
  readonly hosts: number;
}

/** How many more pods fit. */
export type Room = Pick<Fit, "pods" | "isAtLeast">;

/** The answer of `orrery plan capacity`. Amounts are in the units of `resources`, and in their order. */
export interface CapacityForecast {
  /** The version of this format. */
  readonly format: 1;
  /** How pods are placed. Other modes give other figures, so reports show it. */
  readonly mode: string;
  /** The rule of `--packing`. */
  readonly packing: Packing;
  /** The resources that are counted. */
  readonly resources: readonly Resource[];
  /** The size and use of each host. */
  readonly hosts: readonly HostUse[];
  /** Hosts of unknown size, which no answer counts. */
  readonly unsized: readonly string[];
  /** The number of pods. */
  readonly pods: number;
  /** Pods that have no place even with all hosts. */
  readonly waiting: Unplaced;
  /** The answer to `--fit`; null without it. */
  readonly fit: Fit | null;
  /** The answer for each domain of `--lose`. */
  readonly losses: readonly DomainLosses[];
  /** The answer to `--down`; null without it. */
  readonly rolling: Rolling | null;
  /** The fewest hosts that are enough. */
  readonly fewest: Fewest;
  /** For each resource, the free amount that cannot be used. */
  readonly stranded: readonly Stranded[];
  /** The parts of the input that no answer counts. */
  readonly leftOut: readonly string[];
  /** What the manifests in later files change. Absent if nothing. */
  readonly changes?: readonly string[];
  /** The size and use of each pool in each zone. */
  readonly pools?: readonly PoolUse[];
  /** Present for Kubernetes. */
  readonly memory?: MemoryUse;
  /** Present if the question changes the hosts. */
  readonly resize?: Resize;
  /** Present with `--find nodes`. All other fields are about the cluster with these nodes. */
  readonly found?: FoundNodes & {
    /** The command that gives this forecast without a search. */
    readonly command: string;
  };
  /** Present with `--growth`. All other fields are about today, with the nodes that `--find nodes` buys for today. */
  readonly growth?: Growth;
  /** Present if the question has limits. */
  readonly limits?: readonly JudgedLimit[];
  /** What the inventory lacks, and could change the answer. */
  readonly doubts?: readonly string[];
}

/** How far the requests for memory can be trusted. The lists leave out pods that are bound to their host. */
export interface MemoryUse {
  /** Pods that request no memory. Without a sample, every answer takes them to need none. */
  readonly unrequested: readonly string[];
  /** Present if the input has the metrics of pods. */
  readonly sample?: {
    /** Its time, or "". */
    readonly at: string;
    /** Bytes on all hosts. */
    readonly used: number;
    /** Pods that count with their requests. */
    readonly unsampled: readonly string[];
    /** For how many pods of the size in question the unused memory is enough. */
    readonly fit?: number;
  };
}

export interface HostUse {
  /** The name of the host. */
  readonly name: string;
  /** The zone; null if it is unknown. */
  readonly zone: string | null;
  /** The rack; null if it is unknown. */
  readonly rack: string | null;
  /** False if it is cordoned. */
  readonly isOpen: boolean;
  /** The amount of each resource that pods may request. */
  readonly capacity: Amounts;
  /** The amount that pods do request. */
  readonly used: Amounts;
  /** The free part that an average pod of this cluster can't use. See {@link Stranded}. */
  readonly stranded: Amounts;
  /** How many more pods of the size in question fit; null without a question. */
  readonly fit: number | null;
  /** In Kubernetes, why no more fit. */
  readonly misfit?: Misfit;
}

/** Pods without a place, and why. */
export interface Unplaced {
  /** The names of the pods. */
  readonly pods: readonly string[];
  /** In Kubernetes, those that their rules allow on some node, which is too full. Absent if there is none. */
  readonly crowded?: readonly string[];
  /** What most of them lack, first. */
  readonly reasons: readonly {
    /** What they lack. Where `fitsNewNode` is false, it is what an empty node would still refuse them for. */
    readonly reason: Lack;
    /** In Kubernetes, whether an empty copy of some node would take such a pod. None is added in a lost zone or rack. */
    readonly fitsNewNode?: boolean;
    /** How many pods lack it. */
    readonly pods: number;
  }[];
}

/** Why a pod has no place. */
export type Lack =
  /** The resource that is missing on most of the hosts which the pod accepts. */
  | { readonly kind: "resource"; readonly resource: string }
  /** No host has the labels that it needs, and no taints that it doesn't tolerate, or admission refuses it. */
  | { readonly kind: "rules"; readonly misfit?: Misfit; readonly refusal?: string }
  /** It must not share a host, rack or zone with others. */
  | { readonly kind: "apart"; readonly misfit?: Misfit };

/** How many more pods of one size fit. */
export interface Fit {
  /** The requests of one pod. */
  readonly size: Amounts;
  /** How many more pods fit. */
  readonly pods: number;
  /** How many hosts take how many pods, most pods first. */
  readonly spread: readonly {
    /** The pods that each of these hosts takes. */
    readonly pods: number;
    /** The number of such hosts. */
    readonly hosts: number;
  }[];
  /** What limits the number, most important first. */
  readonly limits: readonly FitLimit[];
  /** Hosts that take none because they are cordoned or tainted. */
  readonly closed: number;
  /** Name of the manifest, if the question had one. */
  readonly manifest?: string;
  /** How many pods the manifest asks for, if it says so. */
  readonly replicas?: number;
  /** For a DaemonSet, the hosts that have no room for its pod. */
  readonly full?: readonly string[];
  /** Present if admission is the limit: why it refuses the next pod, and for how many the hosts have room. */
  readonly admission?: {
    /** Why admission refuses the next pod. */
    readonly refusal: string;
    /** For how many pods the hosts have room. */
    readonly otherwise: number;
  };
  /** Why the manifest's pods may have fewer places. */
  readonly doubts?: readonly string[];
  /** In Kubernetes, the hosts on which the first pod may be placed. */
  readonly first?: readonly string[];
  /** In Kubernetes, the pods that the first one would preempt, if it fits nowhere. */
  readonly preempts?: readonly string[];
  /** Present if there were too many to count them all. */
  readonly isAtLeast?: true;
}

export interface FitLimit {
  readonly resource: string;
  /** Hosts on which it runs out first. */
  readonly hosts: number;
  /** How many pods would fit if only this resource had no end; null if nothing else limits them. */
  readonly otherwise: number | null;
}

/** What happens if any one host, rack or zone is lost. */
export interface DomainLosses {
  /** What is lost. */
  readonly domain: Domain;
  /** Worst first: a lost quorum, most workloads down, most pods without a place, then most pods to move. */
  readonly losses: readonly Loss[];
  /** Hosts whose rack or zone is unknown. */
  readonly unknown: number;
  /** Members of etcd. Absent if no host is known to be one. */
  readonly members?: number;
}

export interface Loss extends Outcome {
  readonly name: string;
  readonly hosts: number;
  /** The pool of a lost host. Absent for a rack or a zone, and for a host without a pool. */
  readonly pool?: string;
  /** Present if too few members of etcd are left. No pod is moved then. */
  readonly lostQuorum?: { readonly members: number; readonly left: number };
}

/** What becomes of the pods of some hosts. Only Kubernetes has the optional parts besides `fit`. */
export interface Outcome {
  /** Pods that need another place. Those bound to their host don't. */
  readonly moved: number;
  /** For the pod in question, once the others have moved. */
  readonly fit?: Room;
  /** In Kubernetes, those that have no place even after somebody has removed the pods of the dead nodes. */
  readonly unplaced: Unplaced;
  /** The number of those that lack room or are refused. The rules of the others let them run only on the lost hosts. */
  readonly crowded?: number;
  /** The workloads that suffer until somebody intervenes, those with most replicas first. */
  readonly workloads?: readonly WorkloadLoss[];
  /** For each node that is added to make room, the title of its pool. Absent if there is none. */
  readonly added?: readonly string[];
  /** Pods without a controller, which nothing replaces. */
  readonly gone?: readonly string[];
  /** Volumes that have no healthy replica elsewhere, whether a pod uses them or not. Absent if there is none. */
  readonly lostVolumes?: readonly string[];
  /** Pods of lower priority that have to make room. */
  readonly preempted?: readonly string[];
  /** Why pods may have no place after all. */
  readonly doubts?: readonly string[];
}

/** Hosts that are updated at the same time. */
export interface Batch {
  readonly hosts: readonly string[];
  readonly unplaced: Unplaced;
  /** In Kubernetes, why they cannot go. Absent if they can, also if replicas wait for their return. */
  readonly harm?: "hangs" | "outage" | "no-place";
  /** With `outage`, the workloads without a ready pod while the hosts are away. */
  readonly down?: readonly string[];
  /** The workloads that lose their last ready pod, if only for a time. Absent if there is none. */
  readonly interrupted?: readonly string[];
  /** Why it may turn out otherwise. */
  readonly doubts?: readonly string[];
}

/** How many hosts a rolling update may take at the same time. */
export interface Rolling {
  /** Present if no node of Kubernetes is ready. */
  readonly isAllDown?: true;
  /** Most hosts at once for which all pods still have a place, or in Kubernetes no batch has a `harm`; 0 if one is too many. */
  readonly most: number;
  /** The number of `--down`. */
  readonly asked: number;
  /** The worst batch of the size that was asked for. */
  readonly worst: Batch;
  /** In Kubernetes, the longest `interrupted` among the batches of that size. */
  readonly interrupted?: readonly string[];
  /** In Kubernetes, the hosts that cannot even go alone, and `most` for the others. Absent if there is none. */
  readonly needed?: {
    /** The batches of one host that fail. */
    readonly hosts: readonly Batch[];
    /** How many of the other hosts can go at once. */
    readonly mostOfOthers: number;
  };
  /** Members of etcd, and how many may be away without losing the quorum. Null if there are none. */
  readonly members: {
    /** The number of members. */
    readonly count: number;
    /** How many may be away at once. */
    readonly most: number;
  } | null;
  /** Hosts that can't be drained, because a disruption budget never lets one of their pods go. */
  readonly blocked: readonly {
    /** The name of the budget. */
    readonly budget: string;
    /** The hosts of its pods. */
    readonly hosts: readonly string[];
  }[];
  /** In Kubernetes, the drains that may not finish: of single hosts, and of batches whose hosts each drain alone. */
  readonly drains?: readonly NodeDrain[];
  /** Why pods may have no place after all. */
  readonly doubts?: readonly string[];
}

/** The fewest hosts of this inventory that are enough for the workload. */
export interface Fewest {
  /** So many are enough, if all pods may move. */
  readonly hosts: number;
  /** Fewer than this are never enough. */
  readonly bound: number;
  /** The resource that the bound comes from; null without pods. */
  readonly resource: string | null;
}

/**
 * Free resources that can't be used. A free amount on a host counts with the share of the cluster's pods that don't fit there, so
 * an amount on a host that no pod fits on counts in full.
 */
export interface Stranded {
  /** The name of the resource. */
  readonly resource: string;
  /** Its total amount. */
  readonly capacity: number;
  /** The amount that no pod requests. */
  readonly free: number;
  /** The part of `free` that cannot be used. */
  readonly stranded: number;
}
