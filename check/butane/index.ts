/** A Butane or Ignition config as the subject of a check: equal hosts, whose units run real containers. */
export { scenarioOfConfig } from "./scenario.js";
