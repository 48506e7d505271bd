import type { ArmTimer, Micros, Out, TimerFired } from "../../kernel/index.js";
import type { ControllerConfig } from "./config.js";
import type { AfterFailure } from "./settings.js";
import type { Sorted } from "./sorted.js";

export type NodePhase =
  /** It has no place. It waits for one if it needs a reboot. */
  | "idle"
  /** It has had its place from the beginning. */
  | "holding"
  | "before-drain"
  | "draining"
  | "before-reboot"
  /** It was told to reboot, or went down while it had a place. */
  | "away"
  /** It is back, but not Ready. */
  | "unready"
  | "before-uncordon"
  | "before-release"
  /** Its drain has failed, and it will give up its place. */
  | "giving-up"
  /** Between giving up and asking again. */
  | "resting"
  /** It is skipped until another node is done. */
  | "parked"
  | "failed";

export interface NodeState {
  phase: NodePhase;
  needsReboot: boolean;
  hasPlace: boolean;
  /** When it last got a place. */
  since: Micros;
  isUp: boolean;
  isReady: boolean;
  isCordoned: boolean;
  /** Whether it was cordoned when it got its place. */
  wasCordoned: boolean;
  isBlocked: boolean;
  isDegraded: boolean;
  /** Whether a try of the present drain has failed. */
  hasFailed: boolean;
  /** Whether it goes to the end of the order when it has given up. */
  isSkipped: boolean;
  /** The controller's `done` when it was last skipped; -1 if it never was. */
  skippedAt: number;
  /** Its rank, or the time of its polls within the period; null until that is drawn. */
  turn: number | null;
  /** When it last came back; null if it has been up from the beginning. */
  startedAt: Micros | null;
  /** What the tallies of its pool hold of it. */
  queuedAs: number | null;
  weight: number;
  isOutdated: boolean;
}

export interface PoolState {
  /** Nodes that could get a place, by their turn. */
  readonly queue: Sorted;
  /** Places that are in use. */
  used: number;
  /** Nodes that have a place. */
  holders: number;
  /** Nodes that need a reboot or have a place. */
  outdated: number;
}

export interface ControllerState {
  readonly config: ControllerConfig;
  readonly nodes: NodeState[];
  readonly pools: PoolState[];
  /** Places in use in the whole cluster. */
  used: number;
  /** Nodes that have given up their place after a reboot. */
  done: number;
  /** The turn of the next node that is skipped. */
  lastTurn: number;
  parked: number[];
  /** The timers of nodes by time, and their times by id. */
  readonly timers: Sorted;
  readonly timerAt: Map<number, Micros>;
  /** When the machine's one timer fires; null if it doesn't run. */
  wakeAt: Micros | null;
}

/** `poll`: the time until a node's first poll. `return`: its `returnDelay`. */
export type DrawPurpose = "poll" | "return";

/** `refused`: the drain couldn't begin. `error`: an eviction failed for good. */
export type DrainFailure = "timeout" | "refused" | "error";

export type ControllerStimulus =
  | TimerFired
  | ({ readonly node: number } & (
      | { readonly kind: "needs-reboot" }
      /** The update was withdrawn. A node that has a place goes on. */
      | { readonly kind: "needs-no-reboot" }
      | { readonly kind: "drained" }
      | { readonly kind: "drain-failed"; readonly reason: DrainFailure }
      | { readonly kind: "down" }
      /** It has booted, for whatever reason, and needs no reboot until it says so again. */
      | { readonly kind: "back" }
      | { readonly kind: "ready"; readonly isReady: boolean }
      | { readonly kind: "blocked"; readonly isBlocked: boolean }
      | { readonly kind: "drawn"; readonly purpose: DrawPurpose; readonly value: Micros }
    ));

export type ControllerEffect =
  | ArmTimer
  | ({ readonly node: number } & (
      | { readonly kind: "cordon" | "uncordon" | "reboot" }
      /** Goes on, with the tries of the node's procedure, until it is `drained` or cancelled. */
      | { readonly kind: "drain" | "cancel-drain" }
      /** To be answered at once with `drawn`. Both ends are included. */
      | {
          readonly kind: "draw";
          readonly purpose: DrawPurpose;
          readonly min: Micros;
          readonly max: Micros;
        }
    ));

/** A place under a pool's limit is called a lock here, whatever the controller. */
export type ControllerFact = { readonly node: string } & (
  | { readonly kind: "drain.lock-taken"; readonly pool: string }
  | { readonly kind: "drain.lock-released" }
  | { readonly kind: "drain.lock-expired" }
  | { readonly kind: "drain.cordoned" }
  | { readonly kind: "drain.finished" }
  /** Of the tries of one drain, only the first is reported. */
  | {
      readonly kind: "drain.failed";
      readonly reason: DrainFailure | "deadline";
      readonly next: AfterFailure;
    }
  | { readonly kind: "drain.degraded" }
  | { readonly kind: "drain.reboot-ordered" }
  | { readonly kind: "drain.uncordoned" }
  /** It came back after its lock had expired. */
  | { readonly kind: "drain.left-cordoned" }
);

export type ControllerOut = Out<ControllerFact, ControllerEffect>;
