/**
 * A host that took a release and has not been heard of since may be dead. It is *missing*, and keeps its place until it returns, an
 * operator releases it, or the hosts without the release show that such silence is usual. If its place were free, a release that
 * kills some hosts would reach all others, and their success would outweigh the dead.
 */

import { HOUR, MINUTE, type Micros } from "../../kernel/index.js";
import { type Instance, type NebraskaPolicy, updateStats } from "../../models/update/index.js";
import { compareNames, listNames } from "../../text/words/index.js";
import {
  HOSTS_PER_LOSS,
  HOURS_ASLEEP_MAX,
  isSleeper,
  isUsual,
  LOST_AFTER,
  patienceWith,
} from "./control-group/index.js";
import { DEFAULT_HALT, lossLimit, soakOf } from "./defaults.js";
import { CHECK_ROUND, isGone, MISSED_AFTER, silenceOf } from "./silence.js";
import type { HostRecord, ServerState } from "./state.js";
import { type AppScope, isFixed, type RolloutScope, rolloutScopes, type Step } from "./step.js";

type Moment = Pick<Step, "state" | "now">;

/** A host that fell silent with a release, before it had shown that the release works. */
interface SilentHost {
  readonly id: string;
  readonly record: HostRecord;
  readonly scope: RolloutScope;
  /** It has reported the release, but has not lasted for the soak time. */
  readonly wasSoaking: boolean;
}

interface Silence {
  readonly missing: readonly SilentHost[];
  /** Hosts that were neither updating nor soaking have fallen silent too. A night or an outage may be the cause of all. */
  readonly isWidespread: boolean;
}

/** Notes the missing hosts of each rollout that has not ended, and whether its release must wait for them. */
export function noteMissingHosts(moment: Moment, inApp: AppScope): void {
  if (!isFixed(moment.state)) return;
  for (const rollouts of rolloutsByRelease(moment.state, inApp)) {
    const { missing } = findMissing(moment, rollouts);
    const isHeld = missing.some(({ scope }) => missing.length >= missingLimit(scope));
    for (const { rollout } of rollouts) {
      const own = missing.filter(({ scope }) => scope.rollout === rollout);
      const hosts = own.map(({ id }) => id).sort(compareNames);
      const places = own.filter(({ wasSoaking }) => !wasSoaking).length;
      if (hosts.length > 0 || isHeld) rollout.missing = { hosts, places, isHeld };
      else delete rollout.missing;
    }
  }
}

/** Whether a host must not begin, because too many hosts are missing, or they have the places that are left in its group. */
export function awaitsMissingHosts(
  { state, now }: Moment,
  { app, group, rollout: { missing } }: RolloutScope,
  host: string,
): boolean {
  if (missing === undefined) return false;
  const instance = app.instances.get(host);
  if (instance?.updateInProgress && !instance.awaitsReboot) return false;
  const { inProgress } = updateStats(state.service, app, group, now);
  return missing.isHeld || inProgress + missing.places >= group.policy.maxUpdatesPerPeriod;
}

/** Returns a rollout for each release that must halt for its missing hosts. The wait for a halt is harmless, because no host begins. */
export function haltingRollouts(moment: Moment, inApp: AppScope): RolloutScope[] {
  return rolloutsByRelease(moment.state, inApp).flatMap((rollouts) => {
    const { stops } = inApp.records;
    if (!rollouts.some(({ rollout }) => rollout.missing?.isHeld && !stops?.has(rollout.version)))
      return [];
    const { missing, isWidespread } = findMissing(moment, rollouts);
    const gone = missing.filter(({ record: { heardAt }, scope, wasSoaking }) => {
      // The silence of one host is weak evidence, and so is that of hosts which have run the release.
      const maySleep = isWidespread || wasSoaking || missing.length === 1;
      const isPastNight = silenceOf(moment.state, heardAt, moment.now) > HOURS_ASLEEP_MAX * HOUR;
      return isGone(moment, scope.group.policy, heardAt) && (isPastNight || !maySleep);
    });
    return gone.find(({ scope }) => gone.length >= missingLimit(scope))?.scope ?? [];
  });
}

/** Names some hosts of an application, by their aliases if they have them. */
export const hostNames = ({ records }: AppScope, ids: readonly string[]): string =>
  listNames(ids.map((id) => records.hosts.get(id)?.alias || id).sort(compareNames));

/** The hosts of all groups that fell silent with a release since it began or was resumed, whether that is usual or not. */
export function silentHosts(moment: Moment, inApp: AppScope, version: string): string[] {
  const rollouts = new Map(
    rolloutScopes(moment.state, inApp, version).map((scope) => [scope.group.id, scope]),
  );
  const silent = [...inApp.app.instances.values()].filter((instance) => {
    const scope = rollouts.get(instance.groupId);
    const record = inApp.records.hosts.get(instance.host) as HostRecord;
    if (scope === undefined || !isCounted(scope, instance, record)) return false;
    return (
      instance.isLost === true ||
      (instance.updateInProgress &&
        silenceOf(moment.state, record.heardAt, moment.now) > scope.group.policy.updateTimeout) ||
      (fellSilentInSoak(moment, scope.group.policy, instance, record) && !isSleeper(record))
    );
  });
  return silent.map(({ host }) => host);
}

