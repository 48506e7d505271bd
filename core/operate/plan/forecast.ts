import type { Micros } from "../../kernel/index.js";
import type { Blocker, Homeless } from "../../models/kubernetes/index.js";
import type { Downtime } from "./downtime.js";

/** The values of a quantity in many possible futures: 5 % are below `low`, half below `middle`, and 95 % below `high`. */
export interface Range {
  /** The 5th percentile. */
  readonly low: number;
  /** The median. */
  readonly middle: number;
  /** The 95th percentile. */
  readonly high: number;
}

/** What a host waits for before it runs a release. */
export type PlannedWait =
  /** Its next check for updates. */
  | "check"
  | "wave"
  /** The hosts of earlier waves, until they have run the release for long enough. */
  | "soak"
  /** A limit of updates per period, or at the same time. */
  | "cap"
  | "office-hours"
  /** Updates are disabled, by an operator or by a safety rule. */
  | "disabled"
  | "install"
  | "window"
  /** Other hosts, which reboot first. */
  | "others"
  /** Its drain, while disruption budgets refuse evictions. */
  | "budget"
  /** The rest of its drain. */
  | "drain"
  | "reboot";

/** The answer of `orrery plan rollout`. Times are in µs since the release was published; null is later than the horizon. */
export interface RolloutForecast {
  /** The version of this format. */
  readonly format: 1;
  /** Whether the rollout ends. With `incomplete`, some hosts never get the release, although no drain hangs. */
  readonly verdict: PlanVerdict;
  /** Why the answer may be wrong: what a plan leaves out, and could change it. */
  readonly unknown: readonly string[];
  /** Drains that never end, the most likely first. */
  readonly hangs: readonly Trouble[];
  /** What else goes wrong in drains. */
  readonly troubles: readonly Trouble[];
  /** Workloads that are without a ready pod for some time, with the share of such futures; the most likely first. */
  readonly interrupted?: readonly {
    /** The name of the workload. */
    readonly workload: string;
    /** Its ready pods before the rollout. */
    readonly replicas: number;
    /** The share of the futures, in ppm. */
    readonly ppm: number;
  }[];
  /** Groups of the inventory whose hosts are all down at once, with the share of such futures; the most likely first. Absent for nodes of pods. */
  readonly groupsDown?: readonly {
    /** The name of the group. The hosts that share none with another host form the group `ungrouped`. */
    readonly group: string;
    /** The share of the futures, in ppm. */
    readonly ppm: number;
  }[];
  /** The harm that lasts in any future. Absent if no pods are drained, or if every future hangs. */
  readonly aftermath?: Aftermath;
  /** "" for plain reboots. */
  readonly version: string;
  /** The name of the policy. */
  readonly policy: string;
  /** UTC, in µs since 1970. */
  readonly start: Micros;
  /** The number of simulated rollouts, which are called futures. */
  readonly futures: number;
  /** The seed of the first future. */
  readonly seed: number;
  /** The number of hosts. */
  readonly hosts: number;
  /** Those of the inventory. */
  readonly pods: number;
  /** Hosts that ran the release, or a newer one, before. */
  readonly done: number;
  /** Hosts that the release is not for, because they run another OS. They are neither `done` nor `missing`. Absent if there are none. */
  readonly skipped?: readonly string[];
  /** The time after which a simulated rollout is cut off. */
  readonly horizon: Micros;
  /** When half of the hosts run the release (the horizon if they never do), and when all do that ever will. */
  readonly half: Range;
  /** When all hosts run the release that ever will. */
  readonly all: Range;
  /** Share of the futures in which some hosts are still missing at the horizon, in ppm. */
  readonly unfinishedPpm: number;
  /** Hosts that are missing then. */
  readonly missing: Range;
  /** Null if updates can't fail, and no rule halts the rollout. */
  readonly failures: {
    /** The hosts on which the update fails. */
    readonly hosts: Range;
    /** The share of the futures in which the rollout halts, in ppm. */
    readonly haltedPpm: number;
  } | null;
  /** Reboot windows in which hosts rebooted; null without a window. */
  readonly windows: Range | null;
  /** How far a bad release gets before it is found. */
  readonly bad: BadRelease;
  /** The rollout without each of the policy's rules. */
  readonly without: readonly WithoutRule[];
  /** Shares of the hosts' time in ppm, largest first. */
  readonly waits: readonly {
    /** What hosts wait for. */
    readonly wait: PlannedWait;
    /** Its share of their time. */
    readonly ppm: number;
  }[];
  /** How many hosts are away at once. */
  readonly away: Away;
  /** The ways to reboot. Absent unless the policy names a method, a checkpoint or a warm-up. */
  readonly downtime?: readonly Downtime[];
  /** How the quorum of etcd fares; null if no host is known to be a member. */
  readonly quorum: Quorum | null;
  /** Hosts that never get the release. */
  readonly never: readonly {
    /** Their names. */
    readonly hosts: readonly string[];
    /** The reason. */
    readonly why: string;
  }[];
  /** Why the policy behaves in a way that its author may not expect, in sentences. */
  readonly remarks: readonly string[];
  /** The result of each limit of `--require`. */
  readonly limits: readonly LimitResult[];
  /** When each share of the hosts reaches each stage. */
  readonly curves: Curves;
  /** One of the futures, host by host: the first with the gravest kind of harm that any has. */
  readonly example: Example;
  /** Further futures, each with a kind of harm that the ones before it lack. */
  readonly moreExamples: readonly Example[];
  /** Kubernetes restarts on each host, in place of a reboot. */
  readonly isRestart?: true;
  /** The durations and rates that the plan assumes. */
  readonly assumptions: readonly Assumption[];
  /** What the plan does not simulate. */
  readonly leftOut: readonly string[];
  /** Parts of the policy that have no effect. */
  readonly warnings: readonly string[];
  /** The policy with its defaults, in words. */
  readonly rules: readonly {
    /** The subject of the rule. */
    readonly what: string;
    /** The rule in words. */
    readonly value: string;
  }[];
  /** Name of the time zone of the reboot window. */
  readonly timezone: string;
  /** Present if the plan predicts `orrery rollout` without being asked to. */
  readonly impliedDriver?: ImpliedDriver;
}

