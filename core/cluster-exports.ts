/**
 * The namespace `cluster` of `orrery/core`: the folder `cluster`, and the trials that earlier releases exported with it.
 * The simulator imports the folder, so that it does not load the trials.
 *
 * @module
 */
export * from "./cluster/index.js";
export {
  /** @deprecated Only Orrery itself needs its trials. */
  ACCESS_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  ETCD_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  FLEET_RACES,
  /** @deprecated Only Orrery itself needs its trials. */
  FLEET_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  RACE_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  RAFT_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  tryAccess,
  /** @deprecated Only Orrery itself needs its trials. */
  tryEtcd,
  /** @deprecated Only Orrery itself needs its trials. */
  tryFleet,
  /** @deprecated Only Orrery itself needs its trials. */
  tryFleetRace,
  /** @deprecated Only Orrery itself needs its trials. */
  tryRace,
  /** @deprecated Only Orrery itself needs its trials. */
  tryRaft,
} from "./trials/index.js";
