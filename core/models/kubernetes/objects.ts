import { globMatches, type Micros } from "../../kernel/index.js";

/** A cluster at one moment, with what its scheduler, eviction API and controllers look at. Plain data that never changes. */
export interface Snapshot {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly owners: readonly Owner[];
  readonly budgets: readonly Budget[];
  /** Those with labels that rules may select. Others have only the label with their name. */
  readonly namespaces: readonly { readonly name: string; readonly labels: Labels }[];
  /** Absent if no platform adds nodes. */
  readonly pools?: readonly NodePool[];
  /** In a live cluster, the replicas of each workload that wants pods and has none, by names such as "Deployment shop/web". Absent if there is none. */
  readonly podless?: Readonly<Record<string, number>>;
  /** The volumes whose data is on the disks of nodes. Absent if there is none. */
  readonly volumes?: readonly ReplicatedVolume[];
  /** Why the loss of a node may take a volume with it that `volumes` lacks, as a clause. */
  readonly volumeDoubt?: string;
  /** Those under way when the snapshot was taken. The model never ends one. Absent if there is none. */
  readonly rebuilds?: readonly Rebuild[];
  /** Absent without the metrics of pods. */
  readonly usage?: Usage;
}

/** One sample of the memory in use, in bytes. The scheduler doesn't look at it. */
export interface Usage {
  /** The time of its newest value, as the metrics API writes it; "" if that has none. */
  readonly at: string;
  /** By the name of the pod. A replacement is taken to use as much. */
  readonly pods: Readonly<Record<string, number>>;
  /** By the name of the node, what its own processes use beyond the memory that is reserved for them. */
  readonly nodes: Readonly<Record<string, number>>;
}

/** A volume of Longhorn. It works while a node serves one of its healthy replicas. */
export interface ReplicatedVolume {
  /** `namespace/name` of its claim, or its own name if it has none. */
  readonly name: string;
  readonly replicas: readonly Replica[];
  /** `ReadWriteMany`: a server of Longhorn attaches it, and not the nodes of its pods. */
  readonly isShared?: true;
}

export interface Replica {
  /** A name, so that it outlasts a change of the list of nodes. */
  readonly node: string;
  /** One that is `building` has no data yet. */
  readonly state: "healthy" | "building" | "failed";
  readonly isStopped: boolean;
}

/** Data that lacks a copy, and is getting it back from the nodes in `sources`. */
export type Rebuild = VolumeRebuild | CephRecovery;

/** Ceph spreads each volume over its nodes, so it recovers as a whole. */
export interface CephRecovery {
  readonly sources: readonly string[];
  /** A clause that names the cluster of Ceph. */
  readonly reason: string;
  /** False if the status of Ceph only fails to rule out a recovery. */
  readonly isCertain: boolean;
}

/** A volume of Longhorn that lacks a replica. */
export interface VolumeRebuild {
  readonly volume: string;
  /** The nodes with a healthy replica. */
  readonly sources: readonly string[];
  /** The nodes whose replica is being built, or has failed and will be. */
  readonly targets: readonly string[];
}

/** The values of Longhorn's setting `node-drain-policy`. */
export const NODE_DRAIN_POLICIES = [
  "block-if-contains-last-replica",
  "allow-if-replica-is-stopped",
  "always-allow",
  "block-for-eviction",
  "block-for-eviction-if-contains-last-replica",
] as const;

export type NodeDrainPolicy = (typeof NODE_DRAIN_POLICIES)[number];

/** Nodes of which a platform can make more. */
export interface NodePool {
  /** Such as "Karpenter's pool default". */
  readonly title: string;
  readonly nodes: readonly number[];
  /** An autoscaler adds a node for each pod without a place. A surge adds one to a zone, and only while the platform upgrades the pool. */
  readonly growth: "autoscaler" | "surge";
  /** What new nodes may have in all, with their number as `nodes`. Other resources have no limit. */
  readonly room: Quantities;
  /** It also makes nodes of other sizes than the present ones. */
  readonly choosesSizes?: true;
  /** The program that adds its nodes, if that runs in the cluster. It adds none while it has no ready pod. */
  readonly autoscaler?: Autoscaler;
  /** Why it may not grow after all, as a clause. */
  readonly doubt?: string;
  /** Why the platform itself doesn't replace some of the nodes, as clauses. */
  readonly holds?: readonly string[];
  /** Absent for a group of the Cluster Autoscaler, which upgrades nothing. */
  readonly upgrade?: PoolUpgrade;
}

export type Platform = "Karpenter" | "AKS" | "GKE" | "EKS" | "DOKS";

