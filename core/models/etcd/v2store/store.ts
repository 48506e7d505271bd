import type { Micros, Sink } from "../../../kernel/index.js";
import type { Revision, V2Action, V2Node, V2Response } from "../api/index.js";
import { v2Failure } from "../api/index.js";
import {
  createExpiry,
  firstToExpire,
  setDeadline,
  trimDeadlines,
  type V2Expiry,
} from "./expiry.js";
import { remember, scanHistory, type V2Event, type V2History } from "./history.js";
import { childKey, keyName, parentKey, pathOf } from "./path.js";
import { createV2Stats, type V2Stats } from "./stats.js";
import type { V2TreeNode } from "./tree.js";
import { directoryNode, fileNode, findNode, isFailure, listNode, showNode } from "./tree.js";
import {
  addWatcher,
  createWatchers,
  eventResponse,
  notifyAll,
  notifyAt,
  type V2Notice,
  type V2Watchers,
} from "./watch.js";

/**
 * The v2 key store of a member: a tree of files and directories, an index that counts changes, the last 1000
 * events, watchers, and times to live. All functions take clean keys (`cleanKey`) and the member's clock.
 * Source: etcd 3.4 etcdserver/api/v2store.
 */
export interface V2Store {
  root: V2TreeNode;
  /** X-Etcd-Index: the number of changes, including those of the membership. */
  index: Revision;
  history: V2History;
  expiry: V2Expiry;
  watchers: V2Watchers;
  stats: V2Stats;
}

/** How long a written node lasts. */
export interface V2Lifetime {
  /** null makes the node permanent. */
  readonly expiresAt: Micros | null;
  /** Keep the value and notify no watcher. */
  readonly refresh: boolean;
}

/** The condition of a compare; "" and 0 match anything. */
export interface V2Comparison {
  readonly prevValue: string;
  readonly prevIndex: Revision;
}

export function createV2Store(): V2Store {
  return {
    root: directoryNode("", 0),
    index: 0,
    history: [],
    expiry: createExpiry(),
    watchers: createWatchers(),
    stats: createV2Stats(),
  };
}

/** Counts changes that etcd makes in this store outside the keys: members and cluster version. */
export function countHiddenChanges(store: V2Store, changes: number): void {
  for (let i = 0; i < changes; i++) {
    store.index++;
    remember(store.history, store.index, null);
  }
}

/** Returns a node; a directory comes with its children. Errors: 100, 104. */
export function v2Get(
  store: V2Store,
  key: string,
  recursive: boolean,
  sorted: boolean,
  now: Micros,
): V2Response {
  const found = findNode(store.root, key, store.index);
  if (isFailure(found)) return found;
  const node = listNode(found, recursive, sorted, now);
  return { ok: true, status: 200, action: "get", node, etcdIndex: store.index };
}

/** Creates a node, and the directories above it. Errors: 104, 105, 107. */
export function v2Create(
  store: V2Store,
  key: string,
  dir: boolean,
  value: string,
  life: V2Lifetime,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  return place(store, "create", key, dir, value, life, now, notices);
}

/** Creates a file (or directory) below `key`, named after the next index in 20 digits. Errors: 104. */
export function v2CreateInOrder(
  store: V2Store,
  key: string,
  dir: boolean,
  value: string,
  life: V2Lifetime,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  const name = String(store.index + 1).padStart(20, "0");
  return place(store, "create", childKey(key, name), dir, value, life, now, notices);
}

/**
 * Creates a node or replaces a file. Errors: 102 for a directory, 104, 107; 100 for a refresh of a missing
 * node.
 */
export function v2Set(
  store: V2Store,
  key: string,
  dir: boolean,
  value: string,
  life: V2Lifetime,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  // Only a refresh needs the old value.
  if (!life.refresh) return place(store, "set", key, dir, value, life, now, notices);
  const found = findNode(store.root, key, store.index);
  if (isFailure(found)) return found;
  return place(store, "set", key, dir, found.shown.value ?? "", life, now, notices);
}

/**
 * Changes the value and time to live of a file, or the time to live of a directory. As in etcd the directory
 * keeps its modifiedIndex. Errors: 100, 102, 104, 107.
 */
export function v2Update(
  store: V2Store,
  key: string,
  value: string,
  life: V2Lifetime,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  if (key === "/") return v2Failure(107, "/", store.index);
  const found = findNode(store.root, key, store.index);
  if (isFailure(found)) return found;
  if (found.children !== null && value !== "") return v2Failure(102, key, store.index);
  return rewrite(store, "update", found, value, life, now, notices);
}

