import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Assumption, RolloutForecast, WithoutRule } from "../../core/operate/plan/index.js";
import { exactDuration } from "../../core/view/index.js";
import type { HostWait, SampledRollout } from "./course.js";
import type { Digest } from "./digest.js";
import { chooseExamples, exampleOf } from "./examples.js";
import {
  digestsOf,
  type ForecastOptions,
  forecastOf,
  plansWithoutRules,
  withoutRule,
} from "./forecast.js";
import type { MeasuredSpan, MeasuredTimes } from "./measured.js";
import { PlanRunner } from "./plan-runner.js";
import { remarksOn } from "./remarks.js";
import type { PlannedRollout } from "./request.js";
import type { PlannedSpan, RolloutPlan } from "./rollout-plan.js";
import { rulesOf } from "./rules.js";
import { isSteady, STEADY_FROM } from "./steady.js";
import { digestsOnThreads } from "./threads.js";
import { judge } from "./verdict.js";

const FUTURES = { most: 200, least: 10 };

/** With more pods, each future has so many drains and takes so long that fewer are run. */
const PODS_MANY = 1_000;

/** The number of futures of a plan, unless the user gives one. */
export function usualFutures({ drains }: RolloutPlan): number {
  const pods = drains?.snapshot?.pods.length ?? 0;
  const share = Math.min(1, PODS_MANY / pods) ** 1.5;
  return Math.max(FUTURES.least, Math.round(FUTURES.most * share));
}

/** Futures without pods cost little. A limit on 95 % of the futures, and failures by chance, need them all. */
const mayEndEarly = (
  { drains, fails }: RolloutPlan,
  { endsWhenSteady = false, failures, futures, limits }: ForecastOptions,
): boolean =>
  endsWhenSteady &&
  futures > STEADY_FROM &&
  drains?.snapshot != null &&
  failures === null &&
  fails === undefined &&
  limits.every(({ kind }) => kind === "quorum" || kind === "outages");

/** Answers a plan: executes it many times, and without each of its rules. */
export async function forecastRollout(
  {
    doubts = [],
    downtime,
    impliedDriver,
    leftOut,
    measured,
    plan,
    pods = 0,
    timezone = "UTC",
    waits = [],
    warnings = [],
  }: PlannedRollout,
  options: ForecastOptions,
  threads: number,
  progress?: (done: number, total: number) => void,
): Promise<RolloutForecast> {
  const { foundAfter, failures, futures, seed } = options;
  const questions = { foundAfter, failures };
  const others = [...plansWithoutRules(plan)];
  // Of the futures without a rule, only the median is needed.
  const few = Math.min(futures, Math.max(3, Math.round(usualFutures(plan) / 10)));
  const total = futures + others.length * few;
  let done = 0;
  const onFuture = (): void => progress?.(Math.min(++done, total), total);
  const run = (other: RolloutPlan, count: number): Promise<readonly Digest[]> =>
    digestsOnThreads({ plan: other, questions, first: seed, count }, threads, onFuture);
  const digests = mayEndEarly(plan, options)
    ? digestsOf(plan, questions, seed, futures, onFuture, isSteady)
    : await run(plan, futures);
  const without: WithoutRule[] = [];
  for (const [rule, other] of others) {
    without.push(withoutRule(rule, await run(other, few)));
  }
  const forecast = forecastOf(plan, options, digests, without);
  const judged = await judge({ plan, doubts }, forecast, digests, options.limits, run);
  const broken = judged.limits.filter(({ holds, isUnknown }) => !holds && !isUnknown);
  const [first, ...more] = chooseExamples(
    plan,
    options,
    digests,
    broken.map(({ limit }) => limit),
  );
  const again = new PlanRunner(plan);
  const example = again.run(first.seed);
  return {
    ...forecast,
    ...judged,
    pods,
    ...(downtime && { downtime }),
    ...(plan.drains?.restarts && { isRestart: true }),
    never: neverUpdated(plan, again, example),
    remarks: remarksOn(plan, digests, forecast),
    example: exampleOf(plan, example, first),
    moreExamples: more.map((other) => exampleOf(plan, again.run(other.seed), other)),
    assumptions: [
      ...assumptionsOf(plan, options, measured),
      ...waits.map((what) => ({ what, value: "pass at once", flag: "" })),
    ],
    leftOut,
    warnings,
    rules: rulesOf(plan, timezone),
    timezone,
    ...(impliedDriver && { impliedDriver }),
  };
}

