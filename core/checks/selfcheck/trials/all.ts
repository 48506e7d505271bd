import type { Trials } from "../checks/index.js";
import { etcdTrialsCheck } from "./etcd/index.js";
import { fleetTrialsCheck } from "./fleet/index.js";
import { raftTrialsCheck } from "./raft/index.js";

/** The trials at the end of a run. */
export const TRIALS: Trials = {
  raft: raftTrialsCheck,
  etcd: etcdTrialsCheck,
  fleet: fleetTrialsCheck,
};
