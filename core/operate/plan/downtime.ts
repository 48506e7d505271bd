import type { Micros } from "../../kernel/index.js";

/** How long the application of one host is away with one way to reboot, without the drain. */
export interface Downtime {
  /** The way to reboot. */
  readonly method: "reboot" | "kexec" | "soft-reboot";
  /** The memory that is dumped and restored; null if the application starts afresh. */
  readonly checkpointBytes: number | null;
  /** The shortest time away. */
  readonly low: Micros;
  /** The longest time away. */
  readonly high: Micros;
  /** Whether the rest of the forecast uses this way. */
  readonly isPlanned: boolean;
}
