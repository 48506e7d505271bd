import type { Micros } from "../../kernel/index.js";
import type { MovedWorkload } from "../../models/kubernetes/index.js";
import type {
  DenialReason,
  HaltCause,
  InstanceStatus,
  ServiceProfile,
  ServiceState,
} from "../../models/update/index.js";
import type { Resident } from "../rollout/index.js";
import type {
  AppSpec,
  Arch,
  ChannelSpec,
  GroupSpec,
  RebootGroupSpec,
  ReleaseSpec,
  ServerSettings,
} from "./catalog.js";
import type { Change, ForecastBand } from "./change.js";

export interface ServerConfig {
  readonly profile: ServiceProfile;
  /** UTC time at which the machine's clock showed 0, in µs since 1970. */
  readonly epoch: Micros;
}

/**
 * `service` decides about updates. The rest is what people want to know about that, under the same ids. All times are those of
 * the machine's clock.
 */
export interface ServerState {
  readonly service: ServiceState;
  settings: ServerSettings;
  readonly apps: Map<string, AppRecord>;
  /** By number, the oldest first. Old ones that have ended are dropped. */
  readonly rollouts: Map<number, Rollout>;
  rolloutCount: number;
  readonly rebootGroups: Map<string, RebootGroup>;
  /** By host. Absent while there is none. */
  drains?: Map<string, Drain>;
  /** Absent until the first question `reboots`, which older logs lack. */
  rebootWatch?: RebootWatch;
  /** Absent while no node is known. */
  cluster?: KnownCluster;
  /** The oldest first. */
  readonly strays: Map<string, Stray>;
  /** The latest entries, the oldest first. */
  readonly activity: Activity[];
  /** Number of the last entry that the webhook has got. */
  notified: number;
  /** Time of the last tick. */
  tickedAt: Micros;
  /** Since when the service has run without a long break. A host's silence before then proves nothing. */
  listeningSince: Micros;
  /** When that break began. Breaks in short succession count as one. */
  breakSince?: Micros;
  /** By how much the epoch was last moved back, because the clock was ahead of UTC. Absent if it never was. */
  setBack?: Micros;
}

interface Created {
  readonly createdAt: Micros;
}

export interface AppRecord extends Created {
  /** Hosts that gave up their places, because they could not be drained. See `hasYielded`. Absent while there is none. */
  yielded?: Set<string>;
  spec: AppSpec;
  readonly releases: Map<string, ReleaseRecord>;
  readonly channels: Map<string, ChannelRecord>;
  readonly groups: Map<string, GroupRecord>;
  readonly hosts: Map<string, HostRecord>;
  /** By version, so for all processors. Absent until a release is stopped. */
  stops?: Map<string, Stop>;
  /** By host. Absent while there is none. */
  watches?: Map<string, NodeWatch>;
}

/** Why no group gets a release. It outlasts every change of groups and channels. */
export interface Stop {
  readonly status: "halted" | "aborted";
  readonly at: Micros;
  /** The name of the group in which it began; "" if an operator has named the release. */
  readonly group: string;
  /** For a floor: the version whose rollout it has halted. They are resumed together. */
  readonly onWayTo?: string;
  /** The payloads of its releases that were deleted. A tool may add the same again. */
  deleted?: readonly string[];
  /** Present while the return of silent hosts can end the halt. */
  rollCall?: RollCall;
  /** The hosts for whose nodes it has halted. Their return ends the halt. */
  readonly unready?: readonly string[];
}

/** The hosts that have fallen silent with a halted release. */
export interface RollCall {
  /** Each as of its last request. */
  readonly missing: Map<
    string,
    { readonly heardAt: Micros; readonly bootMarks: string; readonly updatingTo: string | null }
  >;
  /** Those that have returned in the same boot. */
  readonly returned: Set<string>;
}

export interface ReleaseRecord extends Created {
  spec: ReleaseSpec;
  readonly createdBy: string;
  /** Null while it waits for approval. */
  approvedBy: string | null;
  /** No host is offered it, because its files are missing or unusable. */
  isWithheld?: boolean;
  wasDownloaded?: true;
  /** Those since the last download that worked, with the first of their hosts. */
  failedDownloads?: { readonly since: Micros; attempts: number; readonly hosts: string[] };
}

/** Its release is that of the service's channel. */
export interface ChannelRecord extends Created {
  spec: ChannelSpec;
  /** By the id of the release. */
  readonly floors: Map<string, Created & { readonly reason: string }>;
}

