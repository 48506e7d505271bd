import { DAY, type Micros } from "../../core/kernel/index.js";
import { readyPodsOf } from "../../core/models/kubernetes/index.js";
import {
  type Curve,
  type Limit,
  type PlannedWait,
  type Range,
  type RolloutForecast,
  type Rule,
  rangeOf,
  type Trouble,
  type TroubledPod,
  type WithoutRule,
} from "../../core/operate/plan/index.js";
import type { DriverPolicy } from "../../core/operate/rollout/index.js";
import { soakOf } from "../../core/operate/update-server/index.js";
import { quorumOf } from "../../core/rules/policy/index.js";
import type { HostWait } from "./course.js";
import { type Digest, digestOf, type Questions, zonesOf } from "./digest.js";
import { PlanRunner } from "./plan-runner.js";
import { hasMemberDown, type RolloutPlan } from "./rollout-plan.js";
import { needsOf } from "./versions.js";

/** What a forecast is made of, besides the plan. */
export interface ForecastOptions extends Questions {
  /** Name of the policy. */
  readonly policy: string;
  readonly futures: number;
  /** Whether fewer futures will do, once more of them no longer change the answer. */
  readonly endsWhenSteady?: boolean;
  /** Seed of the first future. */
  readonly seed: number;
  readonly limits: readonly Limit[];
}

/** The part of a forecast that a plan decides. Names of assumptions and flags are the caller's. */
export type Forecast = Omit<
  RolloutForecast,
  | ("verdict" | "unknown" | "never" | "remarks" | "limits")
  | ("pods" | "assumptions" | "leftOut" | "warnings" | "rules" | "timezone")
  | ("example" | "moreExamples")
>;

/**
 * Executes a plan with several seeds, from `first` on.
 *
 * @param isEnough - asked after each future; true ends the series early
 */
export function digestsOf(
  plan: RolloutPlan,
  questions: Questions,
  first: number,
  count: number,
  onFuture?: () => void,
  isEnough?: (digests: readonly Digest[]) => boolean,
): Digest[] {
  const futures = new PlanRunner(plan);
  const needing = hostsNeeding(plan);
  const digests: Digest[] = [];
  for (let seed = first; seed < first + count && !isEnough?.(digests); seed++) {
    digests.push(digestOf(plan, needing, futures.run(seed), seed, questions));
    onFuture?.();
  }
  return digests;
}

/** Returns the numbers of the hosts that need the release. */
export function hostsNeeding({ hosts, version }: RolloutPlan): number[] {
  return needsOf(hosts, version).flatMap((needs, i) => (needs ? [i] : []));
}

/** Makes a forecast from the digests of all its futures. */
export function forecastOf(
  plan: RolloutPlan,
  options: ForecastOptions,
  digests: readonly Digest[],
  without: readonly WithoutRule[],
): Forecast {
  const range = (read: (digest: Digest) => number): Range => rangeOf(digests.map(read));
  const sharePpm = (is: (digest: Digest) => boolean): number =>
    Math.round((digests.filter(is).length * 1_000_000) / Math.max(digests.length, 1));
  const members = plan.hosts.filter(({ isMember }) => isMember).length;
  const troubles = troublesOf(digests);
  const skipped = plan.hosts.flatMap(({ hasOtherOs, name }) => (hasOtherOs ? name : []));
  const ends = digests.flatMap(({ aftermath }) => aftermath ?? []);
  const { protectedGroups = [] } = plan;
  const mayFail = plan.fails !== undefined;
  return {
    format: 1,
    hangs: troubles.filter(({ kind }) => kind === "hang"),
    troubles: troubles.filter(({ kind }) => kind !== "hang"),
    interrupted: interruptedIn(plan, digests),
    ...(protectedGroups.length > 0 && {
      groupsDown: protectedGroups
        .map(({ name }) => ({
          group: name,
          ppm: sharePpm(({ groupsDown }) => groupsDown.includes(name)),
        }))
        .filter(({ ppm }) => ppm > 0)
        .sort((a, b) => b.ppm - a.ppm),
    }),
    ...(ends.length > 0 && {
      aftermath: {
        unplaced: [...new Set(ends.flatMap(({ unplaced }) => unplaced))],
        down: [...new Set(ends.flatMap(({ down }) => down))],
      },
    }),
    version: plan.version,
    policy: options.policy,
    start: plan.start,
    futures: digests.length,
    seed: options.seed,
    hosts: plan.hosts.length,
    done: plan.hosts.length - hostsNeeding(plan).length - skipped.length,
    ...(skipped.length > 0 && { skipped }),
    horizon: plan.horizon,
    half: range(({ half }) => Math.min(half, plan.horizon)),
    all: range(({ all }) => all),
    unfinishedPpm: sharePpm(({ missing }) => missing > 0),
    missing: range(({ missing }) => missing),
    failures: mayFail
      ? { hosts: range(({ failed }) => failed), haltedPpm: sharePpm(({ isHalted }) => isHalted) }
      : null,
    windows: plan.reboots.windowStart === "" ? null : range(({ windows }) => windows),
    bad: {
      foundAfter: options.foundAfter,
      running: range(({ badRunning }) => badRunning),
      installed: range(({ badInstalled }) => badInstalled),
    },
    without,
    waits: waitsOf(digests),
    away: {
      most: range(({ away }) => away),
      zones: zonesOf(plan).map((zone, i) => ({
        zone,
        hosts: plan.hosts.filter((host) => host.zone === zone).length,
        most: range(({ awayInZones }) => awayInZones[i] ?? 0),
      })),
    },
    quorum:
      members === 0
        ? null
        : {
            members,
            needed: quorumOf(members),
            down: plan.hosts.filter(hasMemberDown).map(({ name }) => name),
            margin: range(({ margin }) => margin),
            marginZero: range(({ marginZero }) => marginZero),
            lostPpm: sharePpm(({ margin }) => margin < 0),
          },
    curves: {
      granted: curveOf(digests, ({ granted }) => granted),
      installed: curveOf(digests, ({ installed }) => installed),
      running: curveOf(digests, ({ running }) => running),
    },
  };
}

