import { isWithin, type Limit } from "../../core/operate/plan/index.js";
import type { Questions } from "./digest.js";
import { forecastOf } from "./forecast.js";
import { withMax } from "./plan-drains.js";
import type { RolloutPlan } from "./rollout-plan.js";
import { digestsOnThreads } from "./threads.js";

/** Numbers of a policy that can be searched for. */
export const FINDABLE = ["max_updates_per_period", "max_reboots"] as const;
export type Findable = (typeof FINDABLE)[number];

export type Found = Readonly<Partial<Record<Findable, number>>>;

/** Hosts in all runs of one trial. More make the search slow, and hardly more exact. */
const HOSTS_PER_TRIAL = 20_000;
const FUTURES_MAX = 20;

/**
 * Returns the values with which a plan is done first within the limits; null if there are none. Of equally fast ones, the
 * lowest. It tries values that grow by half, from 1 to the number of hosts.
 */
export async function findFastest(
  plan: RolloutPlan,
  names: readonly Findable[],
  questions: Questions & { readonly seed: number; readonly limits: readonly Limit[] },
  threads: number,
  progress?: (done: number, total: number) => void,
): Promise<Found | null> {
  const { failures, foundAfter, limits, seed } = questions;
  const size = Math.max(plan.hosts.length, 1);
  const work = size + (plan.drains?.snapshot?.pods.length ?? 0);
  const count = Math.max(3, Math.min(FUTURES_MAX, Math.floor(HOSTS_PER_TRIAL / work)));
  let best: { readonly found: Found; readonly all: number } | null = null;
  const all = combinations(names, candidates(size));
  for (const [i, found] of all.entries()) {
    progress?.(i, all.length);
    const trial = withValues(plan, found);
    const batch = { plan: trial, questions: { failures, foundAfter }, first: seed, count };
    const digests = await digestsOnThreads(batch, threads);
    const options = { failures, foundAfter, limits, seed, futures: count, policy: "" };
    const forecast = forecastOf(trial, options, digests, []);
    if (forecast.unfinishedPpm > 50_000 || forecast.hangs.length > 0) continue;
    if (!limits.every((limit) => isWithin(forecast, limit))) continue;
    // A host that waits a minute less is no reason for a riskier value.
    if (best === null || forecast.all.middle < 0.99 * best.all) {
      best = { found, all: forecast.all.middle };
    }
  }
  return best?.found ?? null;
}

function candidates(hosts: number): readonly number[] {
  const values: number[] = [];
  for (let value = 1; value < hosts; value = Math.ceil(1.5 * value)) values.push(value);
  return [...values, hosts];
}

function combinations(names: readonly Findable[], values: readonly number[]): readonly Found[] {
  return names.reduce<readonly Found[]>(
    (all, name) => all.flatMap((found) => values.map((value) => ({ ...found, [name]: value }))),
    [{}],
  );
}

/** Returns a plan with these values in all groups. */
export function withValues(plan: RolloutPlan, found: Found): RolloutPlan {
  const { max_reboots: max = plan.reboots.max, max_updates_per_period: cap } = found;
  const { drains, driver } = plan;
  if (driver !== undefined) {
    const limits = {
      maxReboots: found.max_reboots ?? driver.maxReboots,
      maxPerPeriod: cap ?? driver.maxPerPeriod,
    };
    return { ...plan, driver: { ...driver, ...limits } };
  }
  const isResized = drains !== undefined && found.max_reboots !== undefined;
  return {
    ...plan,
    ...(isResized && { drains: { ...drains, settings: withMax(drains.settings, max) } }),
    reboots: { ...plan.reboots, max },
    groups:
      cap === undefined
        ? plan.groups
        : plan.groups.map(({ name, policy }) => {
            return { name, policy: { ...policy, maxUpdatesPerPeriod: cap } };
          }),
  };
}
