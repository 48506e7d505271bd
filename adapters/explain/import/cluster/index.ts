/** The nodes and pods that a bundle lists: they name its hosts, and record their state when it was collected. */
export { Listing } from "./listing.js";
export { placeLogs, placePeers } from "./placement.js";
export { addStates } from "./states.js";
