/**
 * FleetLock: hosts ask a server over HTTP before they reboot, and report when they are back. A
 * group has a number of slots, and each rebooting host holds one.
 *
 * - `receive`, `changeSlots`: from a request and the stored value to the answer and the new value
 * - `fleetLockServer`: the same as a machine, for a store that replies later
 *
 * Source: coreos/airlock at a3585ed.
 */
export { CONFLICT } from "./change.js";
export {
  type FleetLockAnswer,
  type FleetLockConfig,
  type FleetLockRequest,
  failure,
  type Received,
  receive,
  type SlotRequest,
} from "./request.js";
export {
  type FleetLockEffect,
  type FleetLockFact,
  type FleetLockState,
  type FleetLockStimulus,
  fleetLockServer,
} from "./server.js";
