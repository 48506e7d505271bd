import type { Micros } from "../kernel/index.js";
import type { RolloutPolicy } from "../update/index.js";
import type {
  Activity,
  AppSpec,
  Census,
  Change,
  ChannelSpec,
  ForecastBand,
  GroupSpec,
  Progress,
  RebootGroupSpec,
  ReleaseSpec,
  RolloutAction,
  RolloutStatus,
  Standing,
  Stray,
} from "../update-server/index.js";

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
  readonly strays: readonly Stray[];
  readonly activity: readonly Activity[];
  /** Only in a simulation. */
  readonly cluster?: SimulatedCluster;
}

export interface AppView extends AppSpec {
  /** The newest version first. */
  readonly releases: readonly ReleaseView[];
  readonly channels: readonly ChannelView[];
  readonly groups: readonly GroupView[];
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

export type Counts = Readonly<Record<Standing, number>>;

export interface GroupView extends GroupSpec {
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
  readonly policy: RolloutPolicy | null;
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
  readonly activity: readonly Activity[];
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
  }[];
}

export interface HostQuery {
  readonly appId?: string | undefined;
  readonly groupId?: string | undefined;
  readonly standing?: Standing | undefined;
  /** A part of the name, id, address or version, in any case. */
  readonly search?: string | undefined;
  readonly offset: number;
  readonly limit: number;
}

/** Hosts in the order of their names. */
export interface HostPage {
  /** All that match. */
  readonly total: number;
  readonly hosts: readonly HostRow[];
}

export interface HostRow {
  readonly appId: string;
  readonly id: string;
  /** The alias, or else the id. */
  readonly name: string;
  readonly groupId: string;
  readonly group: string;
  readonly address: string;
  readonly version: string;
  readonly standing: Standing;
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
