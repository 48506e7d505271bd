/**
 * Property tests of simulated clusters with fast-check: arbitraries that generate scenarios and fault plans, and checks
 * that run them. A check returns null if the property holds, or else a sentence that says what is wrong.
 *
 * ```ts
 * import * as fc from "fast-check";
 * import { cases, holdsInvariants } from "orrery/property-tests";
 *
 * await fc.assert(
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
 * @module orrery/property-tests
 */
export { type Case, cases } from "./arbitraries/case.js";
export { daemonRequests, type RequestLimits } from "./arbitraries/daemon-requests.js";
export { type FaultLimits, faultPlans } from "./arbitraries/fault-plan.js";
export { type ScenarioLimits, scenarios } from "./arbitraries/scenario.js";
export { type TimelineLine, timelines } from "./arbitraries/timeline.js";
export { type Topology, topologies } from "./arbitraries/topology.js";
export { type CheckClustersOptions, checkClusters } from "./check-clusters.js";
export { converges } from "./checks/convergence.js";
export type { Finding } from "./checks/finding.js";
export { runnersAgree, slotsStaySafe } from "./checks/hosts-again.js";
export { holdsInvariants, violationsOf } from "./checks/invariants.js";
export { runsAlike } from "./checks/replay.js";
