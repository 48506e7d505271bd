/** Trials of single units, each about one section of systemd's manual. */
export { MANUAL_TOPICS, tryManual } from "./trial.js";