/** What is still wrong once the hosts are back, and the cluster is at rest. */
export interface Aftermath {
  /** Evicted pods whose replacements have no place. */
  readonly unplaced: readonly string[];
  /** Workloads that have not got a ready pod again. */
  readonly down: readonly string[];
}

/** Why a plan predicts `orrery rollout`, although neither a flag nor the policy's strategy asks for that. */
export interface ImpliedDriver {
  /** The keys of the policy that only the driver obeys. Empty if the reason is that the inventory is the log of a rollout. */
  readonly keys: readonly string[];
  /** The strategy that the other keys imply; null if it would refuse the policy. */
  readonly otherwise: string | null;
}

/**
 * - `done`: all hosts get the release
 * - `incomplete`: some never do, though no drain hangs
 * - `hangs`: a drain never ends, in every future
 * - `may-hang`: that depends on the scheduler's choices, or on the order of hosts and evictions
 * - `unknown`: something that plans leave out could change this
 */
export type PlanVerdict = "done" | "incomplete" | "hangs" | "may-hang" | "unknown";

/** Something that happens to the drain of a host. */
export interface Trouble {
  /**
   * - `hang`: it never ends
   * - `skipped`: the controller gives the host up
   * - `forced`: the host reboots with these pods
   * - `no-place`: their replacements have no place for some time, or for ever
   * - `lost`: they are evicted, and nothing replaces them
   */
  readonly kind: "hang" | "skipped" | "forced" | "no-place" | "lost";
  /** The host that is drained. */
  readonly host: string;
  /** By the names that they, or the pods that they replace, have in the inventory. */
  readonly pods: readonly TroubledPod[];
  /** For `hang`: no pod is the cause. The host is down, and the controller waits for it. */
  readonly isDown?: true;
  /** For `hang`: no pod is the cause. This says why the Job that upgrades the host never succeeds. */
  readonly stall?: string;
  /** Share of the futures in which it happens. */
  readonly ppm: number;
}

/** A pod that stays on its host, is still `stopping` when the drain's time is up, or whose replacement is `homeless`. */
export type TroubledPod =
  | Blocker
  | { readonly pod: string; readonly cause: "stopping" }
  | ({ readonly cause: "homeless" } & Omit<Homeless, "isReplacement">);

/** A release that turns out to be bad some time after the first host runs it. */
export interface BadRelease {
  /** The time of `--found-after`. */
  readonly foundAfter: Micros;
  /** Hosts that run it then. */
  readonly running: Range;
  /** Hosts that have installed it, and would run it after their next reboot. */
  readonly installed: Range;
}

/** The rollout without one of the policy's rules, in the median. */
export interface WithoutRule {
  /** The rule that is left out. */
  readonly rule: Rule;
  /** When all hosts run the release. */
  readonly all: Micros;
  /** Hosts that run a bad release when it is found. */
  readonly running: number;
}

/** A part of a policy that can delay a rollout. */
export type Rule =
  "window" | "waves" | "soak" | "throttle" | "cap" | "office-hours" | "safe-mode" | "lock";

/** Hosts that are away for a reboot, or were down before. */
export interface Away {
  /** The most hosts that are away at once. */
  readonly most: Range;
  /** The same for each zone. */
  readonly zones: readonly {
    /** The name of the zone. */
    readonly zone: string;
    /** The number of its hosts. */
    readonly hosts: number;
    /** The most of them that are away at once. */
    readonly most: Range;
  }[];
}

export interface Quorum {
  /** The number of members. */
  readonly members: number;
  /** How many of them are a quorum. */
  readonly needed: number;
  /** Members that are down before the rollout. */
  readonly down: readonly string[];
  /** Members that could fail in addition at the worst moment. Below 0 if the quorum is lost. */
  readonly margin: Range;
  /** How long no further member may fail. */
  readonly marginZero: Range;
  /** Share of the futures in which the quorum is lost, in ppm. */
  readonly lostPpm: number;
}