/** What the objects say about the upgrade of a pool. Only Karpenter has more than its name there. */
export interface PoolUpgrade {
  readonly platform: Platform;
  readonly name: string;
  /** The budgets for drift, as they are written. */
  readonly budgets?: readonly Readonly<Record<"nodes" | "schedule" | "duration", string>>[];
  /** After this time of a drain, the node goes with its pods. */
  readonly drainLimit?: Micros;
}

export type Autoscaler = "cluster-autoscaler" | "karpenter";

export type Labels = Readonly<Record<string, string>>;

/** By the name of the resource: `cpu` in thousandths of a core, the others in bytes or pieces. Each pod needs one of `pods`. */
export type Quantities = Readonly<Record<string, number>>;

export interface Requirement {
  readonly key: string;
  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
  readonly values: readonly string[];
}

/** All requirements must hold, so an empty selector selects everything. */
export type Selector = readonly Requirement[];

/** One of the selectors must match the node. They can ask for its name with the key `NODE_NAME`. */
export type NodeTerms = readonly Selector[];

/** No label can have this key. */
export const NODE_NAME = " name";

export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
}

export interface Toleration {
  /** "" for every key. */
  readonly key: string;
  /** Null for every value. */
  readonly value: string | null;
  /** Null for every effect. */
  readonly effect: Taint["effect"] | null;
  /** How long the pod stays on a node with a taint `NoExecute`; absent for ever. */
  readonly duration?: Micros;
}

export interface Node {
  readonly name: string;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly allocatable: Quantities;
  readonly isCordoned: boolean;
  /** Whether its kubelet starts and stops pods. The scheduler doesn't look at this, only at the taints that follow from it. */
  readonly isReady: boolean;
  /** It doesn't exist until its pool adds it. See `withSpareNodes`. */
  readonly isSpare?: boolean;
  /** For a node that is or was spare: the number of its pool, and that of the node which it is a copy of. */
  readonly copy?: { readonly pool: number; readonly of: number };
}

/** Pods with some labels, in the listed namespaces and those that `namespaceSelector` matches. */
export interface PodQuery {
  /** Null selects no pod. */
  readonly selector: Selector | null;
  readonly namespaces: readonly string[];
  readonly namespaceSelector: Selector | null;
}

export interface AffinityTerm extends PodQuery {
  readonly topologyKey: string;
}

/** A topology spread constraint with `DoNotSchedule`. */
export interface Spread {
  readonly selector: Selector | null;
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly honorsAffinity: boolean;
  readonly honorsTaints: boolean;
}

/** The rules by which the scheduler scores the nodes on which a pod fits. */
export interface Preferences {
  readonly nodes: readonly { readonly weight: number; readonly selector: Selector }[];
  /** Anti-affinity has a negative weight. */
  readonly pods: readonly (AffinityTerm & { readonly weight: number })[];
  /** The constraints with `ScheduleAnyway`. */
  readonly spread: readonly Pick<Spread, "maxSkew" | "selector" | "topologyKey">[];
}

export interface HostPort {
  readonly port: number;
  readonly protocol: string;
  /** `0.0.0.0` for all addresses. */
  readonly address: string;
}

/** A volume that is attached to the nodes of its pods. */
export interface Disk {
  /** That of its PersistentVolume. */
  readonly name: string;
  /** The resource that stands for its driver's limit, if any. Each pod requests one, but the pods of a node share it. */
  readonly resource: string | null;
  /** Only one node can attach it at a time. */
  readonly isSingleNode: boolean;
}

