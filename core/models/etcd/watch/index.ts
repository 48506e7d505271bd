/**
 * Watches of the v3 API. A client opens a stream, creates watches on it, and receives the changes of its keys.
 *
 * ```ts
 * openStream(run, caller, now);
 * receiveWatchMessage(run, caller.id, { type: "create", key: "k" }, now, out); // reply: created
 * notifyWatches(run, rows, out);                                               // called by `apply` for every change
 * ```
 *
 * As in etcd a watch is `synced` and gets changes at once, or `unsynced` and reads history every 100 ms, or a `victim`
 * whose last batch did not fit into its stream. `runWatchTimer` serves the last two, and sends progress notifications.
 */
export {
  closeStream,
  endLeaderlessStreams,
  NO_LEADER,
  openStream,
  receiveWatchMessage,
  setStreamBlocked,
} from "./requests.js";
export { armWatches, catchUpWatches, notifyWatches, runWatchTimer, WATCH_TIMER } from "./sync.js";
