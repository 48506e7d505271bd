import type { MachineState } from "../registry/index.js";
import type { NamedUnit } from "./able-to-run.js";

/** A unit that the engine schedules, which is any unit that isn't global. */
export interface EngineJob extends NamedUnit {
  /** `inactive`, `loaded`, `launched`, or "" if the registry has none yet. */
  readonly targetState: string;
  /** ID of the machine it is scheduled to, or null. */
  readonly machine: string | null;
}

/** The input of one pass. Names of jobs and global units, and IDs of machines, are unique. */
export interface ClusterState {
  readonly jobs: readonly EngineJob[];
  /** The engine ignores their target state. */
  readonly globals: readonly NamedUnit[];
  readonly machines: readonly MachineState[];
}

/** A change that the engine writes to the schedule. */
export interface EngineTask {
  readonly type: "UnscheduleUnit" | "AttemptScheduleUnit";
  readonly unit: string;
  readonly machine: string;
  readonly reason: string;
}

/** fleet's reason for unscheduling an inactive unit. */
export const INACTIVE_REASON = "target state inactive";

/** Profile `fixed`: the reason for moving a unit that could stay. */
export const BALANCE_REASON = "another Machine has two units fewer";

/** fleet's reason for unscheduling a unit whose machine is gone. */
export function goneReason(machine: string): string {
  return `target Machine(${machine}) went away`;
}

/** fleet's reason for unscheduling a unit that its machine cannot run. */
export function unableReason(machine: string, why: string): string {
  return `target Machine(${machine}) unable to run unit: ${why}`;
}

/** fleet's reason for scheduling a unit. */
export function unscheduledReason(targetState: string): string {
  return `target state ${targetState} and unit not scheduled`;
}
