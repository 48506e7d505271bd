/**
 * The namespace `cluster` of `orrery/core`: the folder `cluster`, and the trials that earlier releases exported with it.
 * The simulator imports the folder, so that it does not load the trials.
 *
 * @module
 */
import {
  FLEET_RACES,
  FLEET_TRIALS,
  tryFleet,
  tryFleetRace,
} from "./checks/selfcheck/trials/index.js";

export * from "./checks/cluster/index.js";
export {
  /** @deprecated Only Orrery itself needs its trials. */
  ACCESS_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  ETCD_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  RACE_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  RAFT_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  tryAccess,
  /** @deprecated Only Orrery itself needs its trials. */
  tryEtcd,
  /** @deprecated Only Orrery itself needs its trials. */
  tryRace,
  /** @deprecated Only Orrery itself needs its trials. */
  tryRaft,
} from "./checks/selfcheck/trials/index.js";
// Declared as in c63764f, which imported these four and exported them again.
export {
  /** @deprecated Only Orrery itself needs its trials. */
  FLEET_RACES,
  /** @deprecated Only Orrery itself needs its trials. */
  FLEET_TRIALS,
  /** @deprecated Only Orrery itself needs its trials. */
  tryFleet,
  /** @deprecated Only Orrery itself needs its trials. */
  tryFleetRace,
};
