/** Writes the commented scenario with which `orrery init` lets a user start. */
export { type Answers, FAULTS, SYSTEMS } from "./system.js";
export { scenarioText } from "./template.js";
