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
  type HistoryCheckName,
  type HistoryCheckOptions,
  type HistoryFinding,
  type HistoryVerdict,
} from "./check.js";
export { type ClientConfig, type ClientState, definite, trafficClient } from "./client.js";
export {
  type Endpoint,
  type Range,
  type WorkloadEffect,
  type WorkloadStimulus,
  widthOf,
  within,
} from "./events.js";
export {
  accessChangeFor,
  checkExploration,
  EXPLORED_APIS,
  EXPLORER_CHECKS,
  type Exploration,
  type ExploredApi,
  type ExploredRequest,
  /** @deprecated Use `ExploredRequest`. */
  type ExploredRequest as Trial,
  ExploredRequests,
  /** @deprecated Use `ExploredRequests`. */
  ExploredRequests as Trials,
  type ExplorerCheckName,
  type ExplorerConfig,
  type ExplorerFact,
  type ExplorerFinding,
  type ExplorerState,
  emptyV3,
  explorerClient,
  loginRefusal,
  performV3,
  type V3State,
} from "./explore/index.js";
/** @deprecated Use ReceivedWatchResponse. */
export type { ReceivedWatchResponse as WatchTold } from "./facts.js";
export {
  isWorkloadFact,
  type ReceivedWatchResponse,
  type Unknown,
  type WatchRequest,
  type WorkloadFact,
} from "./facts.js";
export {
  type ClientCall,
  type ClientHistory,
  type ClientWatch,
  HistoryBuilder,
  historyOfRecords,
} from "./history.js";
export { type ClockError, overdueLeases } from "./leases.js";
export { misfitIn } from "./misfit.js";
export { type Mix, NO_REQUESTS, WORKLOAD_OPS, type WorkloadOp } from "./mix.js";
/** @deprecated Use KnownChanges. */
export type { KnownChanges as ToldChanges } from "./model.js";
/** @deprecated Use changedNothing. */
export {
  changedNothing,
  changedNothing as toldNoChange,
  changeName,
  type KnownChanges,
  type StoreOutput,
  sameKeyValue,
  sameResult,
  storeModel,
} from "./model.js";
export { type WatcherConfig, type WatcherState, watchClient } from "./watcher.js";
