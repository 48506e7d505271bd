/** Checks of systemd: what it leaves behind after each step, and what its manual pages promise. */
export { systemdPromisesCheck } from "./promises.js";
export { systemdCheck } from "./settled.js";
