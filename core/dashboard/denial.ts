import { type PolicyVerdict, updateStats } from "../update/index.js";
import type { GroupScope } from "../update-server/index.js";
import { limitOf, type Wait } from "../waits/index.js";
import type { Moment } from "./moment.js";

export type Denial = Extract<PolicyVerdict, { allowed: false }>;

/** The wait of all hosts of a group that its policy denies updates. */
export function groupWait(
  { state, now }: Moment,
  { app, group }: GroupScope,
  { rule, earliest }: Denial,
): Wait {
  const isUntried =
    group.policy.safeMode &&
    limitOf({ rule }) !== undefined &&
    updateStats(state.service, app, group, now).attempted === 0;
  return { rule, until: earliest, policy: { ...group.policy, isUntried } };
}
