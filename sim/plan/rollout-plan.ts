import { HOUR, type Micros } from "../../core/kernel/index.js";
import type { ControllerSettings } from "../../core/models/drain-controller/index.js";
import type { Node, Snapshot } from "../../core/models/kubernetes/index.js";
import type { NebraskaPolicy, ServiceProfile, ZoneTable } from "../../core/models/update/index.js";
import type { DriverPolicy } from "../../core/operate/rollout/index.js";
import type { InitialHosts } from "./initial-hosts.js";

/**
 * The programs that update the hosts: CoreOS's update_engine with a service like Nebraska, Zincati with the graph of Fedora
 * CoreOS, or Bottlerocket's updater.
 */
export type PlannedFamily = "coreos" | "fedora-coreos" | "bottlerocket";

/** A rollout of one release to the hosts of an inventory, with everything that decides how long it takes. */
export interface RolloutPlan {
  readonly hosts: readonly PlannedHost[];
  readonly family: PlannedFamily;
  /** The groups of the update service. Of their policies, only the throttle applies to Fedora CoreOS, and none to Bottlerocket. */
  readonly groups: readonly PlannedGroup[];
  /** Any text; "" for plain reboots. */
  readonly version: string;
  /** When the release is published: UTC, in µs since 1970. */
  readonly start: Micros;
  /** The release is installed on all hosts already, so only their reboots remain. */
  readonly staged: boolean;
  readonly profile: ServiceProfile;
  readonly reboots: RebootPolicy;
  readonly times: PlannedTimes;
  /** Time zones by name, besides UTC. */
  readonly zones: readonly { readonly name: string; readonly table: ZoneTable }[];
  /** Without `drains`: budgets as numbers of pods that may be away. `rolling` skips hosts while one is used up. */
  readonly budgets: readonly { readonly name: string; readonly allowed: number }[];
  /** The future ends here, whether all hosts are done or not. */
  readonly horizon: Micros;
  /** A controller that drains the hosts. It takes the place of `reboots`. */
  readonly drains?: PlannedDrains;
  /** `orrery rollout` begins the update of each host. It takes the place of the update service. */
  readonly driver?: DriverPolicy;
  /** The groups of hosts that must not be down as a whole, with the numbers of their hosts. */
  readonly protectedGroups?: readonly {
    readonly name: string;
    readonly hosts: readonly number[];
  }[];
  /** Shares of the updates after which a host is back with its old version, or not at all. */
  readonly fails?: { readonly rollbackPpm: number; readonly noBootPpm: number };
  /** The hosts as a running service knows them. Its policy then applies to every family. */
  readonly outset?: InitialHosts;
}

export interface PlannedDrains {
  readonly settings: ControllerSettings;
  /** The hosts, with the labels by which pools select them. */
  readonly nodes: readonly Node[];
  /** Null without pods. */
  readonly snapshot: Snapshot | null;
  /** A new host takes the place of the old one, so pods that the drain has left are deleted. */
  readonly replaces: boolean;
  /** Only this process restarts, so the pods of the host keep running. A `server` of k3s or RKE2 includes its member of etcd. */
  readonly restarts?: "kubelet" | "server";
  /** The platform upgrades its pools itself, so they surge, and their `holds` count. */
  readonly isByPlatform?: boolean;
  /** Until a pod on a node is ready, and until an evicted one is gone. */
  readonly podStart: PlannedSpan;
  readonly podStop: PlannedSpan;
  /** Something that the snapshot doesn't say turns out badly. See `Behaviour`. */
  readonly worry?: "failures-last" | "doubts-come-true" | "hooks-last" | "starts-last";
}

/** Whether a host has a member of etcd that does not count for the quorum. */
export const hasMemberDown = ({ isDown, isMember, isMemberDown }: PlannedHost): boolean =>
  isMember && (isDown === true || isMemberDown === true);

export interface PlannedHost {
  readonly name: string;
  /** Number of the update group. */
  readonly group: number;
  /** The version it runs; null if unknown, which counts as older than the release. */
  readonly version: string | null;
  readonly zone: string | null;
  /** Whether it runs a member of the cluster's etcd. */
  readonly isMember: boolean;
  /** Its member is down before the rollout, and stays so, even if the host is up. */
  readonly isMemberDown?: boolean;
  /** It is down before the rollout, and stays so. */
  readonly isDown?: boolean;
  /** Whether its controller takes it, if that is known. Some controllers also install a lower version. */
  readonly isDue?: boolean;
  /** The release is not for its OS, so it takes no part. */
  readonly hasOtherOs?: boolean;
  /** It installs the release, but never reboots. */
  readonly isPaused?: boolean;
  /** Budgets of its pods by number, each once for every pod. */
  readonly budgets: readonly number[];
}

export interface PlannedGroup {
  readonly name: string;
  readonly policy: NebraskaPolicy;
}

export interface RebootPolicy {
  /**
   * - `reboot`: each host reboots by itself
   * - `etcd-lock`: locksmith, which takes a lock first
   * - `rolling`: a controller reboots one host after the other
   */
  readonly strategy: "reboot" | "etcd-lock" | "rolling";
  /** Hosts that may hold the lock, or reboot for the controller, at the same time. */
  readonly max: number;
  /** As in locksmith's configuration; both "" without a window. */
  readonly windowStart: string;
  readonly windowLength: string;
  readonly zone: ZoneTable;
}

/** A time that differs from host to host: drawn evenly between two values. */
export type PlannedSpan = readonly [low: Micros, high: Micros];

/** How long things take that no policy decides. */
export interface PlannedTimes {
  /** From a host to the update service, and back. */
  readonly message: Micros;
  /** A request to etcd. It takes some hosts longer than others. */
  readonly etcd: PlannedSpan;
  readonly download: PlannedSpan;
  /** Writing the image to the other slot. */
  readonly install: PlannedSpan;
  /** Moving the host's work elsewhere before the reboot. */
  readonly drain: PlannedSpan;
  /** From the reboot until the host's services run again. */
  readonly reboot: PlannedSpan;
  /**
   * From then until the host gives up its place in the reboots. Without a health gate, locksmith takes 5 s, and a controller
   * no time.
   */
  readonly settle: Micros;
  /** What the other commands and the hooks of `orrery rollout` add to each host. Absent unless it was measured. */
  readonly steps?: Micros;
}

/** The clocks of a plan's machines show this when the release is published: hosts have checked for updates before. */
export const PUBLISHED_AT: Micros = 2 * HOUR;
