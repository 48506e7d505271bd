import type { Micros } from "../../../kernel/index.js";
import { isOfficeHour, nextOfficeHour } from "./office-hours.js";
import type { DenialReason, NebraskaPolicy, ServiceConfig, UpdateStats } from "./state.js";

/** A group with a cap this large is not counted, unless it is in safe mode. */
export const UNCOUNTED_UPDATES = 900_000;

/** What a policy decides on, besides itself. */
export interface PolicyCase {
  readonly config: ServiceConfig;
  readonly policy: NebraskaPolicy;
  /** Whether the version has failed on this host. */
  readonly hasFailed: boolean;
  readonly isHalted: boolean;
  readonly isPaused?: boolean;
  /** When the waves or the throttle let the host pass; null for never. */
  readonly turnAt: Micros | null;
  readonly group: GroupView;
}

/** The updates of a group. They are only counted if a rule needs that. */
export interface GroupView {
  stats(): UpdateStats;
  /** When fewer than `max` grants are younger than the period, if nothing else happens. */
  periodFreeAt(max: number): Micros | null;
  /** When fewer than `max` updates count as in progress, if nothing else happens. */
  placeFreeAt(max: number): Micros | null;
}

/** Names the rule that denies an update, and when it lets the host pass if nothing else happens. */
export type PolicyVerdict =
  | { readonly allowed: true }
  | { readonly allowed: false; readonly rule: DenialReason; readonly earliest: Micros | null };

const ALLOWED: PolicyVerdict = { allowed: true };

/** Nebraska's rules in its order, with the others between those that need no counts and those that do. */
export function rolloutPolicy(question: PolicyCase, now: Micros): PolicyVerdict {
  const { config, policy, group, turnAt } = question;
  if (!policy.updatesEnabled) return denied("updates-disabled", null);
  if (question.hasFailed) return denied("failed-before", null);
  if (question.isHalted) return denied("rollout-halted", null);
  if (question.isPaused === true) return denied("rollout-paused", null);
  if (turnAt === null || turnAt > now) return denied("not-its-turn", turnAt);
  if (policy.officeHours && !isOfficeHour(config, policy, now)) {
    return denied("outside-office-hours", nextOfficeHour(config, policy, now));
  }
  if (policy.maxUpdatesPerPeriod >= UNCOUNTED_UPDATES && !policy.safeMode) return ALLOWED;
  const stats = group.stats();
  const isCanary = needsCanary(config, policy, stats);
  const max = isCanary ? 1 : policy.maxUpdatesPerPeriod;
  if (stats.grantedInLastPeriod >= max) {
    return denied("max-updates-per-period", group.periodFreeAt(max));
  }
  if (stats.inProgress >= max) return denied("max-concurrent", group.placeFreeAt(max));
  if (policy.safeMode && stats.timedOut >= max) return denied("max-timed-out", null);
  return ALLOWED;
}

/**
 * Whether safe mode allows only one update. For Nebraska, a canary that has failed is enough to end that, and a limit of 0 has
 * a canary too.
 */
export function needsCanary(
  { profile }: ServiceConfig,
  { safeMode, maxUpdatesPerPeriod }: NebraskaPolicy,
  { attempted, succeeded }: UpdateStats,
): boolean {
  if (profile !== "fixed") return safeMode && attempted === 0;
  return safeMode && succeeded === 0 && maxUpdatesPerPeriod > 0;
}

function denied(rule: DenialReason, earliest: Micros | null): PolicyVerdict {
  return { allowed: false, rule, earliest };
}
