/**
 * The world of a cluster that has only users' daemons. Its hosts have no OS, so a step costs little more than the reducer, and
 * faults can be aimed at kinds of steps. It writes the same facts as `Simulation`, and runs both the search and the logged run.
 *
 * `world.ts` is the loop, `hosts.ts` starts and ends processes, `actions.ts` follows the timeline, and `faults.ts` begins and ends faults. `sites.ts` tells steps
 * apart, `nemesis.ts` chooses faults, and `deeds.ts` has what a fault at a step does.
 *
 * A small protocol gets further seeds until they have taken about 1.7 million steps. After the first 20 seeds, seven of eight end
 * 3 s after their faults, because most mistakes show by then, and only the others judge `eventually`. A check runs its first seed
 * twice, and stops if the first 20,000 steps differ. A power loss is followed by a boot of 1 s, and a process that exits
 * starts again after 100 ms.
 */
export { layoutOf, needsNoOs } from "./layout.js";
export { DaemonWorld } from "./world.js";
