/** The order in which a release reaches hosts: one canary for all groups, then waves and stages, each after its soak time. */

import type { Micros } from "../../kernel/index.js";
import {
  compareNebraskaVersions,
  type DenialReason,
  type Group,
  type NebraskaPolicy,
  nextPackage,
  type Package,
  paceOf,
  targetOf,
  turnOf,
  UNCOUNTED_UPDATES,
  updateStats,
} from "../../models/update/index.js";
import { loopsSinceUpdate } from "./control-group/index.js";
import { DEFAULT_HALT, lossLimit, soakOf } from "./defaults.js";
import { awaitsMissingHosts } from "./missing.js";
import { nodeHold, nodeStanding } from "./readiness/index.js";
import { CHECK_ROUND, isGone } from "./silence.js";
import { awaitsSurvivors } from "./slow-start.js";
import type { GroupRecord, HostRecord, ServerState } from "./state.js";
import {
  type AppScope,
  archOf,
  type GroupScope,
  groupsFor,
  isFixed,
  type RolloutScope,
  rolloutOf,
  rolloutScopes,
  type Step,
} from "./step.js";
import { exactStandingOf } from "./survey.js";

/** A turn after all waves. */
const LAST_TURN: Micros = Number.MAX_SAFE_INTEGER;

/** Of so many hosts that run a release, one newcomer may still lack it when its rollout is done. */
const HOSTS_PER_NEWCOMER = 4;

/** What became of the updates to a version, in some groups. */
export function outcomesOf(
  groups: Iterable<Group>,
  version: string,
): Record<"failed" | "ended", number> {
  const sum = { failed: 0, ended: 0 };
  for (const { trials } of groups) {
    sum.failed += trials.get(version)?.failed.size ?? 0;
    sum.ended += trials.get(version)?.ended.size ?? 0;
  }
  return sum;
}

/** Whether a host has staged a release but is not trying it, because its node could not be drained. A new grant ends that. */
export function hasYielded({ app, records }: AppScope, host: string): boolean {
  if (!records.yielded?.has(host)) return false;
  const instance = app.instances.get(host);
  return instance?.awaitsReboot === true && instance.updateInProgress;
}

export function hasWorkedIn(groups: Iterable<Group>, version: string): boolean {
  const { failed, ended } = outcomesOf(groups, version);
  return ended > failed;
}

/** Whether the payload that a group gets for a version has worked on a host. That of another processor proves nothing. */
export function hasPayloadWorked(scope: GroupScope, version: string): boolean {
  const { group } = scope;
  return (
    hasWorkedIn([group], version) ||
    hasWorkedIn(groupsFor(scope, archOf(scope, group.channelId)), version)
  );
}

/** The groups that try a version together: all of them until it has worked somewhere, and then those with the same payload. */
export function triersWith(scope: GroupScope, version: string): Group[] {
  const all = [...scope.app.groups.values()];
  return hasWorkedIn(all, version) ? groupsFor(scope, archOf(scope, scope.group.channelId)) : all;
}

/** Whether a payload that works elsewhere has worked on no host of a platform, and has lost enough of them for a halt. */
export function killsPlatform(scope: GroupScope, version: string, platform = ""): boolean {
  if (platform === "") return false;
  const { app, group, records } = scope;
  const isOnIt = (id: string): boolean => records.hosts.get(id)?.platform === platform;
  const trials = [...app.groups.values()].flatMap((each) => each.trials.get(version) ?? []);
  const limit = Math.max(DEFAULT_HALT.failures, lossLimit(group.policy));
  let lost = 0;
  for (const { open } of trials) {
    // Hosts that are lost are the first ones.
    for (const id of open.keys()) {
      if (lost >= limit || app.instances.get(id)?.isLost !== true) break;
      if (isOnIt(id)) lost++;
    }
  }
  if (lost < limit) return false;
  for (const { ended, failed } of trials) {
    for (const id of ended) if (isOnIt(id) && !failed.has(id)) return false;
  }
  return hasPayloadWorked(scope, version);
}

/** The rollouts of the same release that must pass before this one grants anything. */
export function earlierStages(state: ServerState, scope: RolloutScope): RolloutScope[] {
  const own = scope.group.policy.stage ?? Infinity;
  return rolloutScopes(state, scope, scope.rollout.version).filter(
    ({ group, rollout }) =>
      (group.policy.stage ?? Infinity) < own &&
      rollout.hasPassed !== true &&
      rollout.status !== "aborted",
  );
}

/** Returns why no host may download a release that a channel offers; null if they may. */
export function releaseHold({ records }: AppScope, releaseId: string): DenialReason | null {
  const release = records.releases.get(releaseId);
  if (release?.approvedBy === null) return "release-unapproved";
  return release?.isWithheld ? "payload-unusable" : null;
}

