export { startOf } from "../clock.js";
export { timeTicks } from "./axis.js";
export type { Incident } from "./incident.js";
export { type IncidentPageContext, incidentPage } from "./incident-page.js";
export { incidentOf } from "./of-timeline.js";
export { type SpaceTimeOptions, spaceTime } from "./space-time.js";
export { type LaneState, statesAt } from "./states.js";
export type { WhatIfRun, WhatIfRuns } from "./what-if.js";