/** By the share of the hosts in percent, from 0 to 100: when so many hosts have got there. Null is later than the horizon. */
export type Curve = readonly { readonly [K in keyof Range]: Range[K] | null }[];

export interface Curves {
  /** When hosts were granted the release. */
  readonly granted: Curve;
  /** When hosts had installed it. */
  readonly installed: Curve;
  /** When hosts ran it. */
  readonly running: Curve;
}

/** Times of each host, in the order of `names`. Null: not within the horizon. */
export interface Example {
  /** The seed of this future. */
  readonly seed: number;
  /** What goes wrong in it, the gravest first. */
  readonly harms: readonly ExampleHarm[];
  /** The names of the hosts. */
  readonly names: readonly string[];
  /** The zone of each host; null if it is unknown. */
  readonly zones: readonly (string | null)[];
  /** When it was granted the release. */
  readonly granted: readonly (Micros | null)[];
  /** When it had installed the release. */
  readonly installed: readonly (Micros | null)[];
  /** When its last drain began. */
  readonly drained: readonly (Micros | null)[];
  /** When it went down for its reboot. */
  readonly down: readonly (Micros | null)[];
  /** When it ran the release. */
  readonly up: readonly (Micros | null)[];
  /** The wave in which it began, counted from 0. Absent unless the plan predicts `orrery rollout`. */
  readonly waves?: readonly (number | null)[];
}

/** Something that goes wrong in one future. */
export type ExampleHarm =
  | {
      /** Drains hang, or whole groups or workloads are down. */
      readonly kind: "hang" | "groups" | "workloads";
      /** The names of those hosts, groups or workloads. */
      readonly names: readonly string[];
    }
  | {
      /** Hosts never get the release, although no drain hangs. */
      readonly kind: "incomplete";
      /** Their number. */
      readonly missing: number;
    }
  | {
      /** Etcd loses its quorum. */
      readonly kind: "quorum";
      /** When it first does. */
      readonly at: Micros;
      /** The members that are down then, also by a failure of their own. */
      readonly names: readonly string[];
    }
  | {
      /** The future exceeds a limit that the forecast does not keep. */
      readonly kind: "limit";
      /** That limit. */
      readonly limit: Limit;
    };

export interface Assumption {
  /** What is assumed, such as `reboot`. */
  readonly what: string;
  /** The value in words. */
  readonly value: string;
  /** The flag that changes it; "" if there is none. */
  readonly flag: string;
  /** Present if the value is from a log. */
  readonly measured?: {
    /** The log. */
    readonly source: string;
    /** The number of measurements in it. */
    readonly samples: number;
  };
}

/** What the user demands of a rollout. Each holds if it does in 95 % of the futures. */
export type Limit =
  /** All hosts run the release within this time. */
  | { readonly kind: "done"; readonly within: Micros }
  /** At most so many hosts run a bad release when it is found, as a number or a share (ppm). */
  | { readonly kind: "exposed"; readonly hosts: number }
  | { readonly kind: "exposed"; readonly ppm: number }
  /** At most so many hosts are away at the same time. */
  | { readonly kind: "down"; readonly hosts: number }
  /** At most so many workloads are without a ready pod in any future. */
  | { readonly kind: "outages"; readonly workloads: number }
  /** The members of etcd keep their quorum, in every future. */
  | { readonly kind: "quorum" };

export interface LimitResult {
  /** The limit that was asked for. */
  readonly limit: Limit;
  /** False also if it is unknown. */
  readonly holds: boolean;
  /** It doesn't hold because nobody can tell. */
  readonly isUnknown: boolean;
}

/** Returns whether a forecast is within a limit. */
export function isWithin(
  forecast: Pick<
    RolloutForecast,
    "all" | "away" | "bad" | "hosts" | "interrupted" | "quorum" | "unfinishedPpm"
  >,
  limit: Limit,
): boolean {
  switch (limit.kind) {
    case "done":
      return forecast.unfinishedPpm <= 50_000 && forecast.all.high <= limit.within;
    case "exposed": {
      const most = "ppm" in limit ? (limit.ppm * forecast.hosts) / 1_000_000 : limit.hosts;
      return forecast.bad.running.high <= most;
    }
    case "down":
      return forecast.away.most.high <= limit.hosts;
    case "outages":
      return (forecast.interrupted ?? []).length <= limit.workloads;
    case "quorum":
      return forecast.quorum === null || forecast.quorum.lostPpm === 0;
    default:
      return limit satisfies never;
  }
}

/** Returns the range of values in any order. */
export function rangeOf(values: ArrayLike<number>): Range {
  const sorted = Float64Array.from(values).sort();
  const at = (share: number): number => sorted[Math.round(share * (sorted.length - 1))] ?? 0;
  return { low: at(0.05), middle: at(0.5), high: at(0.95) };
}
