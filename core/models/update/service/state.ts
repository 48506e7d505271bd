import type { ArmTimer, Micros, TimerFired } from "../../../kernel/index.js";
import type {
  HaltCause,
  HaltRules,
  Throttle,
  Wave,
  ZoneTable,
} from "../../../rules/policy/index.js";
import type { UpdateOutcomes } from "./halt.js";
import type { OmahaRequest, OmahaResponse } from "./omaha.js";

/** One release of an application's OS image. */
export interface Package {
  readonly id: string;
  readonly version: string;
  readonly urls: readonly string[];
  readonly filename: string;
  readonly sizeBytes: number;
  /** Of the payload, base64. */
  readonly sha256: string;
  readonly disablePayloadBackoff: boolean;
  /** Channels that must not offer it. */
  readonly channelsBlacklist: readonly string[];
}

/** A named pointer to a package, with the versions that no host may skip. */
export interface Channel {
  readonly id: string;
  packageId: string | null;
  /** When it got the package. Null for the first one, until the first stimulus. */
  since: Micros | null;
  /** Package ids of mandatory intermediate versions. Fedora CoreOS calls them barriers. */
  floors: string[];
  readonly follows: Following | null;
  /** When the package of the followed channel is due here; null without a timer for it. */
  promotionAt: Micros | null;
}

/**
 * A channel gets each newer package that another channel has had for a time, unless a halt rule has stopped it there.
 * It never goes back to an older one by itself.
 */
export interface Following {
  readonly channelId: string;
  readonly after: Micros;
}

/**
 * A group's rollout policy. The defaults in Nebraska's seed, form and database differ, so every field of Nebraska is
 * required. The optional ones are rules that Nebraska doesn't have.
 */
export interface NebraskaPolicy {
  updatesEnabled: boolean;
  safeMode: boolean;
  officeHours: boolean;
  /** IANA name. If it is "" or not among the service's zones, it is never an office hour. */
  timezone: string;
  maxUpdatesPerPeriod: number;
  periodInterval: Micros;
  updateTimeout: Micros;
  /** The shares of the hosts that may have a release, by the time since the group's channel got it. */
  readonly waves?: readonly Wave[];
  /** Instead of waves: the share grows linearly. */
  readonly throttle?: Throttle;
  /** Stops the rollout of a release, also for hosts with a grant that have not installed it yet. */
  readonly halt?: HaltRules;
  /** The service doesn't offer a release again to a host on which it failed. Profile `fixed` bars exactly the rollbacks. */
  readonly remembersFailures?: boolean;
  // Only `updateServer` obeys the last five.
  /** Groups with a lower stage get a release first. Those without one come last. */
  readonly stage?: number;
  /** How long hosts run a release before it goes on: to the next wave, from the first host to the others, or to the next stage. */
  readonly soak?: Micros;
  /** The soak time in safe mode, unless `soak` is set. A script that switches safe mode off expects no canary. */
  readonly safeModeSoak?: Micros;
  /** For machines that are never replaced: a host that falls silent during its update keeps its place, even if that is usual. */
  readonly keepsPlaces?: boolean;
  /** A release begins with a few hosts, and spreads as they survive it. */
  readonly slowStart?: boolean;
}

/** Statistics of a group's hosts, on which the policy decides. */
export interface UpdateStats {
  readonly total: number;
  /** Updates to the channel's version that have ended, with any result. */
  readonly attempted: number;
  readonly succeeded: number;
  readonly grantedInLastPeriod: number;
  readonly inProgress: number;
  readonly timedOut: number;
}

/**
 * The hosts behind the statistics. They are kept as hosts report and grants age, because a walk over all hosts at each
 * check takes too long for a large group. In each map the oldest host is first.
 */
export interface GroupCounts {
  /** What the counts were made for. If it changes, they are made again. */
  readonly target: string;
  readonly period: Micros;
  readonly timeout: Micros;
  /** When they were right. */
  at: Micros;
  /** The latest time in the maps. */
  newest: Micros;
  /** No time in `seen` is earlier. */
  seenFrom: Micros;
  /** A host with an older time was added, so the maps are not sorted any more. */
  isUnsorted: boolean;
  /** Hosts that checked in within a day, by that time. */
  readonly seen: Map<string, Micros>;
  /** Hosts that did not, but count because the result of their update is unknown (profile `fixed`). */
  readonly silent: Set<string>;
  /** Hosts with a grant younger than the period, by its time. */
  readonly recent: Map<string, Micros>;
  /** Hosts that are updating, with a grant not older than the timeout, by its time. */
  readonly updating: Map<string, Micros>;
  /** Hosts that have been updating for longer. */
  readonly late: Set<string>;
  readonly attempted: Set<string>;
  readonly succeeded: Set<string>;
}