/** Changes a file if the condition holds. Errors: 100, 101, 102, 104, 107. */
export function v2CompareAndSwap(
  store: V2Store,
  key: string,
  expected: V2Comparison,
  value: string,
  life: V2Lifetime,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  if (key === "/") return v2Failure(107, "/", store.index);
  const found = findNode(store.root, key, store.index);
  if (isFailure(found)) return found;
  if (found.children !== null) return v2Failure(102, key, store.index);
  const difference = compare(found.shown, expected);
  if (difference !== null) return v2Failure(101, difference, store.index);
  return rewrite(store, "compareAndSwap", found, value, life, now, notices);
}

/**
 * Deletes a file, an empty directory (`dir`) or a directory with its content (`recursive`). Errors: 100, 102,
 * 104, 107, 108.
 */
export function v2Delete(
  store: V2Store,
  key: string,
  dir: boolean,
  recursive: boolean,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  if (key === "/") return v2Failure(107, "/", store.index);
  const found = findNode(store.root, key, store.index);
  if (isFailure(found)) return found;
  if (found.children !== null) {
    if (!dir && !recursive) return v2Failure(102, key, store.index);
    if (found.children.size > 0 && !recursive) return v2Failure(108, key, store.index);
  }
  return remove(store, "delete", found, now, notices);
}

/** Deletes a file if the condition holds. Errors: 100, 101, 102, 104. */
export function v2CompareAndDelete(
  store: V2Store,
  key: string,
  expected: V2Comparison,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  const found = findNode(store.root, key, store.index);
  if (isFailure(found)) return found;
  // etcd removes its internal prefix from causes, which leaves nothing for the root.
  if (found.children !== null) return v2Failure(102, found.shown.key, store.index);
  const difference = compare(found.shown, expected);
  if (difference !== null) return v2Failure(101, difference, store.index);
  return remove(store, "compareAndDelete", found, now, notices);
}

/** Deletes all nodes that have expired by `cutoff`, in order of time and with one index each. */
export function v2Expire(
  store: V2Store,
  cutoff: Micros,
  now: Micros,
  notices: Sink<V2Notice>,
): void {
  for (;;) {
    const node = firstToExpire(store.expiry, store.root, cutoff);
    if (node === null) return;
    store.stats.expired++;
    remove(store, "expire", node, now, notices);
  }
}

/** Whether any node expires. If not, the leader proposes no expiry. */
export function hasExpiringKeys(store: V2Store): boolean {
  return store.expiry.live.size > 0;
}

/**
 * Watches `key` (or everything below it) from `sinceIndex` on; 0 means from now on. Returns the first
 * matching event from history (error 401 if it was dropped), or null if the watcher now waits under `id`.
 */
export function v2Watch(
  store: V2Store,
  id: number,
  key: string,
  recursive: boolean,
  stream: boolean,
  sinceIndex: Revision,
): V2Response | null {
  const startIndex = store.index;
  const since = sinceIndex === 0 ? startIndex + 1 : sinceIndex;
  const past = scanHistory(store.history, startIndex, key, recursive, since);
  if (past === null) {
    addWatcher(store.watchers, key, { id, recursive, stream, sinceIndex: since, startIndex });
    return null;
  }
  return "errorCode" in past ? past : eventResponse(past, startIndex);
}

function place(
  store: V2Store,
  action: "create" | "set",
  key: string,
  dir: boolean,
  value: string,
  life: V2Lifetime,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  if (key === "/") return v2Failure(107, "/", store.index);
  const index = store.index + 1;
  const parent = makeDirectories(store, key, index);
  if (typeof parent === "string") return v2Failure(104, parent, store.index);
  const name = keyName(key);
  const old = parent.get(name);
  let prevNode: V2Node | null = null;
  if (old !== undefined) {
    if (action === "create") return v2Failure(105, key, store.index);
    if (old.children !== null) return v2Failure(102, key, store.index);
    prevNode = showNode(old, now);
    setDeadline(store.expiry, old, null);
    // A replaced node moves to the end of its directory, like a new one.
    if (parent.size > 1) parent.delete(name);
  }
  const node = dir ? directoryNode(key, index) : fileNode(key, value, index);
  if (life.expiresAt !== null) setDeadline(store.expiry, node, life.expiresAt);
  parent.set(name, node);
  // `refresh` has no effect on a create.
  const refresh = action === "set" && life.refresh;
  const event: V2Event = { action, node: showNode(node, now), prevNode, refresh };
  const status = prevNode === null ? 201 : 200;
  return conclude(store, event, status, notices);
}

