import { DAY, type Micros } from "../../../kernel/index.js";
import { targetOf } from "./floors.js";
import type { GroupView } from "./policy.js";
import type {
  Application,
  Group,
  GroupCounts,
  Instance,
  ServiceState,
  UpdateStats,
} from "./state.js";

/** A registration younger than this is not written again. */
export const RECENT: Micros = 300_000_000;

/**
 * Counts a group's hosts as Nebraska's query does. Only hosts that checked in within a day count,
 * and an update is in progress only while its grant is younger than the timeout. With `fixed`, a
 * host with a grant counts until the result of its update is known.
 */
export function updateStats(
  state: ServiceState,
  app: Application,
  group: Group,
  now: Micros,
): UpdateStats {
  const counts = countsOf(state, app, group, now);
  const late = counts.late.size;
  return {
    total: counts.seen.size + counts.silent.size,
    attempted: counts.attempted.size,
    succeeded: counts.succeeded.size,
    grantedInLastPeriod: counts.recent.size,
    inProgress: counts.updating.size + (isFixed(state) ? late : 0),
    timedOut: late,
  };
}

/** Returns the counts for the policy. If `except` is a host, it doesn't count. */
export function viewGroup(
  state: ServiceState,
  app: Application,
  group: Group,
  except: string | null,
  now: Micros,
): GroupView {
  const free = (map: ReadonlyMap<string, Micros>, span: Micros, max: number) =>
    freeAt(state, app, map, span, max, except);
  return {
    stats() {
      const stats = updateStats(state, app, group, now);
      if (except === null) return stats;
      const { recent, updating, late } = countsOf(state, app, group, now);
      const isUpdating = updating.has(except) || late.has(except);
      return {
        ...stats,
        grantedInLastPeriod: stats.grantedInLastPeriod - (recent.has(except) ? 1 : 0),
        inProgress: stats.inProgress - (isUpdating ? 1 : 0),
        timedOut: stats.timedOut - (late.has(except) ? 1 : 0),
      };
    },
    periodFreeAt(max) {
      const { recent, period } = countsOf(state, app, group, now);
      return free(recent, period, max);
    },
    placeFreeAt(max) {
      // With `fixed`, only a result ends an update.
      if (isFixed(state)) return null;
      const { updating, timeout } = countsOf(state, app, group, now);
      return free(updating, timeout + 1, max);
    },
  };
}

/** Must be called after each change of an instance. */
export function recount(
  state: ServiceState,
  app: Application,
  instance: Instance,
  now: Micros,
): void {
  const counts = app.groups.get(instance.groupId)?.counts ?? null;
  if (counts !== null) place(counts, instance, isFixed(state), now);
}

/** Must be called before a host moves to another group. */
export function uncount(app: Application, { groupId, host }: Instance): void {
  const counts = app.groups.get(groupId)?.counts ?? null;
  if (counts !== null) remove(counts, host);
}

/** Returns the counts as they are now. */
function countsOf(state: ServiceState, app: Application, group: Group, now: Micros): GroupCounts {
  const { counts, policy } = group;
  const target = targetOf(app, group)?.version ?? "";
  if (
    counts === null ||
    counts.isUnsorted ||
    counts.at > now ||
    counts.target !== target ||
    counts.period !== policy.periodInterval ||
    counts.timeout !== policy.updateTimeout
  ) {
    group.counts = countAll(state, app, group, target, now);
    return group.counts;
  }
  age(counts, app, isFixed(state), now);
  return counts;
}

function countAll(
  state: ServiceState,
  app: Application,
  group: Group,
  target: string,
  now: Micros,
): GroupCounts {
  const counts: GroupCounts = {
    target,
    period: group.policy.periodInterval,
    timeout: group.policy.updateTimeout,
    at: now,
    newest: Number.MIN_SAFE_INTEGER,
    seenFrom: Number.MIN_SAFE_INTEGER,
    isUnsorted: false,
    seen: new Map(),
    silent: new Set(),
    recent: new Map(),
    updating: new Map(),
    late: new Set(),
    attempted: new Set(),
    succeeded: new Set(),
  };
  for (const instance of app.instances.values()) {
    if (instance.groupId === group.id) place(counts, instance, isFixed(state), now);
  }
  for (const map of [counts.seen, counts.recent, counts.updating]) {
    const entries = [...map].sort(([, left], [, right]) => left - right);
    map.clear();
    for (const [host, at] of entries) map.set(host, at);
  }
  counts.isUnsorted = false;
  return counts;
}

