/**
 * Fault plans: which hosts, links, disks and services fail, and when. `drawFaultPlan` returns the plan of
 * a seed, within the limits of the scenario's budget. `shrinkFaultPlan` reduces a plan that makes a run
 * fail to the faults that are necessary.
 *
 * ```ts
 * const plan = drawFaultPlan(scenario, seed);
 * const smaller = await shrinkFaultPlan(plan, (candidate) => fails(seed, candidate), { runsMax: 200 });
 * console.log(faultFlag(scenario, plan, smaller.plan)); // --faults 3,7
 * ```
 */

export { drawFaultPlan, wantedFaults } from "./draw.js";
export {
  faultFlag,
  faultOption,
  keepFaults,
  readFaultIds,
  writeFault,
  writeFaultPlan,
} from "./encode.js";
export { HostNemesis } from "./host-nemesis.js";
export { hostsAway, outageOf } from "./limits.js";
export { type Obstacle, obstacleTo } from "./obstacle.js";
export { ALL_AT_ONCE, hasMovingOutage, whyNoMovingOutage, withPeers } from "./peers.js";
export { requestedGlobs } from "./requested-globs.js";
export {
  plainerFaults,
  type ShrinkOptions,
  type Shrunk,
  shrinkFaultPlan,
  shrunkPlan,
} from "./shrink.js";
export { type ClaimSite, SIMPLE_FAULTS_MAX, simpleFaults } from "./simple.js";
