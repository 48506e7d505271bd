import { type Micros, nextBelow } from "../../../kernel/index.js";
import type { Caller, WatchMessage } from "../api/index.js";
import { v3Failure } from "../api/index.js";
import type { Running } from "../server/index.js";
import {
  type EtcdOut,
  place,
  reply,
  type Watcher,
  type WatchStream,
  watchRefusal,
} from "../server/index.js";
import { answer, NO_WATCH, queueProgress, readsOn, sendOut } from "./stream.js";
import { earliest, nextTurn, planVictims } from "./sync.js";

type CreateMessage = Extract<WatchMessage, { readonly type: "create" }>;

/** The error for clients that require a leader when there is none. */
export const NO_LEADER = v3Failure("Unavailable", "etcdserver: no leader");

/** etcd's reasons for refusing a watch. */
const REFUSAL = {
  emptyRange: "mvcc: watcher range is empty",
  duplicateId: "mvcc: duplicate watch ID provided on the WatchStream",
  compacted: "etcdserver: mvcc: required revision has been compacted",
} as const;

/** Opens a watch stream for a client. */
export function openStream(run: Running, caller: Caller, now: Micros): void {
  const { watches } = run;
  const { progressInterval: interval, generator } = watches;
  const jitter = nextBelow(generator, Math.min(Math.floor(interval / 10), 2 ** 32));
  const progressInterval = interval + jitter;
  watches.streams.set(caller.id, {
    caller,
    progressInterval,
    progressAt: now + progressInterval,
    progressDue: false,
    watches: new Map(),
    nextWatchId: 0,
    channel: [],
    control: [],
    unread: [],
    read: 0,
    announced: new Set(),
    early: new Map(),
    sending: [],
    blocked: false,
  });
}

/** Closes a stream with all its watches; returns whether it existed. */
export function closeStream(run: Running, id: number): boolean {
  const { watches } = run;
  const stream = watches.streams.get(id);
  if (stream === undefined) return false;
  for (const number of stream.watches.values()) dropWatcher(run, number);
  return watches.streams.delete(id);
}

function dropWatcher(run: Running, number: number): void {
  const { watches } = run;
  const watcher = watches.watchers.get(number);
  if (watcher === undefined) return;
  place(watches, watcher, "gone");
  watches.watchers.delete(number);
}

/** Ends the streams of clients that require a leader. */
export function endLeaderlessStreams(run: Running, out: EtcdOut): void {
  for (const [id, { caller }] of run.watches.streams) {
    if (caller.requireLeader !== true) continue;
    closeStream(run, id);
    reply(caller, NO_LEADER, true, out);
  }
}

/** Records whether the client reads its stream. */
export function setStreamBlocked(
  run: Running,
  id: number,
  blocked: boolean,
  now: Micros,
  out: EtcdOut,
): void {
  const stream = run.watches.streams.get(id);
  if (stream === undefined || stream.blocked === blocked) return;
  stream.blocked = blocked;
  if (blocked) return;
  sendOut(run, stream, out);
  readOn(run, stream, now, out);
  planVictims(run.watches, now);
}

/** Handles a client's message on its stream. */
export function receiveWatchMessage(
  run: Running,
  id: number,
  message: WatchMessage,
  now: Micros,
  out: EtcdOut,
): void {
  const stream = run.watches.streams.get(id);
  if (stream === undefined) return;
  stream.unread.push(message);
  readOn(run, stream, now, out);
}

/** Handles the messages that wait, as long as there is space for the replies. */
function readOn(run: Running, stream: WatchStream, now: Micros, out: EtcdOut): void {
  const { unread } = stream;
  while (readsOn(stream) && stream.read < unread.length) {
    const message = unread[stream.read];
    stream.read++;
    if (message !== undefined) handleMessage(run, stream, message, now, out);
  }
  // A client may send 100,000 messages at once: removing each from the front would take quadratic time.
  if (2 * stream.read < unread.length) return;
  unread.splice(0, stream.read);
  stream.read = 0;
}

