import type { Micros } from "../kernel/index.js";
import type { NebraskaPolicy } from "../models/update/index.js";
import type {
  Activity,
  AppSpec,
  Census,
  Change,
  ChannelSpec,
  Comparison,
  ForecastBand,
  GroupSpec,
  Progress,
  RebootGroupSpec,
  ReleaseProgress,
  ReleaseSpec,
  RolloutAction,
  RolloutStatus,
  Stop,
  Stray,
} from "../operate/update-server/index.js";

/** UTC, in µs since 1970. In a simulation, the simulated time. */
export type Instant = Micros;

/** What is behind the page: a real update service, a simulated cluster, or a rollout that is driven over SSH. */
export type DashboardMode = "service" | "simulation" | "driver";

/** Everything but single hosts. It is plain JSON, and its size doesn't depend on the number of hosts. */
export interface Overview {
  readonly mode: DashboardMode;
  readonly title: string;
  readonly now: Instant;
  /** The changes that this source makes for an admin. The page offers no others. */
  readonly changes: readonly Change["kind"][];
  readonly hasForecasts: boolean;
  /** What is wrong with the source itself, such as a full disk, in sentences. */
  readonly problems: readonly string[];
  readonly apps: readonly AppView[];
  /** The newest first. */
  readonly rollouts: readonly RolloutSummary[];
  readonly rebootGroups: readonly RebootGroupView[];
  /** The newest first, as is the activity. `at` is an `Instant` in both. */
  readonly strays: readonly StrayView[];
  readonly activity: readonly Activity[];
  /** Only in a simulation: the beginning of a command of `orrery ctl` for it, quoted for a shell. */
  readonly ctl?: string;
  /** Only in a simulation. */
  readonly cluster?: SimulatedCluster;
}

export interface AppView extends AppSpec {
  /** The newest version first. */
  readonly releases: readonly ReleaseView[];
  readonly channels: readonly ChannelView[];
  readonly groups: readonly GroupView[];
  /** The versions that no group gets. `at` is an `Instant`. */
  readonly stops: readonly (Stop & { readonly version: string })[];
}

export interface StrayView extends Omit<Stray, "others"> {
  /** The last hosts that were refused for this reason, the latest first. */
  readonly hosts: readonly string[];
  /** For `no-slot`: the hosts that have waited longest, each with its own reason. */
  readonly waits?: readonly {
    readonly host: string;
    readonly node: string | null;
    readonly reason: string;
    readonly since: Instant;
  }[];
  /** Why they are refused, without a full stop. */
  readonly sentence: string;
  /** What to do about it, in sentences. */
  readonly advice: string;
}

export interface ReleaseView extends ReleaseSpec {
  readonly createdAt: Instant;
  readonly createdBy: string;
  readonly approvedBy: string | null;
}

export interface ChannelView extends ChannelSpec {
  readonly releaseId: string | null;
  /** Ids of releases. */
  readonly floors: readonly string[];
}

export type Counts = Readonly<Record<ReleaseProgress, number>>;

export interface GroupView extends GroupSpec {
  /** Its name, with its processor if another group has the same name. */
  readonly label: string;
  /** The version that its hosts are offered; null if none is. */
  readonly version: string | null;
  readonly rollout: number | null;
  readonly counts: Counts;
  /** The oldest first, and the last is of now. Each holds until the next. */
  readonly versions: readonly { readonly at: Instant; readonly versions: Census["versions"] }[];
}

export interface RolloutSummary {
  readonly id: number;
  readonly appId: string;
  readonly groupId: string;
  readonly group: string;
  readonly version: string;
  readonly author: string;
  readonly startedAt: Instant;
  readonly status: RolloutStatus;
  readonly statusAt: Instant;
  readonly isStalled: boolean;
  /** How far it is, or why it has stopped and what to do. */
  readonly sentence: string;
  readonly counts: Counts;
  /** What an admin can do now. */
  readonly actions: readonly RolloutAction[];
}

export interface RolloutView extends RolloutSummary {
  /** The group's, as it is now. Null if the rollout is no longer the group's. */
  readonly policy: NebraskaPolicy | null;
  /** Empty without waves. */
  readonly waves: readonly WaveView[];
  /** The oldest first. `at` is an `Instant`, and `done` includes `doneBefore`. */
  readonly progress: readonly Progress[];
  /** Hosts that didn't need the release. */
  readonly doneBefore: number;
  /** Null until the planner has answered. It knows of no pause. */
  readonly band: ForecastBand | null;
  /** The first hosts on which the release has failed. */
  readonly failures: readonly HostRow[];
  /** Null in a driven rollout, whose hosts report no error codes. */
  readonly causes: Failures | null;
  readonly comparison?: Comparison;
  readonly activity: readonly Activity[];
}

/** A version with all its processors. */
export interface VersionView {
  readonly appId: string;
  readonly version: string;
  /** Null if no group has a rollout of it, and it is not stopped. */
  readonly status: RolloutStatus | null;
  /** How far it is, or why it has stopped. */
  readonly sentence: string;
  /** The hosts of the groups that are offered it. */
  readonly counts: Counts;
  /** Hosts that run exactly this version, in any group. */
  readonly running: number;
  /** The present ones, in the order of their stages. */
  readonly rollouts: readonly StagedRollout[];
  readonly causes: Failures;
  readonly comparison?: Comparison;
  /** What an admin can do now. */
  readonly actions: readonly RolloutAction[];
}

export interface StagedRollout extends RolloutSummary {
  /** Null comes last. */
  readonly stage: number | null;
  readonly soak: Micros;
}

