/** `cluster()`, with which a test describes a cluster and its properties. `check/index.ts` exports it to users. */

export type { PropertyFailure, PropertyReport, Seeds } from "./check.js";
export { checkProperties } from "./check.js";
export { type CheckOptions, Cluster, cluster, PropertyViolation } from "./cluster.js";
export type { DaemonOptions, DaemonRequest } from "./daemons.js";
export { etcdHistory } from "./etcd-history.js";
export { isolated } from "./isolated.js";
export type { ClusterOptions, Settings } from "./options.js";
export type { ProgramOptions } from "./programs.js";
export { exclusive, linearizable, oneLeader, unique } from "./ready-made.js";
export { ClusterSeries } from "./series.js";
export { refuseUnknownOptions } from "./unknown-options.js";
export type { TimelineAction } from "./words.js";
export type { World } from "./world.js";
