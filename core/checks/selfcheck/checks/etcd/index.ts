/** Checks of etcd that need no client: its members, what they write into the log, and changes of the membership. */
export { etcdChangesCheck } from "./changes.js";
export { RetainedHistory } from "./compaction.js";
export { etcdConsistencyCheck, inconsistencyOf } from "./consistency.js";
export { etcdDutiesCheck } from "./duties.js";
export { etcdLogCheck } from "./log.js";
export { etcdCheck } from "./members.js";
