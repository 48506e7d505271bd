import type { Micros } from "../../../core/kernel/index.js";

/**
 * What must be true of a host after a reboot. Until then it keeps its reboot lock. All conditions that are present must
 * hold.
 */
export interface RebootGate {
  /** Glob for units, of which at least one must be active and none failed. */
  readonly unit?: string | undefined;
  /** Port of the host on which a container must reply. */
  readonly port?: number | undefined;
  /** Glob for keys in etcd's v2 store, of which one must exist. */
  readonly key?: string | undefined;
  /** How long the conditions must have held without a break. */
  readonly lasting: Micros;
  /** Time from the boot after which the host counts as not healthy. Absent if it may take any time. */
  readonly within?: Micros | undefined;
  /** What happens then: the host boots its other slot, or its update group gets no more updates. */
  readonly otherwise?: "rollback" | "halt" | undefined;
}
