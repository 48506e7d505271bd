/**
 * Invariants over all hosts of a run: raft's, and those of the reboot lock, updates, units and overlay subnets.
 *
 * ```ts
 * const monitor = new InvariantMonitor(hosts);
 * monitor.observe(node, fact, at, seq); // for every fact of a host
 * monitor.afterStep(node, at, seq);     // after every step of a host
 * for (const violation of monitor.news()) report(violation);
 * ```
 *
 * `INVARIANTS` describes each one. With mode `every-step` the monitor also checks the states of raft after each step.
 */
export {
  type Check,
  type CheckDefinition,
  type CheckedFact,
  type Findings,
  isEarlyWarning,
  type Place,
  type RolloutOrder,
  SITUATIONS,
  type SituationName,
} from "../checks/index.js";
export type { CommittedEntry, CommittedLog } from "./committed-log.js";
export {
  INVARIANTS,
  type InvariantMode,
  InvariantMonitor,
  type InvariantName,
  type Violation,
} from "./invariants.js";
export { clusterIdOf, type HostReplica, raftClustersOf, raftStatesOf } from "./raft-states.js";
