import { MILLISECOND, type Micros } from "../../../kernel/index.js";
import type { Revision } from "../api/index.js";
import type { Row } from "../mvcc/index.js";
import { rowsSince } from "../mvcc/index.js";
import type { EtcdOut, Running } from "../server/index.js";
import {
  type Batch,
  createGroup,
  joinGroup,
  leaveGroup,
  place,
  type Watcher,
  type WatcherGroup,
  type WatchHub,
  watchersOf,
} from "../server/index.js";
import { send, sendChanges, sendOut } from "./stream.js";

/** Timer for unsynced watchers and progress notifications. */
export const WATCH_TIMER = "etcd-watch";

const SYNC_INTERVAL: Micros = 100 * MILLISECOND;
/** Wait after a round that synced some watchers but not all. */
const SYNC_AGAIN: Micros = MILLISECOND;
const VICTIM_INTERVAL: Micros = 10 * MILLISECOND;
const WATCHERS_PER_SYNC = 512;
const REVISIONS_PER_BATCH = 1000;

/** Sends the changes of one revision to all synced watchers. */
export function notifyWatches(run: Running, rows: readonly Row[], out: EtcdOut): void {
  const { watches } = run;
  const [first] = rows;
  if (first === undefined || watches.synced.all.size === 0) return;
  const revision = first.main;
  for (const [number, batch] of batchesOf(watches, watches.synced, rows)) {
    const watcher = watches.watchers.get(number);
    if (watcher === undefined) continue;
    const sent = sendChanges(run, watcher, batch.rows, revision, out);
    if (!sent) {
      place(watches, watcher, "victim");
      watches.victims.set(number, batch);
    }
    // Without this, a snapshot makes the watcher receive old changes again.
    if (!sent || !watches.profile.watchReplaysAfterRestore) watcher.minRevision = revision + 1;
  }
}

/** Makes all watchers look for missed changes after a snapshot has replaced the store. */
export function catchUpWatches(run: Running): void {
  const { watches } = run;
  for (const number of [...watches.synced.all]) {
    const watcher = watches.watchers.get(number);
    if (watcher !== undefined) place(watches, watcher, "unsynced");
  }
}

/** The changes for each watcher of a group, by its number, oldest watcher first. */
function batchesOf(
  hub: WatchHub,
  group: WatcherGroup,
  rows: readonly Row[],
): ReadonlyMap<number, Batch> {
  const batches = new Map<number, Batch>();
  for (const row of rows) {
    for (const number of watchersOf(group, row.key)) {
      const watcher = hub.watchers.get(number);
      if (watcher === undefined || row.main < watcher.minRevision) continue;
      const batch = batches.get(number);
      if (batch === undefined) batches.set(number, { rows: [row], revisions: 1, more: 0 });
      else addToBatch(batch, row);
    }
  }
  if (batches.size < 2) return batches;
  return new Map([...batches].sort(([left], [right]) => left - right));
}

/** Changes of one revision stay in one batch. */
function addToBatch(batch: Batch, row: Row): void {
  if (batch.more !== 0) return;
  const last = batch.rows[batch.rows.length - 1];
  if (last !== undefined && row.main > last.main) {
    if (batch.revisions === REVISIONS_PER_BATCH) {
      batch.more = row.main;
      return;
    }
    batch.revisions++;
  }
  batch.rows.push(row);
}

/** Sends history to unsynced watchers. Source: syncWatchers. */
function syncWatchers(run: Running, out: EtcdOut): void {
  const { watches } = run;
  const { profile, unsynced } = watches;
  const { revision, compactRevision } = run.stores.mvcc;
  const chosen = choose(watches);
  let oldest = Number.POSITIVE_INFINITY;
  for (const watcher of membersOf(watches, chosen)) {
    if (watcher.minRevision >= compactRevision) {
      oldest = Math.min(oldest, watcher.minRevision);
      continue;
    }
    const { watchId } = watcher;
    if (!send(run, watcher, { watchId, revision: 0, compactRevision, rows: [] }, out)) continue;
    // With many unsynced watchers etcd removes compacted ones only from the group chosen for this round.
    if (chosen === unsynced) place(watches, watcher, "gone");
    else leaveGroup(chosen, watcher);
  }
  const batches = batchesOf(watches, chosen, historySince(run, oldest));
  for (const watcher of membersOf(watches, chosen)) {
    const isCompacted = watcher.minRevision < compactRevision;
    if (isCompacted && !profile.watchLosesEventsIfCompacted) continue;
    const start = profile.watchForgetsFutureStart ? 0 : watcher.minRevision;
    watcher.minRevision = Math.max(revision + 1, start);
    deliver(run, watcher, batches.get(watcher.number), revision, out);
  }
}

/**
 * Sends a watcher the changes it missed. It is synced afterwards, unless there are more or the stream is
 * full.
 */
