/**
 * The namespace `cluster` of `orrery/core`: the folder `cluster`, and the trials that earlier releases exported with it.
 * The simulator imports the folder, so that it does not load the trials.
 *
 * @module
 */
export * from "./cluster/index.js";
export {
  ACCESS_TRIALS,
  ETCD_TRIALS,
  FLEET_RACES,
  FLEET_TRIALS,
  RACE_TRIALS,
  RAFT_TRIALS,
  tryAccess,
  tryEtcd,
  tryFleet,
  tryFleetRace,
  tryRace,
  tryRaft,
} from "./trials/index.js";