function handleMessage(
  run: Running,
  stream: WatchStream,
  message: WatchMessage,
  now: Micros,
  out: EtcdOut,
): void {
  switch (message.type) {
    case "create":
      createWatch(run, stream, message, now, out);
      return;
    case "cancel": {
      const number = stream.watches.get(message.watchId);
      // etcd ignores a cancel request for an unknown watch.
      if (number === undefined) return;
      stream.watches.delete(message.watchId);
      dropWatcher(run, number);
      answer(run, stream, { watchId: message.watchId, canceled: true }, out);
      return;
    }
    case "progress":
      sendStreamProgress(run, stream, out);
  }
}

function sendStreamProgress(run: Running, stream: WatchStream, out: EtcdOut): void {
  const { profile, watchers } = run.watches;
  if (profile.watchProgressOvertakes) {
    answer(run, stream, { watchId: NO_WATCH }, out);
    return;
  }
  const all: Watcher[] = [];
  for (const number of stream.watches.values()) {
    const watcher = watchers.get(number);
    if (watcher !== undefined) all.push(watcher);
  }
  queueProgress(run, stream, all, NO_WATCH);
  sendOut(run, stream, out);
}

function createWatch(
  run: Running,
  stream: WatchStream,
  message: CreateMessage,
  now: Micros,
  out: EtcdOut,
): void {
  const refusal = refusalOf(run, stream, message, now);
  if (refusal !== null) {
    const refused = { watchId: NO_WATCH, created: true, canceled: true, cancelReason: refusal };
    answer(run, stream, refused, out);
    return;
  }
  const { watches } = run;
  const watcher = newWatcher(run, stream, message);
  watches.watchers.set(watcher.number, watcher);
  stream.watches.set(watcher.watchId, watcher.number);
  const { revision } = run.stores.mvcc;
  const { startRevision } = watcher;
  if (startRevision === 0 || startRevision > revision) {
    watcher.minRevision = Math.max(revision + 1, startRevision);
    place(watches, watcher, "synced");
  } else {
    place(watches, watcher, "unsynced");
  }
  if (watcher.progress === true) {
    const { progressAt, progressInterval } = stream;
    if (progressAt <= now) stream.progressAt = nextTurn(progressAt, progressInterval, now);
    watches.progressAt = earliest(watches.progressAt, stream.progressAt);
  }
  answer(run, stream, { watchId: watcher.watchId, created: true }, out);
}

function refusalOf(
  run: Running,
  stream: WatchStream,
  message: CreateMessage,
  now: Micros,
): string | null {
  const { startRevision = 0, rangeEnd = "", watchId = 0 } = message;
  const { profile } = run.watches;
  if (startRevision < 0 && !profile.watchTakesNegativeRevision) return REFUSAL.compacted;
  const key = firstKey(message);
  const forbidden = watchRefusal(run, profile, stream.caller, { key, rangeEnd }, now);
  if (forbidden !== null) return forbidden;
  if (rangeEnd !== "" && rangeEnd !== "\0" && key >= rangeEnd) return REFUSAL.emptyRange;
  return watchId !== 0 && stream.watches.has(watchId) ? REFUSAL.duplicateId : null;
}

/** An empty key means the smallest one. */
function firstKey(message: CreateMessage): string {
  return message.key === "" ? "\0" : message.key;
}

function newWatcher(run: Running, stream: WatchStream, message: CreateMessage): Watcher {
  const { rangeEnd = "", startRevision = 0 } = message;
  return {
    number: run.watches.nextNumber++,
    stream: stream.caller.id,
    watchId: message.watchId || freeWatchId(stream),
    key: firstKey(message),
    end: rangeEnd === "\0" ? null : rangeEnd,
    noPut: message.noPut === true,
    noDelete: message.noDelete === true,
    prevKv: message.prevKv === true,
    fragment: message.fragment === true,
    startRevision,
    minRevision: startRevision,
    place: "gone",
    progress: message.progressNotify === true ? true : null,
  };
}

function freeWatchId(stream: WatchStream): number {
  while (stream.watches.has(stream.nextWatchId)) stream.nextWatchId++;
  return stream.nextWatchId++;
}
