/**
 * Trials test Orrery's models of Raft, etcd and fleet in small worlds of their own, apart from any scenario. They are in
 * the package because some deliberate bugs show only there. Nothing in `core` or `sim` imports them statically, so a
 * command loads them only if it runs them.
 *
 * `core/checks/selfcheck` gets no additions, because a second model of our own proves little. Write a plain test, or compare with
 * the real system.
 *
 * ```ts
 * const difference = tryFleet(seed); // null, or what was wrong, in words
 * ```
 */
export { TRIALS } from "./all.js";
export { Difference, differenceIn } from "./difference.js";
export {
  ACCESS_TRIALS,
  ETCD_TRIALS,
  RACE_TRIALS,
  tryAccess,
  tryEtcd,
  tryRace,
} from "./etcd/index.js";
export { FLEET_RACES, tryFleet, tryFleetRace } from "./fleet/index.js";
export { RAFT_TRIALS, tryRaft } from "./raft/index.js";