/** Returns what keeps its next release from a host on `version`, beyond the limits of its group; null if nothing does. */
export function holdOf(
  state: ServerState,
  scope: GroupScope,
  { host, version }: Readonly<Record<"host" | "version", string>>,
  now: Micros,
): DenialReason | null {
  const { app, group, records } = scope;
  const target = targetOf(app, group);
  if (!isFixed(state) || target === null || compareNebraskaVersions(version, target.version) >= 0)
    return null;
  const next = nextPackage("fixed", app, group, target, version);
  if (records.stops?.has(next.version)) return "rollout-halted";
  const flaw = releaseHold(scope, next.id);
  if (flaw !== null) return flaw;
  const rollout = rolloutOf(state, scope);
  if (rollout?.version === target.version) {
    if (earlierStages(state, { ...scope, rollout }).length > 0) return "earlier-stage";
    if (awaitsMissingHosts({ state, now }, { ...scope, rollout }, host)) return "hosts-missing";
    if (awaitsSoak(state, { ...scope, rollout }, host, now)) return "soaking";
    if (awaitsSurvivors({ ...scope, rollout }, host)) return "slow-start";
  }
  const isSpared =
    !app.instances.get(host)?.updateInProgress &&
    killsPlatform(scope, next.version, records.hosts.get(host)?.platform);
  if (isSpared || hasEnoughTriers(scope, next, host)) return "release-untried";
  return nodeHold({ state, now }, scope, { host, version }, next.version);
}

function awaitsSoak(
  state: ServerState,
  { app, group, records, rollout }: RolloutScope,
  host: string,
  now: Micros,
): boolean {
  const { waves } = group.policy;
  const soak = soakOf(group.policy);
  if (soak === 0) return false;
  if (waves !== undefined) {
    const open = rollout.openTurn ?? Math.min(...waves.map(({ at }) => at));
    return (turnOf(paceOf(group), host, rollout.version) ?? 0) > open;
  }
  const isAside = (id: string): boolean => hasYielded({ app, records }, id);
  const isTrying = app.instances.get(host)?.updateInProgress && !isAside(host);
  if (rollout.openTurn !== undefined || isTrying) return false;
  if (updateStats(state.service, app, group, now).inProgress > 0) return true;
  // If the first host fails, vanishes or leaves the group, another one takes its turn, until they are enough for a halt.
  const trial = group.trials.get(rollout.version);
  const isHere = (id: string): boolean => app.instances.get(id)?.groupId === group.id;
  // One survivor and one loss neither open the rollout nor halt it, so a further host must decide.
  const hasSurvived = (id: string): boolean => {
    const record = records.hosts.get(id);
    if (record === undefined || trial?.failed.has(id) || loopsSinceUpdate(record)) return false;
    return record.heardAt >= (record.updatedAt ?? Infinity) + soak;
  };
  const ended = [...(trial?.ended ?? [])].filter((id) => isHere(id) && !hasSurvived(id));
  const others = [...ended, ...(trial?.open.keys() ?? [])].filter(
    (id) => id !== host && !isAside(id),
  );
  if (others.length >= lossLimit(group.policy)) return true;
  return ended.some((id) => {
    const record = records.hosts.get(id);
    if (record === undefined || trial?.failed.has(id) || loopsSinceUpdate(record)) return false;
    if (nodeStanding({ app, records }, id) === "lost") return false;
    return (
      group.policy.keepsPlaces === true || !isGone({ state, now }, group.policy, record.heardAt)
    );
  });
}

/**
 * How many hosts may try a version that has neither worked nor failed. A group without a limit, as Terraform makes it by default,
 * would try it on all hosts before the first has failed.
 */
export function trierLimit(policy: NebraskaPolicy): number {
  const { safeMode, maxUpdatesPerPeriod: max } = policy;
  if (safeMode) return 1;
  return max < UNCOUNTED_UPDATES ? max : lossLimit(policy);
}

/** Until a payload has worked, a group's limit counts the hosts of all that try it. After a loss, that limit is one. */
function hasEnoughTriers(
  scope: GroupScope,
  { id: releaseId, version }: Package,
  host: string,
): boolean {
  if (hasPayloadWorked(scope, version)) return false;
  const { app, group, records } = scope;
  const { policy } = group;
  const triers = triersWith(scope, version);
  const { failed } = outcomesOf(triers, version);
  const isProven = ({ provenRelease }: GroupRecord): boolean => provenRelease === releaseId;
  if (failed === 0 && [...records.groups.values()].some(isProven)) return false;
  const wasOffered = records.releases.get(releaseId)?.spec.wasOffered === true;
  const limit = failed > 0 ? 1 : wasOffered ? Infinity : trierLimit(policy);
  const open = triers.flatMap(({ trials }) => trials.get(version)?.open ?? []);
  // To offer it again reaches no further host.
  if (open.some((hosts) => hosts.has(host)) && !hasYielded(scope, host)) return false;
  let [lost, trying] = [0, 0];
  for (const hosts of open) {
    // Hosts that are lost are the first ones, so the others need no walk.
    let rest = hosts.size;
    for (const id of hosts.keys()) {
      if (app.instances.get(id)?.isLost !== true) break;
      lost++;
      rest--;
    }
    for (const id of records.yielded ?? [])
      if (hosts.has(id) && hasYielded(scope, id) && !app.instances.get(id)?.isLost) rest--;
    trying += rest;
  }
  return lost > 0 ? trying > 0 || failed + lost >= lossLimit(policy) : trying >= limit;
}

