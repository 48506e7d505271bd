/**
 * The settings of units. `readConfig` turns the assignments of a unit's files into a `UnitConfig`: the
 * dependencies, limits and conditions of [Unit], and the section of the unit's type (`service`, `timer`,
 * `path`, `socket` or `mount`; the others are null).
 *
 * ```ts
 * const name = parseUnitName("web.service");
 * if (name !== null) readConfig(assignments, name, specifiers, timeouts).service?.restart; // "no"
 * ```
 *
 * A `UnitConfig` also says what systemd would complain about: `bad` is the reason why the unit cannot be
 * started, `ignored` lists invalid assignments, and `unsupported` lists what this model leaves out.
 * `EFFECTS` is systemd's table of what each dependency does when a unit starts, stops or fails.
 */

export type { Condition } from "./condition.js";
export { DEPENDENCIES, type Dependency, EFFECTS, type Effect } from "./dependency.js";
export type { ActionKey, HostAction } from "./emergency.js";
export type { EnvironmentConfig } from "./environment.js";
export type { JobMode } from "./job-mode.js";
export type { KillConfig } from "./kill.js";
export type { KillSignal } from "./kill-signal.js";
export type { MountConfig } from "./mount.js";
export type { PathSpec } from "./path.js";
export {
  type CommandList,
  type ExitStatuses,
  readStatus,
  type ServiceConfig,
  zeroService,
} from "./service.js";
export type { SocketCommandList, SocketConfig, SocketNode } from "./socket.js";
export type { TimerBase, TimerConfig, TimerSpec } from "./timer.js";
export { emptyConfig, readConfig, type UnitConfig } from "./unit.js";