/** The children of the directory for `key`, created if necessary, or the key of a file that is in the way. */
function makeDirectories(
  store: V2Store,
  key: string,
  index: Revision,
): Map<string, V2TreeNode> | string {
  let { children } = store.root;
  const { names, above } = pathOf(key);
  for (let i = 0; i < above.length; i++) {
    if (children === null) return above[i - 1] ?? "";
    const name = names[i] as string;
    let child: V2TreeNode | undefined = children.get(name);
    if (child === undefined) {
      children.set(name, directoryNode(above[i] as string, index));
      child = children.get(name);
    }
    children = child?.children ?? null;
  }
  return children ?? above.at(-1) ?? "";
}

function rewrite(
  store: V2Store,
  action: "update" | "compareAndSwap",
  node: V2TreeNode,
  value: string,
  life: V2Lifetime,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  const index = store.index + 1;
  const prevNode = showNode(node, now);
  const { key, createdIndex } = node.shown;
  const isFile = node.children === null;
  if (isFile) {
    const kept = life.refresh ? (node.shown.value ?? "") : value;
    node.shown = { key, value: kept, modifiedIndex: index, createdIndex };
  }
  setDeadline(store.expiry, node, life.expiresAt);
  const shown = showNode(node, now);
  const changed = isFile ? shown : { ...shown, modifiedIndex: index };
  const event: V2Event = { action, node: changed, prevNode, refresh: life.refresh };
  return conclude(store, event, 200, notices);
}

function remove(
  store: V2Store,
  action: "delete" | "compareAndDelete" | "expire",
  node: V2TreeNode,
  now: Micros,
  notices: Sink<V2Notice>,
): V2Response {
  const index = store.index + 1;
  const { key, createdIndex } = node.shown;
  const gone: V2Node =
    node.children === null
      ? { key, modifiedIndex: index, createdIndex }
      : { key, dir: true, modifiedIndex: index, createdIndex };
  const event: V2Event = { action, node: gone, prevNode: showNode(node, now), refresh: false };
  detachNode(store, node, event, notices);
  const parent = findNode(store.root, parentKey(key), index);
  if (!isFailure(parent)) parent.children?.delete(keyName(key));
  return conclude(store, event, 200, notices);
}

/** Notifies the watchers of `node` and everything below it, innermost first, and removes the deadlines. */
function detachNode(
  store: V2Store,
  node: V2TreeNode,
  event: V2Event,
  notices: Sink<V2Notice>,
): void {
  if (node.children !== null) {
    for (const child of node.children.values()) detachNode(store, child, event, notices);
  }
  notifyAt(store.watchers, node.shown.key, event, true, notices);
  if (node.expiresAt !== null) setDeadline(store.expiry, node, null);
}

function conclude(
  store: V2Store,
  event: V2Event,
  status: 200 | 201,
  notices: Sink<V2Notice>,
): V2Response {
  store.index++;
  remember(store.history, store.index, event);
  if (!event.refresh) notifyAll(store.watchers, event, notices);
  trimDeadlines(store.expiry);
  return answer(event.action, event.node, event.prevNode, status, store.index);
}

function answer(
  action: V2Action,
  node: V2Node,
  prevNode: V2Node | null,
  status: 200 | 201,
  etcdIndex: Revision,
): V2Response {
  return prevNode === null
    ? { ok: true, status, action, node, etcdIndex }
    : { ok: true, status, action, node, prevNode, etcdIndex };
}

/** The difference in etcd's words; null if the condition holds. */
function compare(shown: V2Node, expected: V2Comparison): string | null {
  const { prevValue, prevIndex } = expected;
  const value = shown.value ?? "";
  const valueMatches = prevValue === "" || prevValue === value;
  const indexMatches = prevIndex === 0 || prevIndex === shown.modifiedIndex;
  if (valueMatches && indexMatches) return null;
  const values = `[${prevValue} != ${value}]`;
  const indexes = `[${prevIndex} != ${shown.modifiedIndex}]`;
  if (valueMatches) return indexes;
  return indexMatches ? values : `${values} ${indexes}`;
}
