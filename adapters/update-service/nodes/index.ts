/** Connects the drains of the service's machine to a cluster. */
export type { ServedCluster } from "./cluster.js";
export { keepDraining } from "./keep-draining.js";
export { forgetNodes, listingIntervalMs } from "./keep-listing.js";
export { NodeLooks } from "./looks.js";