/** Its channel and its policy are those of the service's group. */
export interface GroupRecord extends Created {
  spec: Omit<GroupSpec, "channelId" | "policy">;
  /** Number of the rollout of its channel's release; null if that has none. */
  rollout: number | null;
  /** The last earlier release whose rollout was done. The group returns to it after an abort. */
  provenRelease: string | null;
  /** The oldest first. There is one for each change, and older ones are thinned out. */
  readonly censuses: Census[];
  /** How long the latest updates took from the grant to the installation, and from there to the next check with the release. */
  readonly observed: { readonly install: Micros[]; readonly reboot: Micros[] };
}

/** The hosts of a group that were heard of within a day. */
export interface Census {
  readonly at: Micros;
  /** The newest version first. Beyond the most common ones, the rest counts as version "". */
  readonly versions: readonly (readonly [version: string, hosts: number])[];
  /** The same hosts by status and version. */
  readonly statuses: readonly (readonly [InstanceStatus | null, version: string, hosts: number])[];
}

export interface HostRecord extends Created {
  /** "" without one. */
  alias: string;
  /** An operator chose the alias, so the one that the host sends is ignored. */
  isRenamed: boolean;
  address: string;
  /** Time of its last request. The service's `lastCheck` may be five minutes older. */
  heardAt: Micros;
  /** Why its last check was denied. */
  denial: DenialReason | null;
  /** Why its last request for a reboot was refused. */
  refusal: string | null;
  /** For Zincati, which sends no boot ID: how often the host is thought to have rebooted. */
  boots: number;
  /** How many grants in a row the host has got without getting further. */
  offers: number;
  /** See `historyOf`. */
  history: string;
  /** Flatcar's `oem`, or Zincati's `platform`, such as `vmware`. */
  platform?: string;
  /** The version with which it was installed; Omaha's `alephversion`. */
  firstVersion?: string;
  /** When it last completed an update. */
  updatedAt?: Micros;
  /** The ends of its last boot IDs, the newest last. */
  bootMarks?: string;
  /** Its current series of boots that no update explains, with the times at which the first and the last showed. */
  unexpectedBoots?: { readonly count: number; readonly since: Micros; readonly until: Micros };
  /** It has returned to an earlier boot, so several machines have its id. */
  isShared?: true;
  /** The longest recent silence from which it has returned. */
  absence?: { readonly lasted: Micros; readonly until: Micros };
}

/** A change of what the service knows of a host. */
export interface HostEvent {
  /** Rounded down to a second. */
  readonly at: Micros;
  /** Null if only the version changed, or the host is new. */
  readonly status: InstanceStatus | null;
  /** The version that is on its way; without a status, the one that the host runs. */
  readonly version: string;
  /** 0 if the host reported none. */
  readonly errorCode: number;
}

/**
 * - `paused`, `halted`: no host gets the release, and the time of the waves stands still
 * - `done`: every host that is not silent runs the release, and has soaked. New hosts still get it
 * - `aborted`: the group is back at its last proven release, but no host is downgraded
 * - `replaced`: the channel got another release first
 */
export type RolloutStatus = "running" | "paused" | "halted" | "done" | "aborted" | "replaced";

/**
 * A halt rule, a series of failed `downloads`, `nodes` that are not ready, or the halt of the same release in an `other-group`. With the profile `faithful`, a service also halts
 * without rules: at the `first-failure`, or in safe mode after updates that `timed-out`.
 */
export type HaltReason =
  HaltCause | "downloads" | "nodes" | "other-group" | "first-failure" | "timed-out";

/** The way of one release to the hosts of one group. */
export interface Rollout {
  readonly id: number;
  readonly appId: string;
  readonly groupId: string;
  readonly releaseId: string;
  readonly version: string;
  readonly author: string;
  readonly startedAt: Micros;
  /** False once its group has another rollout. */
  isCurrent: boolean;
  status: RolloutStatus;
  /** When it got the status. */
  statusAt: Micros;
  /** When it was done, if it is now only paused, or halted for another group. A resume brings that end back. */
  doneAt?: Micros;
  haltReason: HaltReason | null;
  /** It is halted, and also paused, so only an operator may resume it. */
  isAlsoPaused?: true;
  /** When a host last got further, or the rollout was resumed. */
  progressAt: Micros;
  /** Until this time, a rule of the policy keeps a host waiting as planned. */
  plannedUntil: Micros;
  /** It runs, but no host has got further for a long time, and no rule says that this is planned. */
  isStalled: boolean;
  /** Hosts that ran the release, or a newer one, at the start. */
  readonly doneBefore: number;
  /** The oldest first. There is one for each change, and older ones are thinned out. */
  readonly progress: Progress[];
  band: ForecastBand | null;
  /** With a soak time: the `at` of the last wave that may begin. Absent while only the first wave, or the first host, may. */
  openTurn?: Micros;
  /** The pauses and halts that have moved its later waves: how old the waves were at each, and by how much it moved them. */
  standstills?: readonly { readonly age: Micros; readonly lasted: Micros }[];
  /** The groups of later stages need not wait for it any more. */
  hasPassed?: true;
  /** With a slow start: how many more hosts may begin. */
  room?: number;
  /** Absent unless it has missing hosts, or waits for those of other groups. */
  missing?: MissingHosts;
  /** The latest one. It is the same for all rollouts of the release. */
  comparison?: Comparison;
}

