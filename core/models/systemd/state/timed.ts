import type { Micros } from "../../../kernel/index.js";

/** The timeout of a unit's current state, for types that run commands. */
export interface Timed {
  /** When the current state was entered. Only set for states with a timeout. */
  stateSince?: Micros;
  /** A timer is armed. */
  timed?: true;
}
