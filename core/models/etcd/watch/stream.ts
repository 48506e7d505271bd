import { nextBelow } from "../../../kernel/index.js";
import type { Event, KeyValue, Revision, WatchResponse } from "../api/index.js";
import type { Row } from "../mvcc/index.js";
import { type Mvcc, valueAt } from "../mvcc/index.js";
import type { Running } from "../server/index.js";
import {
  CHANNEL_SIZE,
  type EtcdOut,
  headerOf,
  reply,
  type Watcher,
  type WatchNotice,
  type WatchReply,
  type WatchStream,
} from "../server/index.js";
import { fragments } from "./fragments.js";

/** Replies that may wait before the member stops reading the client's messages. */
const CONTROL_SIZE = 16;

/** Watch id of messages that belong to no watch, or to all. */
export const NO_WATCH = -1;

/** Queues the changes that a watcher wants; false if the stream is full. Source: watcher.send. */
export function sendChanges(
  run: Running,
  watcher: Watcher,
  rows: readonly Row[],
  revision: Revision,
  out: EtcdOut,
): boolean {
  const wanted =
    watcher.noPut || watcher.noDelete
      ? rows.filter((row) => !(row.kv === null ? watcher.noDelete : watcher.noPut))
      : rows;
  if (wanted.length === 0) return true;
  const { watchId } = watcher;
  return send(run, watcher, { watchId, revision, compactRevision: 0, rows: wanted }, out);
}

/** Queues an item for a watcher; false if the stream is full. */
export function send(run: Running, watcher: Watcher, notice: WatchNotice, out: EtcdOut): boolean {
  const stream = run.watches.streams.get(watcher.stream);
  if (stream === undefined) return true;
  if (stream.channel.length >= CHANNEL_SIZE) return false;
  stream.channel.push(notice);
  sendOut(run, stream, out);
  return true;
}

/** Replies to a client's message. Replies keep their order among themselves, but not relative to changes. */
export function answer(
  run: Running,
  stream: WatchStream,
  result: Pick<WatchResponse, "watchId"> & Partial<WatchResponse>,
  out: EtcdOut,
): void {
  stream.control.push(replyWith(run, result, run.stores.mvcc.revision));
  sendOut(run, stream, out);
}

/** Whether the member still reads the client's messages. */
export function readsOn(stream: WatchStream): boolean {
  return stream.control.length <= CONTROL_SIZE;
}

/** Sends until nothing is left or the client stops reading. Source: sendLoop. */
export function sendOut(run: Running, stream: WatchStream, out: EtcdOut): void {
  for (;;) {
    if (stream.blocked && stream.sending.length > 0) return;
    for (const message of stream.sending) reply(stream.caller, message, false, out);
    if (stream.sending.length > 0) stream.sending = [];
    const source = nextSource(run, stream);
    if (source === null) return;
    if (source === "channel") sendNotice(run, stream);
    else if (source === "control") sendControl(stream);
    else queueDueProgress(run, stream);
  }
}

type Source = "channel" | "control" | "progress";

/** When several channels are ready, Go's select picks any of them. */
function nextSource(run: Running, stream: WatchStream): Source | null {
  const channel = stream.channel.length > 0;
  const control = stream.control.length > 0;
  if (!stream.progressDue) {
    if (!channel) return control ? "control" : null;
    if (!control) return "channel";
  }
  const sources: Source[] = [];
  if (channel) sources.push("channel");
  if (control) sources.push("control");
  if (stream.progressDue) sources.push("progress");
  if (sources.length === 1) return sources[0] ?? null;
  return sources[nextBelow(run.watches.generator, sources.length)] ?? null;
}

function sendNotice(run: Running, stream: WatchStream): void {
  const notice = stream.channel.shift();
  if (notice === undefined) return;
  const { watchId, revision, compactRevision, rows } = notice;
  const watcher = run.watches.watchers.get(stream.watches.get(watchId) ?? 0);
  const events = rows.map((row) => eventOf(run.stores.mvcc, row, watcher?.prevKv === true));
  const canceled = compactRevision !== 0;
  const message = replyWith(run, { watchId, canceled, compactRevision, events }, revision);
  if (watchId !== NO_WATCH && !stream.announced.has(watchId)) {
    const early = stream.early.get(watchId);
    if (early === undefined) stream.early.set(watchId, [message]);
    else early.push(message);
    return;
  }
  stream.sending =
    watcher?.fragment === true ? fragments(message, run.watches.fragmentBytes) : [message];
  // A watch that has just received changes skips its next progress notification.
  if (events.length > 0 && watcher?.progress === true) watcher.progress = false;
}

function sendControl(stream: WatchStream): void {
  const message = stream.control.shift();
  if (message === undefined) return;
  stream.sending = [message];
  const { watchId, created, canceled } = message.result;
  if (canceled && watchId !== NO_WATCH) {
    stream.announced.delete(watchId);
    return;
  }
  if (!created) return;
  stream.announced.add(watchId);
  const early = stream.early.get(watchId);
  if (early === undefined) return;
  stream.early.delete(watchId);
  stream.sending.push(...early);
}

/**
 * Queues a progress notification for every watch that requested them and has received nothing since the last
 * turn.
 */
function queueDueProgress(run: Running, stream: WatchStream): void {
  stream.progressDue = false;
  for (const number of stream.watches.values()) {
    const watcher = run.watches.watchers.get(number);
    if (watcher === undefined || watcher.progress === null) continue;
    if (watcher.progress) queueProgress(run, stream, [watcher], watcher.watchId);
    watcher.progress = true;
  }
}

/**
 * Queues a progress notification if all given watchers are synced; dropped if the channel is full. Source:
 * progressIfSync.
 */
export function queueProgress(
  run: Running,
  stream: WatchStream,
  watchers: readonly Watcher[],
  watchId: number,
): void {
  const { mvcc } = run.stores;
  const { revision } = mvcc;
  const { watchForgetsFutureStart } = run.watches.profile;
  if (watchers.length === 0 || stream.channel.length >= CHANNEL_SIZE) return;
  for (const watcher of watchers) {
    if (watcher.place !== "synced") return;
    if (!watchForgetsFutureStart && revision < watcher.startRevision) return;
  }
  stream.channel.push({ watchId, revision, compactRevision: 0, rows: [] });
}

function replyWith(
  run: Running,
  what: Pick<WatchResponse, "watchId"> & Partial<WatchResponse>,
  revision: Revision,
): WatchReply {
  const result: WatchResponse = {
    op: "watch-response",
    created: false,
    canceled: false,
    compactRevision: 0,
    cancelReason: "",
    fragment: false,
    events: [],
    ...what,
  };
  return { ok: true, header: { ...headerOf(run), revision }, result };
}

function eventOf(store: Mvcc, row: Row, wantsPrev: boolean): Event {
  const { key, main, kv } = row;
  const event: Event =
    kv === null ? { type: "delete", kv: tombstone(key, main) } : { type: "put", kv };
  if (!wantsPrev || (kv !== null && kv.createRevision === main)) return event;
  // Looked up when the response is sent; a compaction may have removed it by then.
  const before = main - 1;
  const prevKv = before < store.compactRevision ? null : valueAt(store, key, before);
  return prevKv === null ? event : { ...event, prevKv };
}

function tombstone(key: string, modRevision: Revision): KeyValue {
  return { key, createRevision: 0, modRevision, version: 0, value: "", lease: "" };
}
