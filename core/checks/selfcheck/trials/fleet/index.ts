/**
 * Trials of fleet, outside the simulator. `tryFleet` runs some fleetds with random commands and failures, `tryFleetRace`
 * with chosen ones. `tryEngine` lets an engine decide on random registries:
 *
 * ```ts
 * const difference = tryFleet(seed); // null, or what was wrong, in words
 * ```
 */
export { fleetTrialsCheck } from "./check.js";
export { tryFleet } from "./fleet.js";
export { FLEET_RACES, tryFleetRace } from "./races.js";
