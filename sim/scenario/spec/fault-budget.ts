import type { Micros } from "../../../core/kernel/index.js";
import type { FaultKind } from "../fault-kinds/index.js";
import type { Span } from "../values/span.js";
import type { Aim } from "./fault-plan.js";

/**
 * The faults of one kind that a seed may draw. Shares are in parts per million, durations in µs. Fields
 * that the kind does not use are 0 or empty.
 */
export interface FaultAllowance {
  readonly kind: FaultKind["kind"];
  /** Number of faults in a plan. */
  readonly count: Span;
  readonly duration: Span;
  /** Hosts that may be affected, as ascending node indexes. */
  readonly hosts: readonly number[];
  /** `partition`, `link`: probability that a fault affects one direction only. */
  readonly oneWayPpm: number;
  /** `link`: shares of packets that are lost and duplicated. */
  readonly lossPpm: Span;
  readonly duplicatePpm: Span;
  /** `link`, `slow-disk`: added delay. */
  readonly delay: Span;
  /** `crash`: probability that each write that was not synced is lost. */
  readonly loseUnsyncedPpm?: Span | undefined;
  /** `crash`: probability that the data partition is lost. */
  readonly loseDiskPpm: number;
  /** `clock-step`: size of the jump. */
  readonly step: Span;
  /** `clock-drift`: drift added to the clock. */
  readonly driftPpm: Span;
  /** `member-change`: probability that the new member starts as a learner. */
  readonly learnerPpm: number;
  /** `kill-process`: units of which one is killed. */
  readonly units: readonly string[];
  /** Members of which each fault looks for one; null for the drawn host. Absent if no fault is aimed. */
  readonly aims?: readonly (Aim | null)[] | undefined;
  /** Ranges of the parameters that have no field above, by name. Absent if there are none. */
  readonly ranges?: Readonly<Record<string, unknown>> | undefined;
}

/** Limits within which each seed draws its fault plan. */
export interface FaultBudget {
  /** Faults start and end between these times. */
  readonly from: Micros;
  readonly until: Micros;
  readonly allowances: readonly FaultAllowance[];
  /** Maximum number of hosts that may be unavailable (down, paused or isolated) at the same time. */
  readonly hostsAtOnce: number;
  /** `quorum`: at most ⌊(n-1)/2⌋ of the initial etcd members are unavailable at the same time. */
  readonly keep: "quorum" | "nothing";
  /**
   * Swarm testing (Groce et al. 2012): each seed leaves out half of the kinds, and those that it keeps happen
   * at least once. Runs then differ more than if each had a little of everything.
   */
  readonly swarm?: true | undefined;
  /** The budget is for any cluster, so a check may pass although some of its kinds never strike. */
  readonly optional?: true | undefined;
  /** The servers that a check has found to replicate. Most seeds have an outage that moves among them, in place of the allowances. */
  readonly peers?: readonly number[] | undefined;
  /** Kinds that no nemesis or moving outage may make. They have no allowance either. */
  readonly except?: readonly FaultKind["kind"][] | undefined;
  /** Probability that a crash, pause, killed process or partition lasts until the run is over. Default: 0. */
  readonly lastingPpm?: number | undefined;
  /** Probability that all faults of a seed begin soon after `from`. Default: 0. */
  readonly earlyPpm?: number | undefined;
  /** @internal The length of a test without faults. Faults begin within this time after `from`, or in some seeds a multiple of it. */
  readonly beginWithin?: Micros | undefined;
}
