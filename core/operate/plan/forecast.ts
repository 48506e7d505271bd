import type { Micros } from "../../kernel/index.js";
import type { Blocker, Homeless } from "../../models/kubernetes/index.js";
import type { Downtime } from "./downtime.js";

/** The values of a quantity in many possible futures: 5 % are below `low`, half below `middle`, and 95 % below `high`. */
export interface Range {
  readonly low: number;
  readonly middle: number;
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
  readonly format: 1;
  readonly verdict: PlanVerdict;
  /** Why the answer may be wrong: what a plan leaves out, and could change it. */
  readonly unknown: readonly string[];
  /** Drains that never end, the most likely first. */
  readonly hangs: readonly Trouble[];
  /** What else goes wrong in drains. */
  readonly troubles: readonly Trouble[];
  /** Workloads that are without a ready pod for some time, with the share of such futures; the most likely first. */
  readonly interrupted?: readonly { readonly workload: string; readonly ppm: number }[];
  /** "" for plain reboots. */
  readonly version: string;
  readonly policy: string;
  /** UTC, in µs since 1970. */
  readonly start: Micros;
  readonly futures: number;
  readonly seed: number;
  readonly hosts: number;
  /** Those of the inventory. */
  readonly pods: number;
  /** Hosts that ran the release, or a newer one, before. */
  readonly done: number;
  /** Hosts that the release is not for, because they run another OS. They are neither `done` nor `missing`. Absent if there are none. */
  readonly skipped?: readonly string[];
  readonly horizon: Micros;
  /** When half of the hosts run the release (the horizon if they never do), and when all do that ever will. */
  readonly half: Range;
  readonly all: Range;
  /** Share of the futures in which some hosts are still missing at the horizon, in ppm. */
  readonly unfinishedPpm: number;
  /** Hosts that are missing then. */
  readonly missing: Range;
  /** Null if updates can't fail, and no rule halts the rollout. */
  readonly failures: { readonly hosts: Range; readonly haltedPpm: number } | null;
  /** Reboot windows in which hosts rebooted; null without a window. */
  readonly windows: Range | null;
  readonly bad: BadRelease;
  readonly without: readonly WithoutRule[];
  /** Shares of the hosts' time in ppm, largest first. */
  readonly waits: readonly { readonly wait: PlannedWait; readonly ppm: number }[];
  readonly away: Away;
  /** The ways to reboot. Absent unless the policy names a method, a checkpoint or a warm-up. */
  readonly downtime?: readonly Downtime[];
  readonly quorum: Quorum | null;
  readonly never: readonly { readonly hosts: readonly string[]; readonly why: string }[];
  /** Why the policy behaves in a way that its author may not expect, in sentences. */
  readonly remarks: readonly string[];
  readonly limits: readonly LimitResult[];
  readonly curves: Curves;
  /** One of the futures, host by host: the first that hangs or is incomplete, if one is. */
  readonly example: Example;
  /** Kubernetes restarts on each host, in place of a reboot. */
  readonly isRestart?: true;
  readonly assumptions: readonly Assumption[];
  readonly leftOut: readonly string[];
  /** Parts of the policy that have no effect. */
  readonly warnings: readonly string[];
  /** The policy with its defaults, in words. */
  readonly rules: readonly { readonly what: string; readonly value: string }[];
  /** Name of the time zone of the reboot window. */
  readonly timezone: string;
  readonly impliedDriver?: ImpliedDriver;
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
  readonly host: string;
  /** By the names that they, or the pods that they replace, have in the inventory. */
  readonly pods: readonly TroubledPod[];
  /** For `hang`: no pod is the cause. The host is down, and the controller waits for it. */
  readonly isDown?: true;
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
  readonly foundAfter: Micros;
  /** Hosts that run it then. */
  readonly running: Range;
  /** Hosts that have installed it, and would run it after their next reboot. */
  readonly installed: Range;
}

/** The rollout without one of the policy's rules, in the median. */
export interface WithoutRule {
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
  readonly most: Range;
  readonly zones: readonly {
    readonly zone: string;
    readonly hosts: number;
    readonly most: Range;
  }[];
}

export interface Quorum {
  readonly members: number;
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
  readonly granted: Curve;
  readonly installed: Curve;
  readonly running: Curve;
}

/** Times of each host, in the order of `names`. Null: not within the horizon. */
export interface Example {
  readonly seed: number;
  readonly names: readonly string[];
  readonly zones: readonly (string | null)[];
  readonly granted: readonly (Micros | null)[];
  readonly installed: readonly (Micros | null)[];
  /** When its last drain began. */
  readonly drained: readonly (Micros | null)[];
  readonly down: readonly (Micros | null)[];
  readonly up: readonly (Micros | null)[];
  /** The wave in which it began, counted from 0. Absent unless the plan predicts `orrery rollout`. */
  readonly waves?: readonly (number | null)[];
}

export interface Assumption {
  readonly what: string;
  readonly value: string;
  /** The flag that changes it; "" if there is none. */
  readonly flag: string;
  /** Present if the value is from a log. */
  readonly measured?: { readonly source: string; readonly samples: number };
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
  readonly limit: Limit;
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