function deliver(
  run: Running,
  watcher: Watcher,
  batch: Batch | undefined,
  revision: Revision,
  out: EtcdOut,
): void {
  const { watches } = run;
  if (batch === undefined) {
    place(watches, watcher, "synced");
    return;
  }
  if (batch.more !== 0) watcher.minRevision = batch.more;
  if (!sendChanges(run, watcher, batch.rows, revision, out)) {
    place(watches, watcher, "victim");
    watches.victims.set(watcher.number, batch);
    return;
  }
  // A watcher with more changes to read queues behind those that were not chosen.
  place(watches, watcher, batch.more === 0 ? "synced" : "unsynced");
}

/** The first `limit` watchers of a group. */
function membersOf(
  hub: WatchHub,
  group: WatcherGroup,
  limit = Number.POSITIVE_INFINITY,
): Watcher[] {
  const members: Watcher[] = [];
  for (const number of group.all) {
    if (members.length >= limit) break;
    const watcher = hub.watchers.get(number);
    if (watcher !== undefined) members.push(watcher);
  }
  return members;
}

function choose(hub: WatchHub): WatcherGroup {
  const { unsynced } = hub;
  if (unsynced.all.size < WATCHERS_PER_SYNC) return unsynced;
  const chosen = createGroup();
  for (const watcher of membersOf(hub, unsynced, WATCHERS_PER_SYNC)) {
    joinGroup(chosen, watcher);
  }
  return chosen;
}

/** etcd 3.4 encodes a negative revision as one above all others, so no watcher of the round gets anything. */
function historySince(run: Running, oldest: Revision): readonly Row[] {
  const { mvcc } = run.stores;
  return oldest < 0 || oldest > mvcc.revision ? [] : rowsSince(mvcc, oldest);
}

/** Retries the batches that did not fit into their streams. Source: moveVictims. */
function moveVictims(run: Running, out: EtcdOut): void {
  const { watches } = run;
  for (const [number, batch] of [...watches.victims]) {
    const watcher = watches.watchers.get(number);
    if (watcher === undefined) continue;
    if (!sendChanges(run, watcher, batch.rows, watcher.minRevision - 1, out)) continue;
    if (batch.more !== 0) watcher.minRevision = batch.more;
    const behind = watcher.minRevision <= run.stores.mvcc.revision;
    place(watches, watcher, behind ? "unsynced" : "synced");
  }
}

/** Runs the turns that are due. */
export function runWatchTimer(run: Running, now: Micros, out: EtcdOut): void {
  const { watches } = run;
  watches.timerAt = null;
  if (isDue(watches.victimsAt, now)) {
    watches.victimsAt = null;
    moveVictims(run, out);
  }
  if (isDue(watches.syncAt, now)) {
    const before = watches.unsynced.all.size;
    if (before > 0) syncWatchers(run, out);
    const after = watches.unsynced.all.size;
    watches.syncAt = after === 0 ? null : now + (after < before ? SYNC_AGAIN : SYNC_INTERVAL);
  }
  if (isDue(watches.progressAt, now)) runProgressTurn(run, now, out);
}

function isDue(at: Micros | null, now: Micros): boolean {
  return at !== null && at <= now;
}

function runProgressTurn(run: Running, now: Micros, out: EtcdOut): void {
  const { watches } = run;
  watches.progressAt = null;
  for (const stream of watches.streams.values()) {
    if (!wantsProgress(watches, stream.watches.values())) continue;
    if (stream.progressAt <= now) {
      stream.progressAt = nextTurn(stream.progressAt, stream.progressInterval, now);
      stream.progressDue = true;
      sendOut(run, stream, out);
    }
    watches.progressAt = earliest(watches.progressAt, stream.progressAt);
  }
}

function wantsProgress(hub: WatchHub, numbers: Iterable<number>): boolean {
  for (const number of numbers) {
    if (hub.watchers.get(number)?.progress != null) return true;
  }
  return false;
}

/** The first of `start`, `start + interval`, … after `now`. */
export function nextTurn(start: Micros, interval: Micros, now: Micros): Micros {
  return start + (Math.floor((now - start) / interval) + 1) * interval;
}

/** Schedules a turn for victims once their stream is read again. */
export function planVictims(hub: WatchHub, now: Micros): void {
  if (hub.victims.size === 0 || hub.victimsAt !== null) return;
  hub.victimsAt = nextTurn(hub.startedAt, VICTIM_INTERVAL, now);
}

export function earliest(left: Micros | null, right: Micros | null): Micros | null {
  if (left === null || right === null) return left ?? right;
  return Math.min(left, right);
}

/** Arms the timer for the next turn, if one is needed. */
export function armWatches(run: Running, now: Micros, out: EtcdOut): void {
  const { watches } = run;
  if (watches.watchers.size === 0) return;
  if (watches.unsynced.all.size > 0) {
    watches.syncAt ??= nextTurn(watches.startedAt, SYNC_INTERVAL, now);
  }
  const due = earliest(watches.syncAt, earliest(watches.victimsAt, watches.progressAt));
  if (due === null || (watches.timerAt !== null && watches.timerAt <= due)) return;
  watches.timerAt = due;
  const delay = Math.max(due - now, 0);
  out.effects.push({ kind: "arm-timer", timer: WATCH_TIMER, delay });
}
