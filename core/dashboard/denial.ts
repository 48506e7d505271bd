import type { Micros } from "../kernel/index.js";
import {
  type DenialReason,
  type NebraskaPolicy,
  needsCanary,
  nextOfficeHour,
  type PolicyVerdict,
  rolloutPolicy,
  UNCOUNTED_UPDATES,
  updateStats,
  viewGroup,
} from "../models/update/index.js";
import {
  CHECK_ROUND,
  earlierStages,
  type GroupScope,
  groupName,
  type Rollout,
  rolloutOf,
  SURVIVED_AFTER,
  soakOf,
} from "../operate/update-server/index.js";
import { limitOf, type Wait, waitCause } from "../rules/waits/index.js";
import type { Moment } from "./moment.js";

export type Denial = Extract<PolicyVerdict, { allowed: false }>;

/** One of the reasons for which a host gets no update now. */
export interface Obstacle {
  readonly wait: Wait;
  /** When it may be over. Unlike the wait's `until`, it can be a guess. Infinity if somebody has to act. */
  readonly lastsUntil: Micros;
}

/** A policy with these fields limits nothing by numbers. */
export const UNLIMITED = { safeMode: false, maxUpdatesPerPeriod: UNCOUNTED_UPDATES } as const;

/** How long a wait usually takes that ends by itself, but at no known time. */
const USUAL_SPANS: Partial<Record<Wait["rule"], (policy: NebraskaPolicy) => Micros>> = {
  "max-concurrent": () => 0,
  "release-untried": () => 0,
  "node-awaited": () => 0,
  soaking: soakOf,
  "slow-start": () => SURVIVED_AFTER,
};

export function obstacleFrom({ now }: Moment, { group }: GroupScope, wait: Wait): Obstacle {
  const span = USUAL_SPANS[wait.rule]?.(group.policy) ?? Infinity;
  return { wait, lastsUntil: wait.until ?? now + span };
}

/** The obstacle that lasts longest, and of equal ones the first. Its `until` is the time before which the group cannot go on. */
export function longestOf(
  { state }: Moment,
  { group: { policy } }: GroupScope,
  obstacles: readonly Obstacle[],
): Obstacle | null {
  const [first, ...others] = obstacles;
  if (first === undefined) return null;
  const longest = others.reduce((a, b) => (b.lastsUntil > a.lastsUntil ? b : a), first);
  const ends = obstacles.flatMap(({ wait }) => wait.until ?? []);
  if (longest.lastsUntil === Infinity || ends.length === 0) return longest;
  const end = Math.max(...ends);
  const until = (policy.officeHours && nextOfficeHour(state.service.config, policy, end)) || end;
  return { wait: { ...longest.wait, until }, lastsUntil: Math.max(longest.lastsUntil, until) };
}

/** The wait of all hosts of a group that its policy denies updates. */
export function groupWait(
  { state, now }: Moment,
  { app, group }: GroupScope,
  { rule, earliest }: Denial,
): Wait {
  const isUntried =
    limitOf({ rule }) !== undefined &&
    needsCanary(state.service.config, group.policy, updateStats(state.service, app, group, now));
  return { rule, until: earliest, policy: { ...group.policy, isUntried } };
}

/**
 * The office hours and the limit of a group, each if it denies updates now. The policy itself names only the first of them.
 *
 * @param host - one that may count towards the limit itself; null for any other
 */
export function policyObstacles(
  moment: Moment,
  scope: GroupScope,
  host: string | null,
): Obstacle[] {
  const { state, now, limits } = moment;
  const { app, group } = scope;
  const ask = (changed: Partial<NebraskaPolicy>): PolicyVerdict =>
    rolloutPolicy(
      {
        config: state.service.config,
        policy: { ...group.policy, ...changed },
        group: viewGroup(state.service, app, group, host, now),
        hasFailed: false,
        isHalted: false,
        turnAt: now,
      },
      now,
    );
  // To find when a limit ends may take a walk over all recent grants, so the hosts of a page share that.
  const shared = host === null ? limits : undefined;
  const limit = shared?.get(group) ?? ask({ officeHours: false });
  shared?.set(group, limit);
  return [ask(UNLIMITED), limit]
    .filter((verdict) => !verdict.allowed)
    .map((denial) => obstacleFrom(moment, scope, groupWait(moment, scope, denial)));
}

/** The obstacle for a result of `holdOf`, if there is one. */
export function holdObstacles(
  moment: Moment,
  scope: GroupScope,
  hold: DenialReason | null,
): Obstacle[] {
  if (hold === null) return [];
  const rollout = rolloutOf(moment.state, scope);
  if (hold !== "earlier-stage" || rollout === undefined)
    return [obstacleFrom(moment, scope, { rule: hold })];
  const stages = earlierStages(moment.state, { ...scope, rollout });
  const groups = stages.map(groupName);
  const [slowest] = stages
    .flatMap((stage) => stageObstacle(moment, stage) ?? [])
    .toSorted((a, b) => b.lastsUntil - a.lastsUntil || 0);
  const soak = Math.max(0, ...stages.map(({ group }) => soakOf(group.policy)));
  const there = slowest && { there: waitCause(slowest.wait), until: slowest.wait.until ?? null };
  const lastsUntil = (slowest?.lastsUntil ?? moment.now) + CHECK_ROUND + soak;
  return [{ wait: { rule: hold, groups, ...there }, lastsUntil }];
}

/** What keeps the hosts of an earlier stage from beginning; null if nothing does, or if all have begun. */
function stageObstacle(moment: Moment, stage: GroupScope & { rollout: Rollout }): Obstacle | null {
  const { status, progress } = stage.rollout;
  if (status === "paused" || status === "halted")
    return obstacleFrom(moment, stage, { rule: `rollout-${status}` });
  if (!progress.at(-1)?.waiting) return null;
  return longestOf(moment, stage, policyObstacles(moment, stage, null));
}
