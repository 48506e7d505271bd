/** Reads the picture of a host. Most of this folder tells what stays from what comes and goes on a healthy host, which would be a false alarm. */

export { baselineOf, baselineScript } from "./baseline.js";
export { NETWORK_SCRIPT, readAddresses, readRoutes } from "./network.js";
export { mountName, readUnits, UNIT_SCRIPT, type Units } from "./units.js";