/** Waits that never end, whatever the numbers of the policy are. */
const REASONS: Partial<Readonly<Record<HostWait, string>>> = {
  "updates-disabled": "updates are disabled",
  "max-timed-out":
    "safe mode stops the rollout, because an update takes longer than update_timeout",
  "rollout-halted": "a halt rule has stopped the rollout",
  down: "down before the rollout",
  paused: "reboots are paused by an annotation",
  "rolled-back": "the update failed, and was rolled back",
  "no-boot": "no boot after the update",
  "not-its-turn": "the waves end before their turn",
};

/** Says why a host still waits at the horizon. */
function reasonOf({ groups, hosts, reboots }: RolloutPlan, host: number, wait: HostWait): string {
  const cap = groups[hosts[host]?.group ?? 0]?.policy.maxUpdatesPerPeriod;
  if ((wait === "max-updates-per-period" || wait === "max-concurrent") && cap === 0) {
    return "max_updates_per_period is 0";
  }
  const needsPlace = reboots.strategy !== "reboot" && reboots.max === 0;
  if ((wait === "window" || wait === "others") && needsPlace) return "max_reboots is 0";
  return REASONS[wait] ?? "the rollout takes longer than a year";
}

/** Returns the hosts that don't run the release within the horizon, by the reason. */
function neverUpdated(
  plan: RolloutPlan,
  futures: PlanRunner,
  { down, installed, up, waits }: SampledRollout,
): RolloutForecast["never"] {
  const found = new Map<string, string[]>();
  plan.hosts.forEach(({ budgets, name }, host) => {
    const wait = waits[host] ?? null;
    if (up[host] !== Number.POSITIVE_INFINITY || wait === null) return;
    const full = budgets.find((budget) => plan.budgets[budget]?.allowed === 0);
    const isRolling = plan.reboots.strategy === "rolling" && plan.reboots.max > 0;
    const isWaiting =
      Number.isFinite(installed[host]) && !Number.isFinite(down[host]) && wait !== "paused";
    const why =
      isRolling && full !== undefined
        ? `budget ${plan.budgets[full]?.name} allows no disruption`
        : ((isWaiting ? futures.whyNot(host) : futures.whyNotBegun(host)) ??
          reasonOf(plan, host, wait));
    found.getOrInsert(why, []).push(name);
  });
  return [...found].map(([why, hosts]) => ({ hosts, why }));
}

function assumptionsOf(
  { drains, driver, times }: RolloutPlan,
  { failures }: ForecastOptions,
  measured: MeasuredTimes | undefined,
): readonly Assumption[] {
  const span = ([low, high]: PlannedSpan): string =>
    toTheSecond(low) === toTheSecond(high)
      ? toTheSecond(low)
      : `${toTheSecond(low)} to ${toTheSecond(high)}`;
  const { source = "", install, reboot, drain, steps } = measured ?? {};
  const row = (what: string, flag: string, time: PlannedSpan, seen?: MeasuredSpan): Assumption =>
    seen === undefined
      ? { what, value: span(time), flag }
      : {
          what,
          value: span([seen.low, seen.high]),
          flag,
          measured: { source, samples: seen.samples },
        };
  const rows: Assumption[] = [
    ...(install && times.download[1] === 0 ? [] : [row("download", "--download", times.download)]),
    row("installation", "--install", times.install, install),
    row(drains?.restarts ? "restart" : "reboot", "--reboot", times.reboot, reboot),
    row("drain", "--drain", times.drain, drain),
  ];
  if (driver && measured) rows.push(row("other steps of the driver", "--durations", [0, 0], steps));
  if (drains?.snapshot) {
    rows.push(
      { what: "start of a pod", value: span(drains.podStart), flag: "--pod-start" },
      { what: "stop of a pod", value: span(drains.podStop), flag: "--pod-stop" },
    );
  }
  if (failures === null) {
    rows.push({ what: "failures of hosts", value: "none", flag: "--failures" });
  }
  return rows;
}

const toTheSecond = (span: Micros): string => exactDuration(Math.round(span / SECOND) * SECOND);
