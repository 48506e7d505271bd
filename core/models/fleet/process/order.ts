import type { Revision } from "../../etcd/index.js";

/**
 * Profile `fixed`: a unit runs once for each order. Writing the target state gives an order, and
 * the index of that write identifies it. When a started unit ends by itself, its agent writes the
 * finished order permanently next to the unit. No agent starts the unit again for the same order.
 * fleet 1.0 ignores the key.
 */

/** The orders of one unit in the registry. */
export interface Order {
  /** Index of the write of the target state, or 0. */
  index: Revision;
  /** The finished order, or "". */
  ended: string;
}
