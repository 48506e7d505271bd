/**
 * Property tests of simulated clusters with fast-check: arbitraries that generate scenarios and fault plans, and checks
 * that run them. A check returns null if the property holds, or else a sentence that says what is wrong.
 *
 * ```ts
 * import fc from "fast-check";
 * import { cases, holdsInvariants } from "orrery/property-tests";
 *
 * fc.assert(
 *   fc.property(cases(), ({ scenario, seed, plan }) => {
 *     const problem = holdsInvariants(scenario, seed, plan);
 *     if (problem !== null) throw new Error(problem);
 *   }),
 *   { numRuns: 20 },
 * );
 * ```
 *
 * For your own cluster, with properties of your own, use {@link checkClusters}. To run many seeds of a scenario without
 * writing a test, use `orrery check`.
 *
 * docs/reference/library.md lists the stable exports. The build marks all others as internal.
 *
 * @module orrery/property-tests
 */
export { type Case, cases } from "./arbitraries/case.js";
export { daemonRequests, type RequestLimits } from "./arbitraries/daemon-requests.js";
export { type FaultLimits, faultPlans } from "./arbitraries/fault-plan.js";
export {
  type ScenarioLimits,
  type ScenarioShape,
  scenarioOf,
  scenarioShapes,
  scenarios,
} from "./arbitraries/scenario.js";
export {
  hostName,
  NEXT_RELEASE,
  type TimelineLine,
  timelines,
  UNITS,
} from "./arbitraries/timeline.js";
export { HOSTS_MAX, type Topology, topologies } from "./arbitraries/topology.js";
export { type CheckClustersOptions, checkClusters } from "./check-clusters.js";
export { converges, type Excuse, excusesOf } from "./checks/convergence.js";
export type { Finding } from "./checks/finding.js";
export {
  type Delivery,
  recordDeliveries,
  runnersAgree,
  slotsStaySafe,
} from "./checks/hosts-again.js";
export { holdsInvariants, violationsOf } from "./checks/invariants.js";
export { flipIsNamed, logVerdict, writeRunLog } from "./checks/log-file.js";
export { holdsRaftInStates } from "./checks/raft-states.js";
export {
  droppingKeepsThePast,
  headerBringsBack,
  type RecordedRun,
  recordRun,
  runsAlike,
  slicesAlike,
} from "./checks/replay.js";
