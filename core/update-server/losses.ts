/** Halts a release whose hosts fall silent. */

import type { Group, NebraskaPolicy } from "../update/index.js";
import {
  compareRelease,
  comparisonText,
  isLostAfterUpdate,
  isSleeper,
  WATCHED_FOR,
} from "./control-group/index.js";
import { lossLimit, outcomesOf, triersWith } from "./promotion.js";
import { halted } from "./rollouts.js";
import { isGone, MISSED_AFTER } from "./silence.js";
import { type AppScope, type RolloutScope, rolloutScopes, type Step } from "./step.js";

/** The fewest losses at which the comparison halts a release. A single one is no rate. */
export const haltingLosses = (policy: NebraskaPolicy): number => Math.max(2, lossLimit(policy));

/** Compares each release that is under way with its control group, and halts it if it loses too many hosts. */
export function judgeByControlGroup(step: Step, inApp: AppScope): void {
  const { state, now, decided } = step;
  // After a break no host counts as lost yet, so the last comparison is the better one.
  if (now - state.listeningSince <= MISSED_AFTER) return;
  const watched = rolloutScopes(state, inApp).filter((scope) => isWatched(step, scope));
  for (const version of new Set(watched.map(({ rollout }) => rollout.version))) {
    const rollouts = rolloutScopes(state, inApp, version).filter(
      ({ rollout }) => rollout.status !== "aborted",
    );
    const { comparison, excess, lostIn } = compareRelease(step, inApp, rollouts);
    for (const { rollout } of rollouts) rollout.comparison = comparison;
    const lost = ({ group }: RolloutScope): number => lostIn.get(group.id) ?? 0;
    const [blamed] = rollouts
      .filter((scope) => lost(scope) > 0 && excess >= haltingLosses(scope.group.policy))
      .sort((a, b) => lost(b) - lost(a));
    if (blamed !== undefined && decided === undefined && !inApp.records.stops?.has(version))
      halted(step, blamed, "silent", comparisonText(comparison));
    if (rollouts.some(({ rollout }) => rollout.haltReason === "silent"))
      markLost(step, inApp, version);
  }
}

/** The hosts for whose loss a release has halted must not show as done. */
function markLost(step: Step, { app, records }: AppScope, version: string): void {
  for (const instance of app.instances.values()) {
    if (instance.version !== version || instance.updateInProgress) continue;
    const [group, host] = [app.groups.get(instance.groupId), records.hosts.get(instance.host)];
    if (group && host && isLostAfterUpdate(step, group.policy, instance, host))
      instance.isLost = true;
  }
}

/** A rollout that has stopped or is done is watched until the loss of its last host would have shown. */
function isWatched({ now }: Step, { rollout }: RolloutScope): boolean {
  const { status, statusAt, progressAt } = rollout;
  if (status === "running" || status === "aborted") return status === "running";
  // The hosts that join after the end go on making progress for good.
  const last = status === "done" ? statusAt : Math.max(statusAt, progressAt);
  return now <= last + 2 * WATCHED_FOR;
}

/** Halts a release after which more hosts have fallen silent or failed than have worked, overall or with one payload. This needs no control group. */
export function judgeSilence(step: Step, inApp: AppScope): void {
  const lost = rolloutScopes(step.state, inApp)
    // Hosts that keep their places hold the rollout back by themselves.
    .filter(({ rollout, group }) => rollout.status === "running" && !group.policy.keepsPlaces)
    .map((scope) => ({ scope, ...lostOf(step, scope) }))
    .filter(({ updating, soaking }) => updating + soaking > 0);
  const blamed = new Set<string>();
  for (const { scope } of lost) {
    const { version } = scope.rollout;
    const outnumber = (groups: readonly Group[]): boolean => {
      const own = lost.filter(
        ({ scope: { group, rollout } }) => rollout.version === version && groups.includes(group),
      );
      const { failed, ended } = outcomesOf(groups, version);
      const late = own.reduce((sum, { soaking }) => sum + soaking, 0);
      const losses = own.reduce((sum, { updating }) => sum + updating, failed + late);
      return losses >= lossLimit(scope.group.policy) && losses > ended - failed - late;
    };
    const sets = [[...inApp.app.groups.values()], triersWith(scope, version)];
    if (blamed.has(version) || !sets.some(outnumber)) continue;
    blamed.add(version);
    halted(step, scope, "silent");
  }
}

/** Counts the hosts that have fallen silent with a release since its rollout began or was resumed. */
function lostOf(
  step: Step,
  { group, records, rollout }: RolloutScope,
): Record<"updating" | "soaking", number> {
  const { policy, trials } = group;
  const { soak = 0 } = policy;
  const trial = trials.get(rollout.version);
  const lost = { updating: 0, soaking: 0 };
  for (const heardAt of trial?.open.values() ?? []) {
    if (!isGone(step, policy, heardAt)) break;
    lost.updating++;
  }
  for (const id of (soak > 0 && trial?.ended) || []) {
    const host = records.hosts.get(id);
    if (host === undefined || isSleeper(host)) continue;
    const { heardAt, updatedAt = 0 } = host;
    if (!trial?.failed.has(id) && heardAt < updatedAt + soak && isGone(step, policy, heardAt))
      lost.soaking++;
  }
  return lost;
}