/** What a pod asks of the cluster. Equal pods should share one object, because rules are prepared once for each. */
export interface PodSpec {
  readonly namespace: string;
  readonly labels: Labels;
  readonly requests: Quantities;
  readonly priority: number;
  readonly mayPreempt: boolean;
  readonly tolerations: readonly Toleration[];
  /** The node selector and the required node affinity. */
  readonly nodeAffinity: readonly NodeTerms[];
  /** For each volume that is tied to some nodes, these nodes. */
  readonly volumes: readonly NodeTerms[];
  /** Claims with the mode `ReadWriteOncePod`. */
  readonly exclusiveClaims: readonly string[];
  /** Absent if it has none. */
  readonly disks?: readonly Disk[];
  /** The numbers of its volumes in `Snapshot.volumes`. Absent if it has none. */
  readonly replicated?: readonly number[];
  /** A claim that is being deleted, so that the scheduler binds no such pod. */
  readonly deletedClaim?: string;
  readonly ports: readonly HostPort[];
  readonly affinity: readonly AffinityTerm[];
  readonly antiAffinity: readonly AffinityTerm[];
  readonly spread: readonly Spread[];
  /** Absent if it has none. */
  readonly preferences?: Preferences;
  readonly hasEmptyDir: boolean;
  readonly gracePeriod: Micros;
  /** The least time until its probes let it be ready. Absent if they have no initial delay. */
  readonly startDelay?: Micros;
  /** Absent if no container has such a hook. */
  readonly preStop?: PreStop;
  /** Why it may have fewer places than these rules say, each as a clause such as "its claim db isn't in the inventory". */
  readonly doubts: readonly string[];
  /** Present if it runs this program. */
  readonly autoscaler?: Autoscaler;
  /** Why it may never leave its node. Absent if nothing holds it. */
  readonly holds?: readonly Hold[];
  /** Why an operator refuses each eviction, as a clause. */
  readonly evictionRefusal?: string;
  /**
   * What its operator does about a drain.
   *
   * - `migrates`: it is evicted only if it has another place, and serves until it is there
   * - `returns`: it belongs to its node, and is made again when that node is back
   * - `recreated`: it is made again on any node, although it has no controller
   */
  readonly onDrain?: "migrates" | "returns" | "recreated";
  /** Why the API creates no such pod, as a predicate such as `violates Pod Security "baseline" (hostPort)`. Only in a `next`. */
  readonly refusal?: string;
  /** The webhooks that must answer before the API creates it. Only in a `next`. */
  readonly gates?: readonly Gate[];
  /** The spec of its replacement, which has no `next` itself. Absent if the replacement is equal. */
  readonly next?: PodSpec;
}

/** What the `preStop` hooks of a pod do before its containers get SIGTERM. */
export interface PreStop {
  /** The longest sleep among them. */
  readonly sleep: Micros;
  /** One of them runs something else, which may take the whole grace period. */
  readonly isOpenEnded: boolean;
}

/** How long a pod takes to stop, if its containers take `time` after SIGTERM. The kubelet kills them after the grace period. */
export const stopTimeOf = ({ gracePeriod, preStop }: PodSpec, time: Micros): Micros =>
  Math.min(gracePeriod, (preStop?.sleep ?? 0) + time);

/** The spec with which a pod comes back after its deletion. */
export const replacementSpec = (spec: PodSpec): PodSpec => spec.next ?? spec;

/** An admission webhook that fails closed, and so refuses new pods while its Service has no ready pod. */
export interface Gate {
  readonly webhook: string;
  /** `namespace/name` */
  readonly service: string;
  readonly pods: PodQuery;
  /** Why it may not stop the pod after all, as a clause. */
  readonly doubt?: string;
}

/** Something outside of the model that decides whether a pod is evicted, or whether it is gone after its deletion. */
export interface Hold {
  readonly on: "eviction" | "deletion";
  /** A clause such as "it stays until its finalizer example.com/cleanup is removed". */
  readonly reason: string;
}

/** Whether a pod is being deleted, and may never be gone. */
export const isHeld = ({ isTerminating, spec }: Pod): boolean =>
  isTerminating && spec.holds?.some(({ on }) => on === "deletion") === true;

export interface Pod {
  /** `namespace/name`. A replacement has the name of the first pod, and a higher `generation`. */
  readonly name: string;
  readonly generation: number;
  readonly spec: PodSpec;
  /** What it takes on its node. During a resize that is more than its spec requests. */
  readonly requests: Quantities;
  /** Number of its node; null until it is bound. */
  readonly node: number | null;
  /** Number of its controller; null if nothing replaces it. */
  readonly owner: number | null;
  /** `Ended` is `Succeeded` or `Failed`. Pods that are `Gone` stay in the list, so that the others keep their numbers. */
  readonly phase: "Pending" | "Running" | "Ended" | "Gone";
  readonly isReady: boolean;
  /** It doesn't get ready by waiting: it crashes, fails its probe or lacks its image. */
  readonly isFailing: boolean;
  readonly isTerminating: boolean;
  /** Its `deletionTimestamp` since 1970, if a live cluster has listed one. */
  readonly deadlineMs?: number;
  /** When a pod of a live cluster began to start, since 1970. Absent if it is ready, or waits after an error. */
  readonly startingSinceMs?: number;
  /** A replacement that has yet to pass its `gates`. Once it has, it exists, and needs no webhook to be scheduled. */
  readonly isGated?: boolean;
  /** It waits for a node in the real cluster, perhaps for one of its `doubts`. Room in the model doesn't show that it will start. */
  readonly isStuck?: true;
  /** It is bound, but cannot start while another node holds one of its disks, or no node serves one of its volumes. */
  readonly awaitsDisk?: boolean;
  /** When it gets ready, is gone, or is deleted from a node that is down; null if nothing is under way. */
  readonly due: Micros | null;
}

