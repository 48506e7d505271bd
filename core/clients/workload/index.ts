/**
 * Clients that put load on an etcd cluster, and the check of what they observed.
 *
 * ```ts
 * const builder = new HistoryBuilder();
 * for (const { host, at, fact } of facts) builder.add(host, at, fact); // the facts of all clients, in order
 * const { findings } = checkHistory(builder.history());                // each breaks a promise of etcd's API
 * ```
 *
 * `trafficClient` makes requests and `watchClient` watches keys. They are machines: their world draws what they do
 * (`choose`) and carries their requests to the members. `historyOfRecords` builds the same history from a log.
 * The model of the store is written independently of `core/models/etcd`.
 */
export {
  checkHistory,
  HISTORY_CHECKS,
} from "./check.js";
export { type ClientState, definite, trafficClient } from "./client.js";
export type {
  Endpoint,
  WorkloadEffect,
  WorkloadStimulus,
} from "./events.js";
export type { WorkloadFact } from "./facts.js";
export {
  type ClientCall,
  type ClientHistory,
  type ClientWatch,
  HistoryBuilder,
  historyOfRecords,
} from "./history.js";
export { type ClockError, overdueLeases } from "./leases.js";
export { parseMisfit } from "./misfit.js";
export { type Mix, NO_REQUESTS, WORKLOAD_OPS } from "./mix.js";
export { type WatcherConfig, type WatcherState, watchClient } from "./watcher.js";
