/**
 * The v2 keys: a tree of files and directories with times to live, an index that counts changes, the last 1000 events, and
 * watchers.
 *
 * ```ts
 * const store = createV2Store();
 * const parsed = parseV2Request({ op: "put", key: "/a/b", value: "1", ttl: 30 }, now);
 * if (parsed.ok && !parsed.local) applyV2Command(store, parsed.command, now, notices); // after raft has committed it
 * v2Watch(store, id, "/a", true, false, 0); // null: the next change is pushed to `notices` with this id
 * ```
 *
 * `rpc` parses requests and answers local reads, `apply` applies commands. Functions that take a clean key expect
 * the normal form that `parseV2Request` returns.
 */

export { isNothingToExpire, type SparedKey, type SparedKeys, spareKeys } from "./expiry.js";
export { applyV2Command, parseV2Request, type V2Command } from "./request.js";
export { imageOfV2, restoreV2, type V2Image, v2Digest } from "./snapshot.js";
export {
  countHiddenChanges,
  createV2Store,
  hasExpiringKeys,
  type V2Store,
  v2Create,
  v2Expire,
  v2Get,
  v2Watch,
} from "./store.js";
export { removeWatcher, type V2Notice } from "./watch.js";