/** The hosts of a rollout that took its release and have not been heard of. See `missing.ts`. */
export interface MissingHosts {
  readonly hosts: readonly string[];
  /** So many of them were still updating, and keep their places. */
  readonly places: number;
  /** Those of all groups are so many that no host may begin. */
  readonly isHeld: boolean;
}

/** So many of some hosts have fallen silent, or keep rebooting. */
export interface SilentHosts extends Readonly<Record<"hosts" | "lost", number>> {
  /** So many more are past their update timeout, but have not been silent long enough for a loss. Absent if none is. */
  readonly overdue?: number;
}

/** So many hosts fell silent within a time at risk, which is summed over the hosts. */
export type Losses = Readonly<Record<"lost" | "minutes", number>>;

/** The hosts that got a release, and the others, since its rollouts began or were resumed. */
export interface Comparison extends Readonly<Record<"updated" | "others", SilentHosts>> {
  /** So many of the lost updated hosts keep rebooting. Absent if none does. */
  readonly rebooting?: number;
  /** Hosts that are known to sleep, and are left out. */
  readonly sleepers: number;
  /** The platforms on which updated hosts fell silent, the worst first. */
  readonly byPlatform: readonly (Pick<Comparison, "updated" | "others"> & {
    readonly platform: string;
  })[];
  /** The losses without the release, also before its rollouts. */
  readonly usual: Losses;
  /** The time at risk of the updates themselves, as if at the usual rate. Older snapshots lack it. */
  readonly updateMinutes?: number;
}

/** Where a host stands with the release of its group. A `silent` host has not been heard of for a day, or has lost its place. */
export type ReleaseProgress = "done" | "updating" | "failed" | "waiting" | "silent";

export type Progress = { readonly at: Micros } & Readonly<Record<ReleaseProgress, number>>;

export interface RebootGroup {
  spec: RebootGroupSpec;
  /** The hosts that have a slot, and since when. */
  readonly holders: Map<string, Micros>;
}

/** A host whose last request for a reboot was refused. */
export interface RebootWait {
  readonly group: string;
  /** A clause. */
  readonly reason: string;
  readonly since: Micros;
  readonly askedAt: Micros;
  /** For how long an obstacle has refused it while its group made no progress. */
  blockedFor: Micros;
}

/** The reboots of a group don't advance. */
export interface RebootAlarm {
  readonly group: string;
  /** The holder that is not back. Absent if hosts are refused. */
  readonly host?: string;
  /** Present if hosts reboot again and again. */
  readonly isLoop?: true;
  /** That of the activity. */
  readonly text: string;
}

/** The reboots that a host has been granted in a row. */
export interface RebootSeries {
  readonly group: string;
  /** The versions from which and to which it goes; "" if it doesn't get its releases from the service. */
  readonly update: string;
  readonly grants: number;
  askedAt: Micros;
}

export interface RebootWatch {
  /** By host, the oldest first. */
  readonly waits: Map<string, RebootWait>;
  alarms: Map<string, RebootAlarm>;
  /** By host. Absent until a question has `watchesAll`. */
  series?: Map<string, RebootSeries>;
  /** The same for drains whose latest looks have all failed. */
  failures?: Map<string, { readonly since: Micros; readonly error: string }>;
}

/** The way of a node of Kubernetes out of service and back. Its host holds a slot, unless an operator has `freed` that. */
export interface Drain {
  readonly host: string;
  /** The name of the reboot group. */
  readonly group: string;
  readonly node: string;
  readonly machineId: string;
  /** The boot before the reboot. */
  readonly bootId: string;
  /** False if the node was cordoned before, or was uncordoned while pods are awaited. Then a cordon stays. */
  readonly ownsCordon: boolean;
  /** The residents that were ready before the cordon. Absent if there were none. */
  readonly residents?: readonly string[];
  /** The last look after the reboot has shown all of them ready. */
  seemsBack?: true;
  /** The workloads that must be whole again before the slot is free. Absent if there are none. */
  readonly moved?: readonly MovedWorkload[];
  /** When a look last counted their pods. */
  countedAt?: Micros;
  readonly phase:
    | "cordoning"
    | "draining"
    | "drained"
    | "granted"
    | "returning"
    | "cancelled"
    | "freed";
  /** A clause: the doubt of the forecast, what the drain waits for, or why it was cancelled. Often "". */
  readonly detail: string;
  /** When the phase began. */
  readonly since: Micros;
  /** When the forecast allowed the cordon. Absent once a look has shown that. */
  clearedAt?: Micros;
  /** When the host last asked for its reboot. */
  askedAt: Micros;
  /** See `awaitedVolumes`. */
  emptiedAt?: Micros;
  /** See `nextInDrain`. */
  pods: readonly string[] | null;
}

