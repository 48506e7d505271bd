/** Without a limit, all hosts have a release before the first is missed. A slow start lets it spread only as hosts survive it. */

import type { Micros } from "../../kernel/index.js";
import {
  type Instance,
  type NebraskaPolicy,
  UNCOUNTED_UPDATES,
} from "../../models/update/index.js";
import { isSleeper, loopsSinceUpdate } from "./control-group/index.js";
import { CHECK_ROUND, isGone, MISSED_AFTER, silenceOf } from "./silence.js";
import type { HostRecord, Rollout } from "./state.js";
import type { RolloutScope, Step } from "./step.js";

/** A host has survived a release with a request so long after its update. By then, those that updated with it and died are missed. */
export const SURVIVED_AFTER: Micros = MISSED_AFTER;

/** How many hosts may have a release without having survived it yet. */
export const slowStartLimit = (survivors: number): number => 5 + 3 * survivors;

/** Whether nothing in a policy keeps a release from reaching all hosts within one round of checks. */
export function needsSlowStart(policy: NebraskaPolicy): boolean {
  const { maxUpdatesPerPeriod, slowStart, waves, throttle } = policy;
  return maxUpdatesPerPeriod >= UNCOUNTED_UPDATES && !(slowStart || waves || throttle);
}

/** Whether a host is updating in a rollout, or has completed an update in it, perhaps to a floor. */
const hasBegun = (instance: Instance, { startedAt }: Rollout): boolean =>
  instance.lastGranted >= startedAt &&
  (instance.updateInProgress || instance.version === instance.lastUpdateVersion);

export function awaitsSurvivors({ app, group, rollout }: RolloutScope, host: string): boolean {
  if (!group.policy.slowStart || rollout.status === "done") return false;
  const instance = app.instances.get(host);
  return (rollout.room ?? 1) <= 0 && !(instance && hasBegun(instance, rollout));
}

/** Counts a grant until the hosts are next counted. */
export function takeRoom({ group, rollout }: RolloutScope): void {
  if (group.policy.slowStart) rollout.room = (rollout.room ?? slowStartLimit(0)) - 1;
}

/** Where more than one of so many hosts is missed within a long timeout, the others wait for their fate. */
const SURVIVORS_PER_MISSED = 100;

/** Walks over the hosts of a rollout, and notes how many more may begin. */
export function countRoom(step: Step, { app, group, records, rollout }: RolloutScope): void {
  const { policy } = group;
  if (!policy.slowStart) return;
  let [survivors, atRisk, missed] = [0, 0, 0];
  for (const instance of app.instances.values()) {
    if (instance.groupId !== group.id || !hasBegun(instance, rollout)) continue;
    const host = records.hosts.get(instance.host) as HostRecord;
    const { heardAt, updatedAt = Infinity } = host;
    const hasSurvived = heardAt >= updatedAt + SURVIVED_AFTER && !loopsSinceUpdate(host);
    if (instance.version === rollout.version && hasSurvived) survivors++;
    else if (policy.keepsPlaces && instance.updateInProgress) atRisk++;
    // The comparison with the control group has an hour to halt the release, before others replace the lost hosts.
    else if (!isGone(step, policy, heardAt + CHECK_ROUND)) {
      atRisk++;
      const isMissed = silenceOf(step.state, heardAt, step.now) > MISSED_AFTER;
      if (isMissed && instance.updateInProgress && !isSleeper(host)) missed++;
    }
  }
  const isInDoubt = missed > 1 && missed * SURVIVORS_PER_MISSED > survivors;
  rollout.room = isInDoubt ? 0 : slowStartLimit(survivors) - atRisk;
}
