import type { Micros } from "../../../core/kernel/index.js";
import { type FaultKind, faultRow } from "../fault-kinds/index.js";

/**
 * The member that a fault looks for when it begins: the leader, a candidate, one with writes that are not on
 * disk yet, or a follower.
 */
export type Aim = "leader" | "candidate" | "writer" | "follower";

/** One fault of a plan. */
export type Fault = FaultKind & {
  /** Number of the fault, which stays the same when others are dropped from the plan. */
  readonly id: number;
  /** Time of its start, in µs from the start of the run. */
  readonly at: Micros;
  /** In µs, greater than 0. */
  readonly duration: Micros;
  /**
   * For kinds that take `aim`: the fault affects this member in place of its host. It waits for one, but at
   * most a quarter of its duration; then it takes the host.
   */
  readonly aim?: Aim | undefined;
  /** For the same kinds: the fault waits from `at` on for a step of its host, and lasts `duration` from then. */
  readonly when?: Trigger | undefined;
};

/** The step that a fault waits for. */
export interface Trigger {
  /** A kind of fact that the step reports, alone or with its state: `lock.acquired`, `update.status FINALIZING`. */
  readonly fact: string;
  /** From the step to the fault, in µs. */
  readonly wait: Micros;
}

/** Whether a fault begins at its `at`. Any other only begins to wait then, which must leave the run as it is. */
export const isTimed = ({ kind, when }: Fault): boolean => kind !== "nemesis" && when === undefined;

/** Whether the fault finds its host when it begins, so that it may be any. */
export function isAimed(fault: Fault): boolean {
  return fault.aim !== undefined || faultRow(fault).searches?.(fault) === true;
}

/** The faults of a run, sorted by `at`, then `id`. IDs are unique. Log headers contain the plan. */
export interface FaultPlan {
  /** The faults, sorted by their time. */
  readonly faults: readonly Fault[];
}

/** A plan without faults. */
export const NO_FAULTS: FaultPlan = { faults: [] };

/** Returns a plan with these faults, sorted. */
export function faultPlan(faults: readonly Fault[]): FaultPlan {
  return { faults: faults.toSorted((left, right) => left.at - right.at || left.id - right.id) };
}
