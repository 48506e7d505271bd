/** The guard around a user's daemon, in the simulator and in a real process alike. It checks each step, and records what the step has changed. */
export { guarded, mistakeOf, ownStateOf, type StepRecords } from "./guard.js";
export { JsonCopier } from "./plain-data.js";
