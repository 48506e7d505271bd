import { MINUTE } from "../../core/kernel/index.js";
import type { NebraskaPolicy } from "../../core/models/update/index.js";
import {
  haltingLosses,
  isExcess,
  LOST_AFTER,
  type Losses,
  MISSED_AFTER,
  SURVIVED_AFTER,
  soakOf,
} from "../../core/operate/update-server/index.js";
import type { SampledRollout } from "./course.js";

/**
 * Counts the hosts that get a release which kills each of them after its first check, until the comparison with the control group
 * halts it. Until the first of them is missed, such a release takes the course of a good one, so that is the `future`.
 */
export function reachedUntilMissed(
  { granted, up }: SampledRollout,
  needing: readonly number[],
  policy: NebraskaPolicy,
  usual: Losses,
): number {
  const updates = needing
    .map((host) => ({ from: granted[host] as number, to: up[host] as number }))
    .filter(({ to }) => Number.isFinite(to))
    .sort((a, b) => a.to - b.to);
  const updated = { lost: 0, minutes: 0 };
  const control = { ...usual };
  let before = 0;
  const last = updates.find(({ from, to }) => {
    control.minutes += ((needing.length - updated.lost) * (to - before)) / MINUTE;
    before = to;
    updated.lost += 1;
    updated.minutes += (to + LOST_AFTER - from) / MINUTE;
    return updated.lost >= haltingLosses(policy) && isExcess(updated, control);
  });
  // What waits for a later check of an updated host waits for good.
  const blockedAt =
    (updates[0]?.to ?? 0) +
    Math.min(soakOf(policy) || Infinity, policy.slowStart ? SURVIVED_AFTER : Infinity);
  const end = Math.min(blockedAt, (last?.to ?? Infinity) + MISSED_AFTER);
  const reached = updates.filter(({ from }) => from <= end).length;
  return Math.max(reached, Math.min(updates.length, haltingLosses(policy)));
}