export interface Group {
  readonly id: string;
  /** The value of `track` in the hosts' requests. */
  readonly track: string;
  channelId: string | null;
  policy: NebraskaPolicy;
  rolloutInProgress: boolean;
  /** When an operator last enabled updates. */
  resumedAt: Micros;
  /** Versions granted since the rollout began. */
  readonly started: Set<string>;
  /** What became of each version that the channel offers. */
  readonly trials: Map<string, UpdateOutcomes>;
  /** Derived from the instances; null until somebody asks. */
  counts: GroupCounts | null;
  /** Dropped when the group's channel gets another package. */
  steering?: Steering;
  /** The waves of its policy, fitted to so many hosts. Only `updateServer` sets it, and only with waves. */
  seating?: { readonly hosts: number; readonly waves: readonly FittedWave[] };
}

/** A wave whose `share` is the first place that it does not have. */
export interface FittedWave extends Wave {
  /** Hosts with later places that belong to it, because they began before others joined the group. Absent if there is none. */
  readonly early?: readonly string[];
}

/** How an operator has changed the course of a group's rollout. */
export interface Steering {
  readonly isPaused: boolean;
  /** The waves and the throttle count from this time, instead of the channel's. */
  readonly since: Micros;
  /** The package that the group is offered instead of the channel's; null for none. */
  readonly pinned?: string | null;
}

export type InstanceStatus =
  | "Undefined"
  | "UpdateGranted"
  | "Error"
  | "Complete"
  | "Installed"
  | "Downloaded"
  | "Downloading"
  | "OnHold";

/** What the service knows of one host. An event may be lost, so this can be wrong. */
export interface Instance {
  readonly host: string;
  groupId: string;
  /** Null until the first grant. */
  status: InstanceStatus | null;
  version: string;
  lastCheck: Micros;
  /** The version granted last. */
  lastUpdateVersion: string | null;
  lastGranted: Micros;
  updateInProgress: boolean;
  /**
   * The boot in which the last grant was given. A later boot with another version means a rollback.
   */
  grantBootId: string;
  /** It fell silent during its update, or soon after it. It does not count as updating until it is heard of again. */
  isLost?: true;
  /** It has waited long for the reboot of its last update, and takes no place until its next grant. */
  awaitsReboot?: true;
}

/**
 * How the clients of an application report. Flatcar hosts send event 3/2 with each check, which means an update only if it
 * names the version before, and 3/1 before the reboot. Clients of other applications complete an update with either.
 * The requests of Zincati are translated to those of Flatcar, but its versions have four numbers.
 */
export type Dialect = "flatcar" | "omaha" | "zincati";

export interface Application {
  readonly id: string;
  readonly dialect: Dialect;
  readonly packages: Map<string, Package>;
  readonly channels: Map<string, Channel>;
  readonly groups: Map<string, Group>;
  readonly instances: Map<string, Instance>;
}

/**
 * `faithful`: Nebraska with its defects. `fixed`: a denied request gets `noupdate`. Counting and
 * granting are one step. A host with a grant still has to comply with policy and channel, and
 * counts as updating until the result is known, even if it is silent. The running version proves an
 * update, not an event that may be lost. The first failure stops a rollout. A host is not offered a
 * version again after a rollback from it. Safe mode lasts until an update has succeeded.
 */
export type ServiceProfile = "faithful" | "fixed";

export interface GroupConfig {
  readonly id: string;
  readonly track: string;
  readonly channelId: string | null;
  readonly policy: NebraskaPolicy;
}

export interface ApplicationConfig {
  readonly id: string;
  /** Default: `flatcar`. */
  readonly dialect?: Dialect;
  readonly packages: readonly Package[];
  readonly channels: readonly {
    readonly id: string;
    readonly packageId: string | null;
    readonly floors?: readonly string[];
    readonly follows?: Following;
  }[];
  readonly groups: readonly GroupConfig[];
}

export interface ServiceConfig {
  readonly profile: ServiceProfile;
  readonly applications: readonly ApplicationConfig[];
  /**
   * Time between reading the statistics and writing the grant. Requests in between see the old
   * statistics, a race by which Nebraska grants more than its policy allows. 0 or profile `fixed`:
   * no race.
   */
  readonly grantLatency: Micros;
  /** UTC time at which this machine's clock showed 0, in µs since 1970. */
  readonly epoch: Micros;
  /** Time zones for office hours, besides UTC. */
  readonly zones: readonly { readonly name: string; readonly table: ZoneTable }[];
}

/** A grant that was decided but is not written yet. */
export interface PendingGrant {
  /** Id of the request. The timer is `grant/<id>`. */
  readonly id: number;
  readonly appId: string;
  readonly groupId: string;
  readonly host: string;
  readonly bootId: string;
  /** The next package for a host; all of them, with the target last, for another server. */
  readonly hops: readonly { readonly packageId: string; readonly isFloor: boolean }[];
  readonly syncer: OmahaRequest["syncer"] | null;
}