/** Joins the troubles of all futures by kind and host. Each pod has the reason of the first future that names it. */
function troublesOf(digests: readonly Digest[]): Trouble[] {
  const found = new Map<string, Omit<Trouble, "ppm" | "pods"> & Joined>();
  for (const { host, isDown, kind, pods, stall } of digests.flatMap(({ troubles }) => troubles)) {
    const key = `${kind} ${host}`;
    const joined = found.getOrInsertComputed(key, () => ({
      kind,
      host,
      ...(isDown && { isDown }),
      ...(stall !== undefined && { stall }),
      reasons: new Map(),
      futures: 0,
    }));
    joined.futures++;
    for (const each of pods) if (!joined.reasons.has(each.pod)) joined.reasons.set(each.pod, each);
  }
  return [...found.values()]
    .sort((a, b) => b.futures - a.futures)
    .map(({ futures, reasons, ...trouble }) => ({
      ...trouble,
      pods: [...reasons.values()],
      ppm: Math.round((futures * 1_000_000) / digests.length),
    }));
}

function interruptedIn(
  { drains }: RolloutPlan,
  digests: readonly Digest[],
): NonNullable<Forecast["interrupted"]> {
  const futures = new Map<string, number>();
  for (const { interrupted = [] } of digests) {
    for (const workload of interrupted) futures.set(workload, (futures.get(workload) ?? 0) + 1);
  }
  const ready = drains?.snapshot && futures.size > 0 ? readyPodsOf(drains.snapshot) : null;
  return [...futures]
    .map(([workload, count]) => ({
      workload,
      replicas: ready?.get(workload) ?? 0,
      ppm: Math.round((count * 1_000_000) / digests.length),
    }))
    .sort((a, b) => b.ppm - a.ppm);
}

interface Joined {
  readonly reasons: Map<string, TroubledPod>;
  futures: number;
}

const WAITS: Readonly<Record<HostWait, PlannedWait>> = {
  check: "check",
  "unknown-application": "disabled",
  "unknown-group": "disabled",
  "registration-failed": "disabled",
  "update-in-progress": "disabled",
  "no-package": "disabled",
  "payload-unusable": "disabled",
  "release-unapproved": "disabled",
  "cluster-unknown": "disabled",
  "updates-disabled": "disabled",
  "failed-before": "disabled",
  "rollout-halted": "disabled",
  "rollout-paused": "disabled",
  "max-timed-out": "disabled",
  "outside-office-hours": "office-hours",
  "not-its-turn": "wave",
  "max-updates-per-period": "cap",
  "max-concurrent": "cap",
  "earlier-stage": "wave",
  "release-untried": "cap",
  soaking: "soak",
  "node-awaited": "soak",
  "slow-start": "soak",
  "hosts-missing": "cap",
  soak: "soak",
  install: "install",
  window: "window",
  others: "others",
  drain: "drain",
  budget: "budget",
  reboot: "reboot",
  down: "reboot",
  paused: "disabled",
  "rolled-back": "reboot",
  "no-boot": "reboot",
};

