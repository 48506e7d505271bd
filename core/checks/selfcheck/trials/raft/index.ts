/** Trials of Raft groups without etcd. */

export { raftTrialsCheck } from "./check.js";
export { RAFT_TRIALS, tryRaft } from "./trial.js";
