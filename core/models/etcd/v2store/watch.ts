import type { Sink } from "../../../kernel/index.js";
import type { Revision, V2Response } from "../api/index.js";
import type { V2Event } from "./history.js";
import { isHiddenFrom, pathOf } from "./path.js";

/** A client that waits for a change. */
export interface V2Watcher {
  /** Chosen by the caller, and returned with the event. */
  readonly id: number;
  readonly recursive: boolean;
  /** Continues after an event. */
  readonly stream: boolean;
  readonly sinceIndex: Revision;
  /** The store's index when the watch began, which is X-Etcd-Index of its responses. */
  readonly startIndex: Revision;
}

/** All watchers. They belong to the running process, not to its data. */
export interface V2Watchers {
  byKey: Map<string, V2Watcher[]>;
  /** The watched key of each watcher. */
  keys: Map<number, string>;
}

/** An event for a watcher. */
export interface V2Notice {
  readonly id: number;
  readonly response: V2Response;
  /** Whether this is the watcher's last event. */
  readonly last: boolean;
}

export function createWatchers(): V2Watchers {
  return { byKey: new Map(), keys: new Map() };
}

export function addWatcher(watchers: V2Watchers, key: string, watcher: V2Watcher): void {
  const waiting = watchers.byKey.get(key);
  if (waiting === undefined) watchers.byKey.set(key, [watcher]);
  else waiting.push(watcher);
  watchers.keys.set(watcher.id, key);
}

/** Removes a watcher, if it exists. */
export function removeWatcher(watchers: V2Watchers, id: number): void {
  const key = watchers.keys.get(id);
  if (key === undefined) return;
  watchers.keys.delete(id);
  const rest = (watchers.byKey.get(key) ?? []).filter((watcher) => watcher.id !== id);
  if (rest.length === 0) watchers.byKey.delete(key);
  else watchers.byKey.set(key, rest);
}

/** Notifies the watchers of the changed key and of all directories above it. */
export function notifyAll(watchers: V2Watchers, event: V2Event, notices: Sink<V2Notice>): void {
  if (watchers.byKey.size === 0) return;
  const { key } = event.node;
  notifyAt(watchers, "/", event, false, notices);
  for (const directory of pathOf(key).above) notifyAt(watchers, directory, event, false, notices);
  notifyAt(watchers, key, event, false, notices);
}

/**
 * Notifies the watchers of one key. `removed` means that the key itself was deleted, which also concerns
 * watchers below the changed key.
 */
export function notifyAt(
  watchers: V2Watchers,
  key: string,
  event: V2Event,
  removed: boolean,
  notices: Sink<V2Notice>,
): void {
  const waiting = watchers.byKey.get(key);
  if (waiting === undefined) return;
  const itself = event.node.key === key;
  if (!itself && isHiddenFrom(key, event.node.key)) return;
  const rest: V2Watcher[] = [];
  for (const watcher of waiting) {
    const matches = watcher.recursive || itself || removed;
    const isNotified = matches && event.node.modifiedIndex >= watcher.sinceIndex;
    if (isNotified) {
      const last = !watcher.stream;
      notices.push({ id: watcher.id, response: eventResponse(event, watcher.startIndex), last });
    }
    if (!isNotified || watcher.stream) rest.push(watcher);
    else watchers.keys.delete(watcher.id);
  }
  if (rest.length === 0) watchers.byKey.delete(key);
  else if (rest.length < waiting.length) watchers.byKey.set(key, rest);
}

/** The response of a watch, with status 200 for every action. */
export function eventResponse(event: V2Event, etcdIndex: Revision): V2Response {
  const { action, node, prevNode } = event;
  return prevNode === null
    ? { ok: true, status: 200, action, node, etcdIndex }
    : { ok: true, status: 200, action, node, prevNode, etcdIndex };
}