function waitsOf(digests: readonly Digest[]): RolloutForecast["waits"] {
  const sums = new Map<PlannedWait, number>();
  let total = 0;
  for (const { waited } of digests) {
    for (const [wait, span] of waited) {
      sums.set(WAITS[wait], (sums.get(WAITS[wait]) ?? 0) + span);
      total += span;
    }
  }
  return [...sums]
    .map(([wait, span]) => ({ wait, ppm: Math.round((span * 1_000_000) / Math.max(total, 1)) }))
    .sort((a, b) => b.ppm - a.ppm || (a.wait < b.wait ? -1 : 1));
}

/** Returns the range of each percentile of the hosts' times. */
export function curveOf(digests: readonly Digest[], read: (digest: Digest) => Float64Array): Curve {
  return Array.from({ length: 101 }, (_, percent) => {
    const { low, middle, high } = rangeOf(digests.map((digest) => read(digest)[percent] ?? 0));
    return { low: finite(low), middle: finite(middle), high: finite(high) };
  });
}

/** Null for what never happens. */
export function finite(time: number): number | null {
  return Number.isFinite(time) ? time : null;
}

/** Rules that a plan has, each with the same plan without it. */
export function plansWithoutRules(plan: RolloutPlan): readonly (readonly [Rule, RolloutPlan])[] {
  const { drains, driver, groups, hosts, reboots } = plan;
  const policies = groups.map(({ policy }) => policy);
  const withPolicies = (
    change: (policy: (typeof policies)[number]) => (typeof policies)[number],
  ) => ({
    ...plan,
    groups: groups.map((group) => ({ ...group, policy: change(group.policy) })),
  });
  const rules: (readonly [Rule, RolloutPlan])[] = [];
  if (reboots.windowStart !== "" || drains?.settings.window) {
    const open = drains && {
      drains: { ...drains, settings: { ...drains.settings, window: null } },
    };
    const driven = driver && { driver: { ...driver, window: null } };
    rules.push([
      "window",
      { ...plan, ...open, ...driven, reboots: { ...reboots, windowStart: "", windowLength: "" } },
    ]);
  }
  if (driver !== undefined) {
    const without = (rule: Rule, change: Partial<DriverPolicy>) =>
      rules.push([rule, { ...plan, driver: { ...driver, ...change } }]);
    if (driver.waves.length > 0) without("waves", { waves: [] });
    else if (driver.throttle !== null) without("throttle", { throttle: null });
    if (driver.soak) without("soak", { soak: 0 });
    if (driver.maxPerPeriod !== null) without("cap", { maxPerPeriod: null });
  } else if (!plan.staged) {
    if (policies.some(({ waves }) => waves !== undefined)) {
      rules.push(["waves", withPolicies(({ waves: _, ...rest }) => rest)]);
    } else if (policies.some(({ throttle }) => throttle !== undefined)) {
      rules.push(["throttle", withPolicies(({ throttle: _, ...rest }) => rest)]);
    }
    if (policies.some(({ maxUpdatesPerPeriod }) => maxUpdatesPerPeriod < hosts.length)) {
      rules.push(["cap", withPolicies((rest) => ({ ...rest, maxUpdatesPerPeriod: 999_999 }))]);
    }
    if (plan.outset !== undefined && policies.some(soakOf)) {
      rules.push(["soak", withPolicies((rest) => ({ ...rest, soak: 0 }))]);
    }
    if (policies.some(({ officeHours }) => officeHours)) {
      rules.push(["office-hours", withPolicies((rest) => ({ ...rest, officeHours: false }))]);
    }
    if (policies.some(({ safeMode }) => safeMode)) {
      rules.push(["safe-mode", withPolicies((rest) => ({ ...rest, safeMode: false }))]);
    }
  }
  // Nobody would drain all hosts at once.
  if (drains === undefined && reboots.strategy !== "reboot" && reboots.max < hosts.length) {
    rules.push(["lock", { ...plan, reboots: { ...reboots, max: hosts.length } }]);
  }
  return rules;
}

/** Returns the median of a plan without one of its rules. */
export function withoutRule(rule: Rule, digests: readonly Digest[]): WithoutRule {
  return {
    rule,
    all: rangeOf(digests.map(({ all }) => all)).middle,
    running: rangeOf(digests.map(({ badRunning }) => badRunning)).middle,
  };
}

/** The longest future. A rollout that takes longer is not planned but abandoned. */
export const HORIZON: Micros = 365 * DAY;