/** The controller of pods. That of a static pod has the kind `Node`. See also `ownerKind`. */
export interface Owner {
  readonly kind: string;
  /** `namespace/name` */
  readonly name: string;
  /** The object whose replicas budgets count: the owner itself, or the Deployment of a ReplicaSet. Null if it isn't known. */
  readonly scale: { readonly name: string; readonly replicas: number } | null;
  /** A StatefulSet with `OrderedReady` makes a pod only when all with lower ordinals are ready. */
  readonly isOrdered: boolean;
  /** How long its fastest pod took to get ready. A new one may be faster. Absent if no status shows it. */
  readonly startTime?: Micros;
  /** A further replica may not start, because its pods have claims or its namespace has a quota. */
  readonly isConfined?: true;
  /** A DaemonSet of the group `apps` that the cluster doesn't have. */
  readonly isMissing?: true;
  /** A DaemonSet that a file lacks, although it lists others of that namespace. */
  readonly mayBeMissing?: true;
}

export interface Budget {
  /** `namespace/name` */
  readonly name: string;
  readonly namespace: string;
  readonly selector: Selector | null;
  /** `allowed` is for inputs that only say how many pods may be evicted now. */
  readonly limit: {
    readonly kind: "minAvailable" | "maxUnavailable" | "allowed";
    readonly value: number;
    readonly isPercent: boolean;
  };
  readonly alwaysEvictsUnready: boolean;
  /** `status.expectedPods`, which stands in for owners that aren't known. */
  readonly expectedPods: number | null;
  /** Why it may allow more than it says, as a clause such as "an operator changes it". */
  readonly doubt: string | null;
  /** An operator lifts it this long after a drain has asked. Only users can say so. */
  readonly releasedAfter?: Micros;
  /** Set if an operator owns it, and would undo a change. `rule` is a clause on what that operator does, if Orrery models it. */
  readonly operator?: { readonly rule: string | null };
  /** The failure domain of each pod, by its name. All pods of one domain may be away, while those of the others are ready. */
  readonly domains?: Readonly<Record<string, string>>;
  /** It covers a database of CloudNativePG, whose primary is this pod. See `withSwitchovers`. */
  readonly primary?: string;
  /** It covers an instance manager of Longhorn, which deletes it as this policy says. */
  readonly nodeDrainPolicy?: NodeDrainPolicy;
}

/** Whether Orrery knows all that the budget's operator does about a drain. */
export const isModelled = ({ doubt, operator }: Budget): boolean =>
  doubt === null && Boolean(operator?.rule);

/**
 * Marks the budgets that an operator lifts during a drain. `name` may have wildcards; the first rule that matches counts.
 * A budget whose operator is modelled stays as it is.
 */
export function withReleasedBudgets(
  snapshot: Snapshot,
  rules: readonly { readonly name: string; readonly after: Micros }[],
): Snapshot {
  const budgets = snapshot.budgets.map((budget) => {
    const rule = rules.find(({ name }) => globMatches(name, budget.name));
    return rule === undefined || isModelled(budget)
      ? budget
      : { ...budget, doubt: null, releasedAfter: rule.after };
  });
  return { ...snapshot, budgets };
}

/** A spec without rules, to be spread into others. */
export const PLAIN_SPEC: PodSpec = {
  namespace: "default",
  labels: {},
  requests: { pods: 1 },
  priority: 0,
  mayPreempt: true,
  tolerations: [],
  nodeAffinity: [],
  volumes: [],
  exclusiveClaims: [],
  ports: [],
  affinity: [],
  antiAffinity: [],
  spread: [],
  hasEmptyDir: false,
  gracePeriod: 30_000_000,
  doubts: [],
};

/** Returns a pod that waits for the scheduler. */
export function pendingPod(
  name: string,
  spec: PodSpec,
  owner: number | null = null,
  generation = 0,
): Pod {
  return {
    name,
    generation,
    spec,
    requests: spec.requests,
    node: null,
    owner,
    phase: "Pending",
    isReady: false,
    isFailing: false,
    isTerminating: false,
    due: null,
  };
}

/** The longest start of a pod: three times a Deployment's default `progressDeadlineSeconds`, which leaves time for large images. */
export const START_MS_MAX = 30 * 60_000;

/** Whether a pod takes room, or waits for it. */
export const isLive = ({ phase }: Pod): boolean => phase === "Pending" || phase === "Running";

/** The name of a pod for people. */
export const podTitle = ({ generation, name }: Pod): string =>
  generation === 0 ? name : `the replacement of ${name}`;