/** The hosts of a rollout, by what they say about its release. */
interface Evidence {
  /** They run it, and were heard of after its soak time. */
  good: number;
  /** They got it, and fell silent before that, keep rebooting or have lost their node. */
  lost: number;
  failed: number;
  /** They are yet to update or to soak, and `firstTurn` is their earliest wave. */
  pending: number;
  firstTurn: Micros;
  /** The earliest wave of those that have given up their places, which `firstTurn` leaves out. */
  yieldedTurn: Micros;
  /** They are yet to update, but have missed their checks. */
  absent: number;
  /** They are yet to update, but came late and have not had their time. A fleet that replaces hosts always has some. */
  newcomers: number;
}

/** Walks over the hosts of a rollout. */
export function evidenceOf(
  step: Pick<Step, "state" | "now">,
  { app, group, records, rollout }: RolloutScope,
): Evidence {
  const { state, now } = step;
  const { policy } = group;
  const { updateTimeout, keepsPlaces = false } = policy;
  const soak = soakOf(policy);
  const grace = CHECK_ROUND + updateTimeout;
  const blamed = group.trials.get(rollout.version)?.failed;
  const found = {
    good: 0,
    lost: 0,
    failed: 0,
    pending: 0,
    firstTurn: LAST_TURN,
    yieldedTurn: LAST_TURN,
    absent: 0,
    newcomers: 0,
  };
  for (const instance of app.instances.values()) {
    if (instance.groupId !== group.id) continue;
    const host = records.hosts.get(instance.host) as HostRecord;
    const { createdAt, heardAt, updatedAt = -Infinity } = host;
    const standing = exactStandingOf(state.service, app, instance, now);
    // A host with a broken network must not hold back the next wave.
    const hasFailed = standing === "failed" || standing === "retrying";
    const hasGot = instance.lastUpdateVersion === rollout.version;
    const isSoaking = hasGot && instance.status === "Complete" && heardAt < updatedAt + soak;
    const isAway = !keepsPlaces && isGone(step, policy, heardAt);
    const isNew = createdAt > rollout.startedAt + grace && heardAt - createdAt <= grace + soak;
    const isRebooting = hasGot && instance.lastGranted >= group.resumedAt && loopsSinceUpdate(host);
    const node = nodeStanding({ app, records }, instance.host);
    if (isAway && hasGot && (isSoaking || instance.updateInProgress)) found.lost++;
    else if (standing === "done" && (isRebooting || node === "lost")) found.lost++;
    else if (hasFailed && (!isAway || blamed?.has(instance.host))) found.failed++;
    else if (standing === "silent" && hasGot && instance.status === "Error") found.lost++;
    else if (standing === "silent" && !isSoaking && !instance.updateInProgress) continue;
    else if (standing === "done" && !isSoaking && node === null) found.good++;
    else if (isNew) found.newcomers++;
    else if (isAway) found.absent++;
    else {
      found.pending++;
      const turn = turnOf(paceOf(group), instance.host, rollout.version) ?? LAST_TURN;
      if (hasYielded({ app, records }, instance.host))
        found.yieldedTurn = Math.min(found.yieldedTurn, turn);
      else found.firstTurn = Math.min(found.firstTurn, turn);
    }
  }
  return found;
}

const isThrough = ({ good, pending, newcomers }: Evidence): boolean =>
  pending === 0 && newcomers * HOSTS_PER_NEWCOMER <= good;

/** Whether every host that is not silent runs the release, and it has worked on more hosts than it may have cost. */
export function isComplete(evidence: Evidence): boolean {
  const { good, lost, failed, absent } = evidence;
  return isThrough(evidence) && failed + absent === 0 && good > lost;
}

/** Opens the next wave, or the next stage, if the hosts before it have shown that the release works. */
export function promote({ now }: Step, { group, rollout }: RolloutScope, evidence: Evidence): void {
  const { good, lost, failed, pending, firstTurn, yieldedTurn } = evidence;
  const { stage, waves } = group.policy;
  const soak = soakOf(group.policy);
  const hasWorked = good > lost;
  // A wave or a group is only known to be empty when all hosts have had the time to check.
  const isEmpty = good + lost + failed === 0 && now - rollout.startedAt > CHECK_ROUND;
  // A wave whose nodes cannot be drained is not empty. It stops holding the next one only when the release has worked.
  const turn = hasWorked ? firstTurn : Math.min(firstTurn, yieldedTurn);
  if (soak > 0 && (hasWorked || (isEmpty && pending > 0 && waves !== undefined)))
    rollout.openTurn = Math.max(rollout.openTurn ?? 0, turn);
  if (stage !== undefined && (hasWorked || isEmpty) && isThrough(evidence) && !rollout.missing)
    rollout.hasPassed = true;
}
