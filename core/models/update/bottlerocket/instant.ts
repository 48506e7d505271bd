import type { Micros } from "../../../kernel/index.js";

/** A moment with the precision that manifests have. */
export interface Instant {
  /** Since 1970, UTC. */
  readonly seconds: number;
  /** From 0 to 999,999,999. A leap second continues up to 1,999,999,999. */
  readonly nanos: number;
}

/** Returns the first whole microsecond that is not before the instant. */
export function microsOf({ seconds, nanos }: Instant): Micros {
  return seconds * 1_000_000 + Math.ceil(nanos / 1_000);
}

export function instantOf(epoch: Micros): Instant {
  const seconds = Math.floor(epoch / 1_000_000);
  return { seconds, nanos: (epoch - seconds * 1_000_000) * 1_000 };
}

/** The result is below, equal to or above 0. */
export function compareInstants(a: Instant, b: Instant): number {
  return a.seconds - b.seconds || a.nanos - b.nanos;
}
