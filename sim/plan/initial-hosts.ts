import type { Micros } from "../../core/kernel/index.js";
import type { CheckTimes } from "../../core/models/update/index.js";

/** Durations that were measured, or else a span to draw from evenly. */
export interface Durations {
  readonly span: readonly [low: Micros, high: Micros];
  readonly samples: readonly Micros[];
}

/**
 * What a running update service knows of the hosts of one group at the start of a plan. Lists are by the number of the host.
 * Times are since that start, so none is positive.
 *
 * A service sees no reboots. In such a plan each host reboots by itself, and is up when it reports its new version.
 */
export interface InitialHosts {
  readonly ids: readonly string[];
  /** Updates until a host runs the release, with floors and with the one under way. 0 if it takes no part. */
  readonly hops: Uint16Array;
  readonly checked: Float64Array;
  /** The last grant; −Infinity if the service counts none. */
  readonly granted: Float64Array;
  /** 1 if the update of that grant has not ended. It never ends on a host that takes no part. */
  readonly updating: Uint8Array;
  /** The hosts that count in the shares of waves. Absent with the profile `faithful`, which fits no waves. */
  readonly seated?: readonly string[];
  /** When the waves began. */
  readonly wavesSince: Micros;
  /** See `Rollout`. */
  readonly openTurn?: Micros;
  /** If not, the hosts have other places in the waves in each future. */
  readonly isVersionKnown: boolean;
  /** If not, nobody knows at which moment of the hosts' round of checks it will be. */
  readonly isPublished: boolean;
  /** Updates to the release that have ended, as safe mode counts them. */
  readonly attempted: number;
  /** From the report of an update to the first check that counts for a slow start. */
  readonly survival: Micros;
  /** The counts of the halt rules. */
  readonly trial: { readonly ended: number; readonly failed: number; readonly silent: number };
  /** From a grant to the installation, and from there to the report. */
  readonly install: Durations;
  readonly reboot: Durations;
  /** Replaces the times of update_engine. */
  readonly checks: CheckTimes | undefined;
}
