import type { Micros } from "../../core/kernel/index.js";
import type { DenialReason } from "../../core/models/update/index.js";
import type { Aftermath, Trouble } from "../../core/operate/plan/index.js";
import type { RolloutPlan } from "./rollout-plan.js";

/** What a host waits for before it runs the release. */
export type HostWait =
  /** Its next check for updates. */
  | "check"
  /** A rule of the update service. */
  | DenialReason
  /** The hosts of earlier waves, under a driver. */
  | "soak"
  | "install"
  /** The next reboot window after the installation. */
  | "window"
  /** The reboot lock, or the controller. */
  | "others"
  /** Its drain; `budget` if one refused an eviction. */
  | "drain"
  | "budget"
  | "reboot"
  /** It was down before the rollout. */
  | "down"
  | "paused"
  /** Its update has failed. */
  | "rolled-back"
  | "no-boot";

/** One possible course of a rollout. Times are since the release was published; Infinity if it doesn't happen. */
export interface SampledRollout {
  /** From when a host may have the release, as far as waves or a throttle decide. */
  readonly offered: Float64Array;
  /** When the service granted a host the release. */
  readonly granted: Float64Array;
  readonly installed: Float64Array;
  /** When its last drain began. */
  readonly drained: Float64Array;
  /** When the host went down for its reboot. */
  readonly down: Float64Array;
  /** When it was back, with any version. The same array as `up` if updates can't fail. */
  readonly back: Float64Array;
  /** When it ran the release. */
  readonly up: Float64Array;
  /** What each host waited for last. */
  readonly waits: readonly (HostWait | null)[];
  /** How long all hosts together waited for each thing. */
  readonly waited: ReadonlyMap<HostWait, Micros>;
  /** The ordinal of the wave in which each host began. Absent without a driver. */
  readonly waves?: ReadonlyMap<number, number>;
  /** Hosts on which the update failed. */
  readonly failed: number;
  readonly isHalted: boolean;
  readonly troubles: readonly Omit<Trouble, "ppm">[];
  /** Workloads that were without a ready pod for some time. */
  readonly interrupted?: readonly string[] | undefined;
  readonly aftermath?: Aftermath | undefined;
}

/** A future while it is executed. */
export type FutureDraft = Omit<
  SampledRollout,
  "failed" | "isHalted" | "troubles" | "interrupted" | "aftermath"
> & {
  readonly waits: (HostWait | null)[];
  readonly waited: Map<HostWait, Micros>;
  readonly waves?: Map<number, number>;
  failed: number;
  isHalted: boolean;
  troubles: SampledRollout["troubles"];
  interrupted?: SampledRollout["interrupted"];
  aftermath?: SampledRollout["aftermath"];
};

/** Returns a future in which nothing has happened yet. */
export function newFuture({ driver, fails, hosts }: RolloutPlan): FutureDraft {
  const never = () => new Float64Array(hosts.length).fill(Number.POSITIVE_INFINITY);
  const up = never();
  return {
    offered: never(),
    granted: never(),
    installed: never(),
    drained: never(),
    down: never(),
    back: fails === undefined ? up : never(),
    up,
    waits: new Array<HostWait | null>(hosts.length).fill(null),
    waited: new Map(),
    ...(driver && { waves: new Map() }),
    failed: 0,
    isHalted: false,
    troubles: [],
  };
}
