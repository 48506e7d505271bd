import type { ArmTimer, CancelTimer, Micros, TimerFired } from "../../kernel/index.js";
import type { ZoneTable } from "../../rules/policy/index.js";
import type { EtcdCall, EtcdReplied, Revision } from "../etcd/index.js";
import type { UpdateStatus } from "./engine-state.js";
import type { Semaphore } from "./semaphore.js";

/**
 * REBOOT_STRATEGY. `best-effort` takes the lock if etcd is running and otherwise reboots without
 * it; it was removed in 0.6. Any other value is detected only when a reboot is due, and ends the
 * daemon with status 1.
 */
export type RebootStrategy = "reboot" | "etcd-lock" | "off" | "best-effort" | "unknown";

export interface LocksmithConfig {
  readonly strategy: RebootStrategy;
  /** The machine id, which the daemon writes into the semaphore. */
  readonly holder: string;
  /** Hosts of one group share a semaphore. "" is the default group. */
  readonly group: string;
  /**
   * The reboot window; both "" for none. If only one is set, or one is invalid, the daemon exits
   * with 1.
   */
  readonly windowStart: string;
  readonly windowLength: string;
  readonly zone: ZoneTable;
  /** UTC time at which this machine's clock showed 0, in µs since 1970. */
  readonly epoch: Micros;
  /** A user is logged in, so the reboot waits five minutes. */
  readonly loginDelay: boolean;
  /** For `best-effort`: etcd runs on this host. */
  readonly etcdActive: boolean;
  /** Timeout of a request to etcd. */
  readonly etcdTimeout: Micros;
  /**
   * Safeguard of the simulator: an own lock is released only after `healthy`, not 5 s after the
   * start.
   */
  readonly healthGate: boolean;
  /**
   * Safeguard of the simulator: before each attempt to lock, the host checks whether the cluster
   * keeps its quorum without it. The check comes before the lock, so with more than one permit two
   * hosts may pass it at the same time.
   */
  readonly quorumGate: boolean;
}

/** STATE in the coordinator's file, and the phases after it. */
export type LocksmithPhase =
  | "stopped"
  /** Waits for update_engine. An own lock is released in the background. */
  | "running"
  /** Waits for the reboot window. */
  | "waiting-for-window"
  | "reboot-planned"
  | "login-delay"
  | "rebooting"
  | "exited";

/**
 * One operation on the semaphore in etcd, of up to three requests: create it if absent, read it,
 * and write it if it has not changed since. The daemon has at most one operation in progress.
 */
export interface LockAttempt {
  /** `release`: in the background after the start. `clear`: unlock, if held, before locking. */
  readonly purpose: "release" | "clear" | "lock";
  step: "create" | "get" | "set";
  callId: number;
  /** The semaphore that step `set` writes. */
  written: Semaphore | null;
  prevIndex: Revision;
}

export interface LocksmithState {
  readonly config: LocksmithConfig;
  phase: LocksmithPhase;
  attempt: LockAttempt | null;
  /** An own lock is to be released, and that is not confirmed yet. */
  releasing: boolean;
  /** With the health gate: the host was reported healthy since the start. */
  healthy: boolean;
  /** update_engine has requested a reboot. */
  rebootNeeded: boolean;
  /** The next failure is followed by twice this wait. */
  releaseInterval: Micros;
  lockInterval: Micros;
  nextCallId: number;
  /** A quorum check is pending. */
  quorumAsked: boolean;
  /** Reboots requested by this process. It gives up if the last one did not happen. */
  rebootsSent: number;
  /** Users that are logged in. Absent if nobody ever was. */
  sessions?: number;
}

export type LocksmithStimulus =
  /** `status` is the reply to GetStatus; null if update_engine doesn't run. */
  | { readonly kind: "start"; readonly status: UpdateStatus | null }
  /** SIGTERM: exits with 0 and keeps a lock that it holds. */
  | { readonly kind: "stop" }
  | TimerFired
  | EtcdReplied
  | { readonly kind: "update-status"; readonly status: UpdateStatus }
  | { readonly kind: "healthy" }
  /** Users have logged in or out. */
  | { readonly kind: "sessions"; readonly count: number }
  | { readonly kind: "quorum-checked"; readonly ok: boolean };

export type LocksmithEffect =
  | EtcdCall
  | ArmTimer
  | CancelTimer
  | { readonly kind: "reboot"; readonly reason: string }
  /** Asks whether this host's etcd member may go down now. Answered by `quorum-checked`. */
  | { readonly kind: "quorum-check" }
  | { readonly kind: "exit"; readonly code: number };

export type LocksmithFact =
  | { readonly kind: "lock.acquired"; readonly holder: string }
  | { readonly kind: "lock.released"; readonly holder: string }
  | {
      readonly kind: "lock.semaphore";
      readonly semaphore: number;
      readonly max: number;
      readonly holders: readonly string[];
    }
  /** `delay` is the time until the reboot window opens. */
  | { readonly kind: "lock.waiting"; readonly reason: string; readonly delay?: Micros }
  | { readonly kind: "locksmith.state"; readonly state: LocksmithPhase };