/** Hosts whose last update has gone wrong. */
export interface FailureCounts {
  readonly hosts: number;
  /** Those that don't get the release again until an operator lets them. */
  readonly barred: number;
  /** Those that have fallen silent with it. */
  readonly silent: number;
}

/** The lists have the largest entries, the largest first. */
export interface Failures extends FailureCounts {
  readonly byCause: readonly (FailureCounts & {
    /** `silence`, `rollback`, `unknown`, or update_engine's error code. */
    readonly cause: string;
    /** The same as a clause. */
    readonly text: string;
    readonly platforms: readonly (readonly [platform: string, hosts: number])[];
  })[];
  readonly byPlatform: readonly (FailureCounts & {
    readonly platform: string;
    /** Hosts of the platform that have got the release, with these. */
    readonly tried: number;
    /** The platform's extra file, if the release lacks it and that explains a failure; else null. */
    readonly lacks: string | null;
  })[];
}

export interface WaveView {
  /** Of all hosts, with the earlier waves; in ppm. */
  readonly share: number;
  /** Null if the rollout has stopped before it. */
  readonly opensAt: Instant | null;
  /** The hosts that this wave adds. */
  readonly counts: Counts;
}

export interface RebootGroupView extends RebootGroupSpec {
  readonly holders: readonly {
    readonly host: string;
    readonly name: string;
    readonly since: Instant;
    /** The last event of its drain, as a clause. */
    readonly drain?: string;
  }[];
}

/** The fields by which hosts can be sorted. */
export const HOST_SORTS = [
  "name",
  "standing",
  "version",
  "group",
  "platform",
  "firstVersion",
  "address",
  "heardAt",
] as const;

export type HostSort = (typeof HOST_SORTS)[number];

/** A host may be `barred` from a release, be `refused` its reboot, or have an id that is `shared` by clones. */
export const HOST_MARKS = ["barred", "refused", "shared"] as const;

/** Hosts that meet all conditions, and their order. */
export interface HostFilter {
  readonly appId?: string | undefined;
  readonly groupId?: string | undefined;
  readonly standing?: ReleaseProgress | undefined;
  /** A part of the name, id, address or version, in any case. */
  readonly search?: string | undefined;
  readonly platform?: string | undefined;
  /** The version that they run. */
  readonly version?: string | undefined;
  /** Their update to this release has failed, or they have fallen silent with it. */
  readonly failedOn?: string | undefined;
  /** That of their last update, as in `Failures`; or `reported` for any but silence. */
  readonly cause?: string | undefined;
  readonly mark?: (typeof HOST_MARKS)[number] | undefined;
  /** They have not been heard of for so many hours. */
  readonly silentHours?: number | undefined;
  /** Default: `name`, which also orders hosts that are equal otherwise. */
  readonly sort?: HostSort | undefined;
  readonly order?: "ascending" | "descending" | undefined;
}

export interface HostQuery extends HostFilter {
  readonly offset: number;
  readonly limit: number;
}

export interface HostPage {
  /** All that match. */
  readonly total: number;
  readonly hosts: readonly HostRow[];
  /** The most common ones among all hosts, in the order of their names. */
  readonly platforms: readonly string[];
}

/** Ids of hosts, by application. */
export type HostIds = readonly { readonly appId: string; readonly hosts: readonly string[] }[];

export interface HostRow {
  readonly appId: string;
  readonly id: string;
  /** The alias, or else the id. */
  readonly name: string;
  readonly groupId: string;
  readonly group: string;
  readonly address: string;
  readonly version: string;
  /** Such as `vmware`; `unknown` if the host names none. */
  readonly platform: string;
  /** The version with which it was installed; "" if unknown. */
  readonly firstVersion: string;
  /** Several machines have its id. */
  readonly isShared: boolean;
  /** Why its last request for a reboot was refused, as a clause; null if it was not. */
  readonly refusal: string | null;
  readonly standing: ReleaseProgress;
  readonly heardAt: Instant | null;
  /** What the host does or why it waits, without a time and without a full stop. */
  readonly sentence: string;
  /** When that ends if nothing else happens. Null if it depends on other hosts or on an operator. */
  readonly until: Instant | null;
}

export interface HostView extends HostRow {
  /** The newest first. */
  readonly history: readonly { readonly at: Instant; readonly text: string }[];
  /** What an admin can do to it now. */
  readonly actions: readonly ("rename-host" | "forget-host" | "retry-host")[];
}

export interface SimulatedCluster {
  /** Simulated seconds per real second. */
  readonly speed: number;
  readonly hosts: readonly SimulatedHost[];
  /** Null without etcd. */
  readonly etcd: {
    readonly voters: number;
    readonly up: number;
    readonly leader: string | null;
  } | null;
  /** Those that have not ended, each with the button that ends it. */
  readonly faults: readonly { readonly text: string; readonly end: Button }[];
  /** Faults of the whole cluster. */
  readonly buttons: readonly Button[];
  /** Invariants that were violated, in sentences. */
  readonly violations: readonly string[];
}

export interface SimulatedHost {
  readonly name: string;
  readonly power: string;
  readonly version: string;
  /** Null if it runs no member. */
  readonly etcd: { readonly role: string; readonly term: number } | null;
  /** `state` is systemd's, such as `active` or `failed`. */
  readonly units: readonly { readonly name: string; readonly state: string }[];
  readonly buttons: readonly Button[];
}

/** A command of `orrery ctl`. */
export interface Button {
  readonly label: string;
  readonly words: readonly string[];
}
