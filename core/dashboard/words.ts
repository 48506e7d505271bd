import { type PolicyVerdict, updateStats } from "../update/index.js";
import type { GroupScope } from "../update-server/index.js";
import { counted, exactDuration } from "../view/index.js";
import type { Moment } from "./moment.js";

export type Denial = Extract<PolicyVerdict, { allowed: false }>;

/** Says why a rule that is the same for all hosts of a group denies updates, as a clause. */
export function limitText(
  { state, now }: Moment,
  { app, group }: GroupScope,
  { rule, earliest }: Denial,
): string {
  const { safeMode, maxUpdatesPerPeriod, periodInterval, timezone, updateTimeout } = group.policy;
  const limit = (per: string): string =>
    safeMode && updateStats(state.service, app, group, now).attempted === 0
      ? `safe mode allows one update ${per} until a host has tried the release`
      : `the group is at its limit of ${counted(maxUpdatesPerPeriod, "update")} ${per}`;
  const texts: Partial<Record<Denial["rule"], () => string>> = {
    "updates-disabled": () => "the group's policy has updates switched off",
    "rollout-halted": () => "the rollout has halted",
    "rollout-paused": () => "the rollout is paused",
    "outside-office-hours": () =>
      earliest === null
        ? `the policy has office hours in the unknown time zone "${timezone}"`
        : `it is outside office hours (Monday to Friday, 9:00 to 17:00, ${timezone})`,
    "max-updates-per-period": () => limit(`in ${exactDuration(periodInterval)}`),
    "max-concurrent": () => limit("at a time"),
    "max-timed-out": () =>
      `safe mode stops after updates that take longer than ${exactDuration(updateTimeout)}`,
  };
  return texts[rule]?.() ?? `the rule ${rule} denies it`;
}
