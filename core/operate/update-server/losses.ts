/** Halts a release whose hosts fall silent or keep rebooting, or whose nodes are not ready. */

import type { Micros } from "../../kernel/index.js";
import type { Group, NebraskaPolicy } from "../../models/update/index.js";
import {
  compareRelease,
  comparisonText,
  isLostAfterUpdate,
  isMostLost,
  isSleeper,
  loopsSinceUpdate,
  lossText,
  WATCHED_FOR,
} from "./control-group/index.js";
import { lossLimit, soakOf } from "./defaults.js";
import { killsPlatform, outcomesOf, triersWith } from "./promotion.js";
import { haltingNodes, lostNodesText } from "./readiness/index.js";
import { halted } from "./rollouts.js";
import { isGone, MISSED_AFTER } from "./silence.js";
import type { Comparison } from "./state.js";
import { type AppScope, appScopes, type RolloutScope, rolloutScopes, type Step } from "./step.js";
import { reviewNodeHalts } from "./stops.js";

/** The fewest losses at which the comparison halts a release. A single one is no rate. */
export const haltingLosses = (policy: NebraskaPolicy): number => Math.max(2, lossLimit(policy));

/** After a listing of the nodes, halts the releases that have lost too many, and resumes those whose nodes are back. */
export function judgeNodes(step: Step): void {
  for (const inApp of appScopes(step.state)) {
    reviewNodeHalts(step, inApp);
    const stopped = new Set(inApp.records.stops?.keys());
    for (const scope of rolloutScopes(step.state, inApp)) {
      if (stopped.has(scope.rollout.version)) continue;
      const evidence = lostNodesText(haltingNodes(scope, lossLimit(scope.group.policy)));
      if (evidence === null) continue;
      halted(step, scope, "nodes", evidence);
      stopped.add(scope.rollout.version);
    }
  }
}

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
      .filter((scope) => lost(scope) > 0)
      .filter(
        (scope) => excess >= haltingLosses(scope.group.policy) || hasLostMost(scope, comparison),
      )
      .sort((a, b) => lost(b) - lost(a));
    if (comparison.updated.lost > 0) markLost(step, inApp, version);
    if (blamed !== undefined && decided === undefined && !inApp.records.stops?.has(version))
      halted(step, blamed, "silent", comparisonText(comparison));
  }
}

/** A small fleet, or one with a short history, can lose all hosts, or all of a platform, before a test rules out chance. */
function hasLostMost(scope: RolloutScope, comparison: Comparison): boolean {
  const { status, version } = scope.rollout;
  const least = haltingLosses(scope.group.policy);
  if (status === "done" && comparison.updated.lost >= least && isMostLost(comparison)) return true;
  return comparison.byPlatform.some(
    ({ platform, updated: { hosts, lost } }) =>
      lost >= least && 2 * lost > hosts && killsPlatform(scope, version, platform),
  );
}

/** The hosts that the comparison counts as lost must not show as done. */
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

/** Halts a release after which more hosts were lost or have failed than have worked, overall or with one payload. This needs no control group. */
export function judgeSilence(step: Step, inApp: AppScope): void {
  const lost = rolloutScopes(step.state, inApp)
    .filter(({ rollout }) => rollout.status === "running")
    .map((scope) => ({ scope, ...lostOf(step, scope) }))
    .filter(({ updating, soaking, rebooting }) => updating + soaking + rebooting > 0);
  const blamed = new Set<string>();
  for (const { scope } of lost) {
    const { version } = scope.rollout;
    const tally = (groups: readonly Group[]) => {
      const own = lost.filter(
        ({ scope: { group, rollout } }) => rollout.version === version && groups.includes(group),
      );
      const { failed, ended } = outcomesOf(groups, version);
      const rebooting = own.reduce((sum, each) => sum + each.rebooting, 0);
      const late = own.reduce((sum, { soaking }) => sum + soaking, rebooting);
      const losses = own.reduce((sum, { updating }) => sum + updating, failed + late);
      return { losses, rebooting, worked: ended - failed - late };
    };
    const sets = [[...inApp.app.groups.values()], triersWith(scope, version)];
    const found = sets
      .map(tally)
      .find(({ losses, worked }) => losses >= lossLimit(scope.group.policy) && losses > worked);
    if (blamed.has(version) || found === undefined) continue;
    blamed.add(version);
    const { losses, rebooting, worked } = found;
    // The reason alone would send the operator looking for silent hosts.
    const evidence = lossText({ lost: rebooting, hosts: losses + worked }, rebooting);
    halted(step, scope, "silent", rebooting > 0 ? evidence : undefined);
  }
}

/** Counts the hosts that were lost with a release since its rollout began or was resumed. */
function lostOf(
  step: Step,
  { group, records, rollout }: RolloutScope,
): Record<"updating" | "soaking" | "rebooting", number> {
  const { policy, trials } = group;
  const soak = soakOf(policy);
  const trial = trials.get(rollout.version);
  const lost = { updating: 0, soaking: 0, rebooting: 0 };
  // Silent hosts that keep their places hold the rollout back by themselves.
  const isSilent = (heardAt: Micros): boolean =>
    !policy.keepsPlaces && isGone(step, policy, heardAt);
  for (const heardAt of trial?.open.values() ?? []) {
    if (!isSilent(heardAt)) break;
    lost.updating++;
  }
  for (const id of trial?.ended ?? []) {
    const host = records.hosts.get(id);
    if (host === undefined || trial?.failed.has(id)) continue;
    const { heardAt, updatedAt = 0 } = host;
    if (loopsSinceUpdate(host)) lost.rebooting++;
    else if (!isSleeper(host) && heardAt < updatedAt + soak && isSilent(heardAt)) lost.soaking++;
  }
  return lost;
}