export interface ServiceState {
  config: ServiceConfig;
  readonly applications: Map<string, Application>;
  pending: PendingGrant[];
  /** Pairs `host version` that are not granted again, because the version has failed there. */
  readonly denied: Set<string>;
}

/** Why a check was denied: after Nebraska's errors, and the rules that Nebraska doesn't have. */
export type DenialReason =
  | "unknown-application"
  | "unknown-group"
  | "registration-failed"
  | "update-in-progress"
  | "no-package"
  | "updates-disabled"
  | "outside-office-hours"
  | "max-updates-per-period"
  | "max-concurrent"
  | "max-timed-out"
  /** The version has failed on this host. */
  | "failed-before"
  /** A halt rule has stopped the rollout of the version. */
  | "rollout-halted"
  | "rollout-paused"
  /** The host comes later in the waves, or with the throttle. */
  | "not-its-turn"
  /** The release has not passed the groups of an earlier stage. */
  | "earlier-stage"
  | "soaking"
  | "slow-start"
  /** Hosts that took the release and fell silent keep their places. */
  | "hosts-missing"
  | "payload-unusable"
  /** An edit of its downloads has taken the approval of a published release. */
  | "release-unapproved"
  /** The host is a node of Kubernetes, whose API doesn't answer, or has not shown an updated node as ready yet. */
  | "cluster-unknown"
  | "node-awaited"
  /** The payload has worked on no host yet, or on none of this platform, and enough hosts of any group are trying it. */
  | "release-untried";

/** What a caller that knows all groups and the hosts' histories says about a request. */
export interface Advice {
  /** Denies an update that the group's policy allows. */
  readonly hold: DenialReason | null;
  /** Several machines use this id, so another boot with an old version is no sign of a rollback. */
  readonly isShared: boolean;
  /** The host's last update is so recent that a return to an older version counts as its failure. */
  readonly isWatched: boolean;
  /** The caller judges failed downloads, so they count for no halt rule. */
  readonly excusesDownloads?: boolean;
}

export type ServiceStimulus =
  /** A host's request. Answered by an `omaha-response` with the same id. */
  | {
      readonly kind: "omaha-request";
      readonly id: number;
      readonly request: OmahaRequest;
      readonly advice?: Advice;
    }
  | TimerFired
  | {
      readonly kind: "set-channel";
      readonly appId: string;
      readonly channelId: string;
      readonly packageId: string | null;
    }
  | {
      /** Adds a channel, or points an existing one at another package. */
      readonly kind: "add-channel";
      readonly appId: string;
      readonly channelId: string;
      readonly packageId: string;
    }
  /** Adds a package, or replaces the one with the same id. */
  | { readonly kind: "add-package"; readonly appId: string; readonly package: Package }
  | {
      readonly kind: "set-floors";
      readonly appId: string;
      readonly channelId: string;
      readonly floors: readonly string[];
    }
  | {
      /** Lets a group follow another channel. */
      readonly kind: "set-group-channel";
      readonly appId: string;
      readonly groupId: string;
      readonly channelId: string | null;
    }
  | {
      /** Enabling updates also lets the group try halted versions again. */
      readonly kind: "set-updates";
      readonly appId: string;
      readonly groupId: string;
      readonly enabled: boolean;
    }
  | {
      readonly kind: "set-policy";
      readonly appId: string;
      readonly groupId: string;
      readonly policy: NebraskaPolicy;
      /** Switching updates on ends no halt, and the halt rules go on counting. */
      readonly keepsOutcomes?: true;
    }
  | {
      readonly kind: "steer-group";
      readonly appId: string;
      readonly groupId: string;
      readonly steering: Steering;
    }
  /** Adds a time zone for office hours, or replaces the one with the same name. */
  | { readonly kind: "add-zone"; readonly name: string; readonly table: ZoneTable };

export type ServiceEffect =
  | { readonly kind: "omaha-response"; readonly id: number; readonly response: OmahaResponse }
  | ArmTimer;

export type ServiceFact =
  | { readonly kind: "service.granted"; readonly host: string; readonly version: string }
  | {
      readonly kind: "service.denied";
      readonly host: string;
      readonly reason: DenialReason;
      /** When this rule lets the host pass, if nothing else happens. Null if only another host or an operator can change it. */
      readonly earliest: Micros | null;
    }
  /** A change of what the service knows of a host. */
  | {
      readonly kind: "service.instance";
      readonly host: string;
      readonly status: InstanceStatus | "none";
      readonly version: string;
    }
  | {
      readonly kind: "service.rollout";
      readonly group: string;
      readonly rollout: "started" | "finished" | "failed" | "disabled" | "enabled";
      readonly version: string;
    }
  | {
      readonly kind: "service.rollout";
      readonly group: string;
      readonly rollout: "halted";
      readonly version: string;
      readonly cause: HaltCause;
    }
  | {
      readonly kind: "service.channel";
      readonly channel: string;
      readonly version: string;
    };