/**
 * How many missing hosts hold a release back: two, or one in 100 updated hosts, but never more than fill the places of the group.
 * An operator's higher number has precedence.
 */
function missingLimit({ group: { policy }, rollout }: RolloutScope): number {
  const limit = lossLimit(policy);
  const rare = Math.ceil((rollout.comparison?.updated.hosts ?? 0) / HOSTS_PER_LOSS);
  const least = limit > DEFAULT_HALT.failures ? limit : 1;
  return Math.max(least, Math.min(Math.max(limit, rare), policy.maxUpdatesPerPeriod));
}

function rolloutsByRelease(state: ServerState, inApp: AppScope): RolloutScope[][] {
  const open = rolloutScopes(state, inApp).filter(
    ({ rollout: { status } }) => status !== "done" && status !== "aborted",
  );
  return [...Map.groupBy(open, ({ rollout }) => rollout.version).values()];
}

/** Walks over the hosts once, for the open rollouts of one release. */
function findMissing(moment: Moment, rollouts: readonly RolloutScope[]): Silence {
  const { state, now } = moment;
  const { app, records } = rollouts[0] as RolloutScope;
  const scopes = new Map(rollouts.map((scope) => [scope.group.id, scope]));
  const since = Math.min(
    ...rollouts.map(({ group, rollout }) => Math.max(rollout.startedAt, group.resumedAt)),
  );
  const silent: SilentHost[] = [];
  let isWidespread = false;
  for (const instance of app.instances.values()) {
    // The last check is at most five minutes older than the last request.
    if (!instance.isLost && now - instance.lastCheck <= MISSED_AFTER) continue;
    const { host: id, updateInProgress } = instance;
    const record = records.hosts.get(id) as HostRecord;
    const silence = silenceOf(state, record.heardAt, now);
    if (isSleeper(record) && !(updateInProgress && silence > patienceWith(record))) continue;
    const scope = scopes.get(instance.groupId);
    if (scope === undefined || !isCounted(scope, instance, record)) {
      isWidespread ||= silence > MISSED_AFTER && record.heardAt >= since - CHECK_ROUND;
    } else if (updateInProgress) {
      if (instance.isLost && mayHaveTaken(scope, instance))
        silent.push({ id, record, scope, wasSoaking: false });
    } else if (fellSilentInSoak(moment, scope.group.policy, instance, record)) {
      silent.push({ id, record, scope, wasSoaking: true });
    } else isWidespread ||= silence > MISSED_AFTER;
  }
  // Among other losses, those of the soak time are left to the comparison, which knows the hours at which hosts stop.
  const counted = silent.filter(({ wasSoaking }) => !wasSoaking || !isWidespread);
  return { missing: areUsual(counted) ? [] : counted, isWidespread };
}

/** Whether a host was granted an update in this rollout, and no operator has accepted its silence by a resume. */
const isCounted = (
  { group, rollout }: RolloutScope,
  { lastGranted, lastUpdateVersion }: Instance,
  { heardAt }: HostRecord,
): boolean =>
  lastUpdateVersion !== null && lastGranted >= rollout.startedAt && heardAt >= group.resumedAt;

/**
 * An Omaha client reports when it begins a download, so without that report it has only had an offer. Safe mode doesn't rely on
 * that, and Zincati reports nothing.
 */
const mayHaveTaken = ({ app, group }: RolloutScope, { status }: Instance): boolean =>
  status !== "UpdateGranted" || group.policy.safeMode || app.dialect === "zincati";

function fellSilentInSoak(
  moment: Moment,
  policy: NebraskaPolicy,
  { status, isLost }: Instance,
  { heardAt, updatedAt = -Infinity }: HostRecord,
): boolean {
  const wasSoaking = status === "Complete" && heardAt < updatedAt + soakOf(policy);
  return wasSoaking && (isLost === true || isGone(moment, policy, heardAt));
}

/** Whether hosts without the release fall silent so often that chance explains these. */
function areUsual(silent: readonly SilentHost[]): boolean {
  const comparison = silent.find(({ scope }) => scope.rollout.comparison)?.scope.rollout.comparison;
  if (comparison === undefined) return false;
  // The comparison lags by two hours, and leaves sleepers out.
  const unseen: Micros = silent.reduce(
    (sum, { record }) => sum + (isSleeper(record) ? patienceWith(record) : LOST_AFTER),
    0,
  );
  const soaks = silent
    .filter(({ wasSoaking }) => wasSoaking)
    .map(({ scope }) => scope.group.policy);
  const soaking = comparison.updated.hosts * Math.max(0, ...new Set(soaks.map(soakOf)));
  const minutes = (comparison.updateMinutes ?? 0) + (unseen + soaking) / MINUTE;
  return isUsual({ lost: silent.length, minutes }, comparison.usual);
}
