/** Checks of etcd that need no client: its members, what they write into the log, and changes of the membership. */
export { etcdChangesCheck } from "./changes.js";
export { etcdConsistencyCheck } from "./consistency.js";
export { etcdDutiesCheck } from "./duties.js";
export { etcdLogCheck } from "./log.js";
export { etcdCheck } from "./members.js";
export {
  ACCESS_TRIALS,
  ETCD_TRIALS,
  RACE_TRIALS,
  tryAccess,
  tryEtcd,
  tryRace,
} from "./trial/index.js";
export { etcdTrialsCheck } from "./trials.js";
