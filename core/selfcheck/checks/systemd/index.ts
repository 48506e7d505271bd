/** Checks of systemd: what it leaves behind after each step, and what its manual pages promise. */
export { systemdPromisesCheck } from "./promises.js";
export { createSettled, systemdCheck } from "./settled.js";
export { SystemdWatch } from "./watch.js";
