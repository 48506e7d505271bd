/**
 * The world of a cluster that has only users' daemons. Its hosts have no OS, so a step costs little more than the reducer, and
 * faults can be aimed at kinds of steps. It writes the same facts as `Simulation`, and runs both the search and the logged run.
 *
 * `world.ts` is the loop, `hosts.ts` starts and ends processes, and `faults.ts` begins and ends faults. `sites.ts` tells steps
 * apart, `nemesis.ts` chooses faults, and `deeds.ts` has what a fault at a step does.
 */
export { layoutOf, needsNoOs } from "./layout.js";
export { DaemonWorld } from "./world.js";
