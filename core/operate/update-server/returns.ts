/**
 * An outage of the network looks like a release that kills hosts, until they return. Then the boot ID tells them apart: a host
 * that was only cut off is still in the same boot, and one that somebody had to reset is not.
 */

import type { Instance } from "../../models/update/index.js";
import { isSleeper, loopsSinceUpdate, WATCHED_FOR } from "./control-group/index.js";
import { soakOf } from "./defaults.js";
import { MISSED_AFTER, silenceOf } from "./silence.js";
import type { HostRecord, RollCall } from "./state.js";
import { type AppScope, rolloutScopes, type Step } from "./step.js";

/** Notes the hosts for whose silence a release halts. Returns undefined if their return would prove nothing. */
export function beginRollCall(step: Step, scope: AppScope, version: string): RollCall | undefined {
  // Zincati sends no boot ID.
  if (scope.app.dialect === "zincati") return undefined;
  const call: RollCall = { missing: new Map(), returned: new Set() };
  return callRoll(step, scope, version, call) && call.missing.size > 0 ? call : undefined;
}

/** Notes which hosts have returned or fallen silent. Returns false if an outage cannot explain the halt any more. */
export function callRoll(step: Step, scope: AppScope, version: string, call: RollCall): boolean {
  return noteReturns(scope, call) && noteMissing(step, scope, version, call);
}

function noteReturns({ app, records }: AppScope, { missing, returned }: RollCall): boolean {
  for (const [id, before] of missing) {
    const host = records.hosts.get(id);
    if (host === undefined || host.isShared) return false;
    if (host.heardAt === before.heardAt) continue;
    missing.delete(id);
    if (host.bootMarks === before.bootMarks) returned.add(id);
    // An update explains a boot, but may also hide a reset. So such a host counts for neither side.
    else if (app.instances.get(id)?.version !== before.updatingTo) return false;
  }
  return true;
}

function noteMissing(step: Step, scope: AppScope, version: string, { missing }: RollCall): boolean {
  const rollouts = new Map(
    rolloutScopes(step.state, scope, version).map((each) => [each.group.id, each.rollout]),
  );
  // The hosts of its rollouts may have got only a floor so far.
  const hasGot = ({ groupId, lastGranted, lastUpdateVersion }: Instance): boolean =>
    lastUpdateVersion === version || lastGranted >= (rollouts.get(groupId)?.startedAt ?? Infinity);
  for (const instance of scope.app.instances.values()) {
    const { host: id, updateInProgress, lastUpdateVersion } = instance;
    const group = scope.app.groups.get(instance.groupId);
    if (group === undefined || !hasGot(instance) || instance.lastGranted < group.resumedAt)
      continue;
    const host = scope.records.hosts.get(id) as HostRecord;
    if (loopsSinceUpdate(host)) return false;
    const { heardAt, bootMarks, updatedAt = -Infinity } = host;
    const { updateTimeout } = group.policy;
    const soak = soakOf(group.policy);
    const silence = silenceOf(step.state, heardAt, step.now);
    const isWatched = !isSleeper(host) && heardAt <= updatedAt + Math.max(soak, WATCHED_FOR);
    const isMissing = updateInProgress
      ? silence > updateTimeout
      : isWatched && silence > MISSED_AFTER;
    if (!isMissing) continue;
    if (bootMarks === undefined) return false;
    missing.set(id, {
      heardAt,
      bootMarks,
      updatingTo: updateInProgress ? lastUpdateVersion : null,
    });
  }
  return true;
}
