/** Trials of Raft groups without etcd. */
export { RAFT_TRIALS, tryRaft } from "./trial.js";
