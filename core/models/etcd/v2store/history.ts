import type { Revision, V2Action, V2Node } from "../api/index.js";
import { type V2Failure, v2Failure } from "../api/index.js";
import { isBelow } from "./path.js";

/** Number of events that a member keeps for late watchers. */
export const V2_HISTORY_CAPACITY = 1000;

/** One change of the store. Its index is `node.modifiedIndex`. */
export interface V2Event {
  readonly action: V2Action;
  readonly node: V2Node;
  readonly prevNode: V2Node | null;
  /** A change of the time to live only, which no watcher receives. */
  readonly refresh: boolean;
}

/**
 * The last events; the one with index `i` is at position `(i - 1) mod 1000`. Every index has one event. null
 * means a change outside the keys (membership), which watchers don't receive.
 */
export type V2History = (V2Event | null)[];

/** Stores the event of `index`, which must follow the last one. */
export function remember(history: V2History, index: Revision, event: V2Event | null): void {
  history[(index - 1) % V2_HISTORY_CAPACITY] = event;
}

/** Index of the oldest stored event. */
export function oldestIndex(lastIndex: Revision): Revision {
  return Math.max(lastIndex - V2_HISTORY_CAPACITY + 1, Math.min(lastIndex, 1));
}

/**
 * The first event since `index` for a watcher of `key`, or null. Error 401 if older events were dropped. As
 * in etcd this also finds hidden keys, other than a live watch, and matches the deletion of a directory with
 * every key that begins with the same letters.
 */
export function scanHistory(
  history: V2History,
  lastIndex: Revision,
  key: string,
  recursive: boolean,
  index: Revision,
): V2Event | V2Failure | null {
  const oldest = oldestIndex(lastIndex);
  if (index < oldest) {
    return v2Failure(401, `the requested history has been cleared [${oldest}/${index}]`, lastIndex);
  }
  for (let i = index; i <= lastIndex; i++) {
    const event = history[(i - 1) % V2_HISTORY_CAPACITY] ?? null;
    if (event !== null && !event.refresh && concerns(event, key, recursive)) return event;
  }
  return null;
}

function concerns(event: V2Event, key: string, recursive: boolean): boolean {
  const changed = event.node.key;
  if (changed === key) return true;
  if (recursive && isBelow(key, changed)) return true;
  const removes = event.action === "delete" || event.action === "expire";
  return removes && event.prevNode?.dir === true && key.startsWith(event.prevNode.key);
}
