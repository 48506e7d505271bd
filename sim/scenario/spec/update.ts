import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { GroupPolicySpec } from "../policy/rollout-policy.js";
import type { Span } from "../values/span.js";

/** The update service. `group`, `channel` and `policy` are those of its first group. */
export interface UpdateSpec extends UpdateGroup {
  readonly node: NodeIndex;
  /** All groups but the first. Absent if there is one. */
  readonly otherGroups?: readonly UpdateGroup[] | undefined;
  /** Release of each channel when the run starts; "" if it has none yet. */
  readonly channels: readonly { readonly channel: string; readonly version: string }[];
  readonly checks: UpdateChecks;
  /** Releases that no host may skip, in any channel. Absent without any. */
  readonly floors?: readonly string[];
  /** Time from the service's look at its limits to a grant; absent if both are one step. */
  readonly grantDelay?: Micros;
  /** Slots of a FleetLock server; absent without one. */
  readonly fleetLock?: number;
  /** Bottlerocket's update operator; absent without one. */
  readonly operator?: NodeOperatorSpec;
}

/** The operator that updates Bottlerocket hosts as the nodes of a Kubernetes cluster. */
export interface NodeOperatorSpec {
  /** Nodes that may be updated at the same time. */
  readonly maxConcurrent: number;
  /** Time until a node's work has moved; null if it never does. */
  readonly drain: Span | null;
}

/** Hosts that follow one channel under one policy. */
export interface UpdateGroup {
  readonly group: string;
  readonly channel: string;
  readonly policy: GroupPolicySpec;
}

/** Times at which hosts check for updates. The defaults are update_engine's. */
export interface UpdateChecks {
  /** Time from the boot to the first check. */
  readonly first: Span;
  readonly every: Span;
}

/** Returns all groups of the update service. */
export function updateGroups(update: UpdateSpec): readonly UpdateGroup[] {
  return [update, ...(update.otherGroups ?? [])];
}
