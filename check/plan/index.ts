/** The named properties of the three kinds of plans. `judgeProperties` gives their verdict. */
export { CAPACITY_PROPERTIES_HELP, capacityProperties } from "./capacity.js";
export { DRAIN_PROPERTIES_HELP, drainProperties } from "./drain.js";
export { ROLLOUT_PROPERTIES_HELP, rolloutProperties } from "./rollout.js";
export { startProperties } from "./starts.js";
