/**
 * The rules of a rollout, once: versions, waves, windows and halts. The driver of `orrery rollout`, the planner, the
 * update service and `orrery status` call them. Ports that are compared with their originals, such as Nebraska's order of
 * versions or kured's window, keep their own.
 *
 * ```ts
 * needsUpdate("1.9", "1.10"); // true
 * const schedule = new WaveSchedule(policy, ["web-1", "web-2"], { start: 0, epoch: 0 });
 * schedule.begin("web-1", 0);
 * schedule.turnsAt(0)("web-2"); // when it may begin, and the rule that says so
 * ```
 */
export { type HaltCause, type HaltRules, haltCause } from "./halt.js";
export { ALL, type Group, type Policy, quorumOf, type Throttle, type Wave } from "./policy.js";
export { byVersion, isNewer, needsUpdate, relationOf } from "./version.js";
export { type Seat, type Turn, WaveSchedule } from "./waves.js";
export {
  durationToStartNs,
  nextPeriod,
  type Period,
  parseWindow,
  previousPeriod,
  type RebootWindow,
  windowOpensAt,
} from "./window.js";
export { UTC_TABLE, type Zone, type ZoneTable, zoneOf } from "./zone.js";
