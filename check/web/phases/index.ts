/** The phases that check a web application: its upgrade, its routes and its steps. Begin with `web-phases.ts`. */
export { acceptedDrillOf, isBlocked } from "./deploy.js";
export { type Trials, type WebLimits, whyNoTrials, withDoubts } from "./trials.js";
export { WebPhases, type WebRow } from "./web-phases.js";