/** A node of Kubernetes, as its API lists it. */
export interface ListedNode {
  readonly name: string;
  /** The ids that its host may send, as `plainId` writes them. No other node has them. */
  readonly ids: readonly string[];
  readonly isReady: boolean;
  readonly bootId: string;
}

export interface KnownNode extends ListedNode {
  /** When a listing first showed that it is no longer ready. Null if it is ready, or was never seen so. */
  readonly fellAt: Micros | null;
}

/** The last listing of the nodes. */
export interface KnownCluster {
  /** By name. */
  readonly nodes: Map<string, KnownNode>;
  /** By each of their `ids`. */
  readonly names: Map<string, string>;
  readonly listedAt: Micros;
  /** False if an attempt has failed since. */
  answers: boolean;
}

/** What has become of a node since the last grant of its host. */
export interface NodeWatch {
  readonly host: string;
  readonly node: string;
  readonly version: string;
  /** The version of the rollout. It differs if the host got a floor. */
  readonly target: string;
  /** The node's boot at the grant. */
  readonly bootId: string;
  /**
   * - `pending`: it is ready, but not known to run the release
   * - `spared`: it has not been ready since before it could run the release, or an operator has accepted its loss
   * - `away`, `lost`: it is not ready, and may run the release; before and after the timeout
   * - `ready`, `proven`: it is ready with the release; while it is watched, and afterwards
   */
  phase: "pending" | "spared" | "away" | "lost" | "ready" | "proven";
  /** When the phase began, or its timeout began again. */
  since: Micros;
  /** The node has shown a new boot, or its host the release. */
  hasBooted?: true;
  wasReady?: true;
  wasLost?: true;
  /** The boot that the node showed when it was lost. */
  lostInBoot?: string;
  /** Absent until a listing has looked at its pods, which those up to 0.4.0 never did. */
  residents?: ResidentWatch;
}

/** The residents of a watched node, as far as the looks have shown them while it was ready. */
export interface ResidentWatch {
  /** Those that were ready in one of the last two looks before the reboot. */
  readonly expected: readonly string[];
  /** No look came before the reboot, so the node cannot show that the release spares its pods. */
  readonly isUncompared: boolean;
  /** The last look: its time, its boot, and those that it showed ready. */
  readonly lookedAt: Micros;
  readonly bootId: string;
  readonly ready: readonly string[];
  /** How many looks in a row have missed none in that boot, after the reboot. */
  readonly goodLooks: number;
  /** Those that are not ready, but fail on other nodes too. */
  readonly excused: readonly string[];
  /** Those that count against the release. Null again once the node is back. */
  readonly loss: { readonly pods: readonly Resident[]; readonly since: Micros } | null;
}

/** Requests that register no host. */
export interface Stray {
  /**
   * Absent if there is no group for the application, track and processor. For an unknown `reboot-group`, `track` is its name,
   * `appId` is "" and `arch` is `all`; the same holds for a host that gets `no-slot`, and no updates from this service. A
   * service that is `full` has as many hosts as it may.
   */
  readonly reason?: "reboot-group" | "no-slot" | "full" | "bad-version" | "no-id";
  /** Why there was no slot, as a clause. */
  readonly detail?: string;
  readonly appId: string;
  readonly track: string;
  readonly arch: Arch;
  /** Of the last request. For a host without an id, its address. */
  readonly host: string;
  readonly at: Micros;
  readonly requests: number;
  /** The last hosts before that one, the latest first. */
  readonly others?: readonly { readonly host: string; readonly at: Micros }[];
}

/** What happens to a rollout. */
export type RolloutEvent = Exclude<RolloutStatus, "running"> | "started" | "resumed" | "stalled";

/** Something that people want to be told. */
export interface Activity {
  /** Counts from 1. */
  readonly id: number;
  readonly at: Micros;
  readonly kind: Change["kind"] | `rollout-${RolloutEvent}` | "update-failed";
  /** Null if the service did it. */
  readonly author: string | null;
  /** A clause without the author, such as "published 2.0.0 to the channel stable". */
  readonly text: string;
  readonly appId?: string;
  readonly groupId?: string;
  readonly channelId?: string;
  readonly rollout?: number;
  readonly version?: string;
  readonly host?: string;
}
