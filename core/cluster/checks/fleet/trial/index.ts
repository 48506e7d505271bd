/**
 * Trials of fleet, outside the simulator. `tryFleet` runs some fleetds with random commands and failures, `tryFleetRace`
 * with chosen ones. `tryEngine` lets an engine decide on random registries, and `tryApi` sends random requests to the API:
 *
 * ```ts
 * const difference = tryFleet(seed); // null, or what was wrong, in words
 * ```
 */
export { tryApi } from "./api.js";
export { tryEngine } from "./engine.js";
export { FLEET_TRIALS, tryFleet } from "./fleet.js";
export { FLEET_RACES, tryFleetRace } from "./races.js";
