/**
 * Zincati, the update agent of Fedora CoreOS.
 *
 * - `zincati`: the agent as a machine, from a check for updates to the reboot
 * - `readFragments`, `readSettings`: its configuration
 * - `chooseRelease`: which release of an update graph a host takes
 * - `readSchedule`, `isOpen`, `nextTime`: the weekly times at which a host may reboot
 * - `finalizeDeployment`: what the host does to its slots for the effect `finalize`
 *
 * ```ts
 * const window = [{ days: ["Sat", "Sun"], start_time: "22:30", length_minutes: 60 }];
 * const read = readSchedule({ window }, [], "faithful");
 * if (read.ok) isOpen(read.schedule, 1_700_000_000); // false: that was a Tuesday
 * ```
 *
 * Source: coreos/zincati, be76c4aa.
 */
export { pauseOf, zincati } from "./agent.js";
export type {
  Strategy,
  ZincatiConfig,
  ZincatiEffect,
  ZincatiFact,
  ZincatiState,
  ZincatiStimulus,
} from "./agent-state.js";
export { chooseRelease, deadEndReason } from "./choose.js";
export { finalizeDeployment, releaseOf } from "./deployments.js";
export { isFragment, readFragments } from "./fragments.js";
export {
  graphQuery,
  type IdentitySettings,
  readIdentity,
} from "./identity.js";
export { readSettings, type ZincatiSettings } from "./settings.js";
export {
  isOpen,
  nextTime,
  type PeriodicSettings,
  readSchedule,
  type WeeklySchedule,
} from "./weekly.js";
