/** Runs the scenario that `viz/analysis/rebuild` makes of real logs, and its variants if the outage comes back. */
export { type Rebuilt, rebuild } from "./rebuild.js";
