import {
  type DenialReason,
  needsCanary,
  type PolicyVerdict,
  updateStats,
} from "../models/update/index.js";
import {
  earlierStages,
  type GroupScope,
  groupName,
  rolloutOf,
} from "../operate/update-server/index.js";
import { limitOf, type Wait } from "../rules/waits/index.js";
import type { Moment } from "./moment.js";

export type Denial = Extract<PolicyVerdict, { allowed: false }>;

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

/** The wait for a result of `holdOf`. */
export function holdWait(
  { state }: Moment,
  scope: GroupScope,
  hold: DenialReason | null,
): Wait | null {
  const rollout = rolloutOf(state, scope);
  if (hold !== "earlier-stage" || rollout === undefined) return hold && { rule: hold };
  const groups = earlierStages(state, { ...scope, rollout }).map(groupName);
  return { rule: hold, groups };
}