/** Puts a host where it belongs now. */
function place(counts: GroupCounts, instance: Instance, fixed: boolean, now: Micros): void {
  const { host, lastCheck, lastGranted, lastUpdateVersion, updateInProgress } = instance;
  const isSeen = lastCheck > now - DAY;
  const hasPlace = updateInProgress && !instance.isLost && !instance.awaitsReboot;
  const isSilent = !isSeen && fixed && hasPlace;
  if (!isSeen && !isSilent) {
    remove(counts, host);
    return;
  }
  const hasGrant = lastUpdateVersion !== null;
  const isLate = now - lastGranted > counts.timeout;
  const hasEnded = !updateInProgress && hasGrant && lastUpdateVersion === counts.target;
  put(counts, counts.seen, host, isSeen ? lastCheck : null);
  put(
    counts,
    counts.recent,
    host,
    hasGrant && lastGranted > now - counts.period ? lastGranted : null,
  );
  put(counts, counts.updating, host, hasPlace && !isLate ? lastGranted : null);
  include(counts.silent, host, isSilent);
  include(counts.late, host, hasPlace && isLate);
  include(counts.attempted, host, hasEnded);
  include(counts.succeeded, host, hasEnded && instance.version === counts.target);
}

function put(counts: GroupCounts, map: Map<string, Micros>, host: string, at: Micros | null): void {
  if (at === null) {
    map.delete(host);
    return;
  }
  if (map.get(host) === at) return;
  // A new entry is the last one.
  map.delete(host);
  map.set(host, at);
  if (at < counts.newest) counts.isUnsorted = true;
  else counts.newest = at;
}

function include(set: Set<string>, host: string, isMember: boolean): void {
  if (isMember) set.add(host);
  else set.delete(host);
}

function remove(counts: GroupCounts, host: string): void {
  counts.seen.delete(host);
  counts.silent.delete(host);
  counts.recent.delete(host);
  counts.updating.delete(host);
  counts.late.delete(host);
  counts.attempted.delete(host);
  counts.succeeded.delete(host);
}

/** Moves hosts whose time has come. */
function age(counts: GroupCounts, app: Application, fixed: boolean, now: Micros): void {
  counts.at = now;
  /** Returns the earliest time that is left. */
  const expire = (map: ReadonlyMap<string, Micros>, last: Micros): Micros => {
    for (const [host, at] of map) {
      if (at > last) return at;
      const instance = app.instances.get(host);
      if (instance !== undefined) place(counts, instance, fixed, now);
    }
    return last;
  };
  // To find its first entry, a map passes the deleted ones. `seen` may have as many as the group has hosts.
  if (counts.seenFrom <= now - DAY) counts.seenFrom = expire(counts.seen, now - DAY);
  expire(counts.recent, now - counts.period);
  expire(counts.updating, now - counts.timeout - 1);
}

/**
 * Returns when fewer than `max` hosts are in a map that they leave after `span`. Hosts also leave when they have been silent
 * for a day, except those that are updating with `fixed`.
 */
function freeAt(
  state: ServiceState,
  app: Application,
  map: ReadonlyMap<string, Micros>,
  span: Micros,
  max: number,
  except: string | null,
): Micros | null {
  const size = map.size - (except !== null && map.has(except) ? 1 : 0);
  const missing = size - max + 1;
  const times: Micros[] = [];
  let latest = Number.MIN_SAFE_INTEGER;
  for (const [host, at] of map) {
    // A host was seen at most `RECENT` before its grant, so no later one leaves before this time.
    if (times.length >= missing && at + Math.min(span, DAY - RECENT) >= latest) break;
    if (host === except) continue;
    // A short span ends before the day does. The lookup would dominate after a large limit was lowered.
    const instance = span < DAY / 2 ? undefined : app.instances.get(host);
    const stays = instance === undefined || (isFixed(state) && instance.updateInProgress);
    const time = Math.min(at + span, stays ? at + span : instance.lastCheck + DAY);
    times.push(time);
    latest = Math.max(latest, time);
  }
  times.sort((left, right) => left - right);
  return times[missing - 1] ?? null;
}

function isFixed({ config }: ServiceState): boolean {
  return config.profile === "fixed";
}
