/**
 * Rebuilds an outage of etcd from real logs as a scenario: the members, their settings, and the faults that the logs show.
 *
 * ```ts
 * const incident = incidentOf(timeline, problem);
 * if (typeof incident !== "string") console.log(scenarioText(incident));
 * ```
 */
export { type Incident, incidentOf, slackOf } from "./incident.js";
export { scenarioText } from "./scenario-text.js";
