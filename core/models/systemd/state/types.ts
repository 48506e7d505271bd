import type { Micros, TimerEffect, TimerFired } from "../../../kernel/index.js";
import type { HostAction, JobMode } from "../config/index.js";
import type { LoadState, SystemdCall, SystemdReplied, UnitChanged } from "./client.js";
import type {
  ExecProcess,
  KillProcess,
  ProcessExited,
  ProcessForked,
  ProcessLost,
  ProcessNotified,
  ProcessReady,
} from "./process.js";

/** Settings of a host's systemd. */
export interface SystemdConfig {
  /** The host name (`%H`). */
  readonly hostname: string;
  /** The machine ID (`%m`): 32 lowercase hex digits. */
  readonly machineId: string;
  /** DefaultTimeoutStartSec. Default: 90 s. */
  readonly defaultTimeoutStart?: Micros;
  /** DefaultTimeoutStopSec. Default: 90 s. */
  readonly defaultTimeoutStop?: Micros;
  /**
   * `systemd.service_watchdogs=`: whether WatchdogSec= has an effect. Off by default, because
   * simulated programs don't send WATCHDOG=1 and would all be killed.
   */
  readonly serviceWatchdogs?: boolean;
  /**
   * Whether a daemon-reload resets the start limits of units, as in systemd before 255. Off by
   * default, as in later versions (systemd pull request 30024).
   */
  readonly reloadForgetsLimits?: boolean;
  /**
   * Key of systemd's hash tables; see `hashOrder`. Without a key, names keep their order of
   * insertion.
   */
  readonly hashKey?: number;
}

/**
 * The kernel started systemd as PID 1. All processes are gone, /run is empty and /etc is unchanged.
 * `vendorUnits` is the complete content of /usr/lib/systemd/system; standard targets that are
 * missing there are added. A job to start `defaultTarget` is queued.
 */
export interface Boot {
  readonly kind: "boot";
  readonly defaultTarget: string;
  /** The boot ID (`%b`). */
  readonly bootId: string;
  readonly vendorUnits: readonly { readonly name: string; readonly text: string }[];
  /**
   * Vendor units that the image has enabled. The links of their [Install] section are created in
   * /usr/lib.
   */
  readonly vendorEnabled?: readonly string[];
  /** At the first boot: units to enable or disable in /etc. Errors are ignored, as in `manager_preset_all`. */
  readonly presets?: readonly { readonly unit: string; readonly isEnabled: boolean }[];
  /** Files that exist before the first unit starts, also in /run. */
  readonly files?: readonly { readonly path: string; readonly text: string }[];
}

/**
 * The content of a file that units refer to (EnvironmentFile=, ConditionPathExists=) changed. Null:
 * it was removed.
 */
export interface FileChanged {
  readonly kind: "file-changed";
  readonly path: string;
  readonly text: string | null;
}

/** The host name was set. `%H` has the new value when a unit is next loaded. */
export interface HostnameChanged {
  readonly kind: "hostname-changed";
  readonly hostname: string;
}

/** The host's clock was set. `now` jumps with this stimulus. */
export interface ClockChanged {
  readonly kind: "clock-changed";
}

/** Traffic arrived on a socket that a socket unit listens on. */
export interface SocketTraffic {
  readonly kind: "socket-traffic";
  readonly unit: string;
}

/** A program of a service read all pending traffic of the service's sockets. */
export interface SocketDrained {
  readonly kind: "socket-drained";
  readonly service: string;
}

/** Stops all units in order (`systemctl reboot`, `poweroff`). The reply is `ShutdownComplete`. */
export interface Shutdown {
  readonly kind: "shutdown";
}

/** Everything that systemd reacts to. */
export type SystemdStimulus =
  | Boot
  | SystemdCall
  | ProcessExited
  | ProcessReady
  | ProcessNotified
  | ProcessLost
  | ProcessForked
  | TimerFired
  | SocketTraffic
  | SocketDrained
  | FileChanged
  | HostnameChanged
  | ClockChanged
  | Shutdown;

/** All units are stopped and all processes were killed. The kernel can restart or power off. */
export interface ShutdownComplete {
  readonly kind: "shutdown-complete";
}

/** Everything that systemd requests from its world. */
export type SystemdEffect =
  | ExecProcess
  | KillProcess
  | SystemdReplied
  | UnitChanged
  | TimerEffect
  | HostAction
  | ShutdownComplete;

/** The type of a job. */
export type JobType = "start" | "verify-active" | "stop" | "reload" | "restart" | "nop";

/** The result of a job, as systemd names it (JobRemoved). */
export type JobResult =
  | "done"
  | "canceled"
  | "timeout"
  | "failed"
  | "dependency"
  | "skipped"
  | "invalid"
  | "assert"
  | "unsupported";

/** A requested job, before its effective type is known. */
export interface JobRequest {
  readonly type: JobType | "try-restart" | "try-reload" | "reload-or-start";
  readonly mode: JobMode;
}

/** Result= of a unit, as systemd names it. */
export type UnitResult =
  ServiceResult | "unit-start-limit-hit" | "service-start-limit-hit" | "trigger-limit-hit";

/** Result= of a service. */
export type ServiceResult =
  | "success"
  | "resources"
  | "protocol"
  | "timeout"
  | "exit-code"
  | "signal"
  | "core-dump"
  | "watchdog"
  | "oom-kill"
  | "start-limit-hit"
  | "exec-condition";

/** What systemd reports to the log. */
export type SystemdFact =
  | {
      /**
       * The active or sub state changed. There is one fact for every state, as D-Bus clients see
       * them.
       */
      readonly kind: "systemd.unit";
      readonly unit: string;
      readonly load: LoadState;
      readonly active: string;
      readonly sub: string;
      readonly result: UnitResult;
    }
  | {
      /** A job ended. A restart ends once, after its start. */
      readonly kind: "systemd.job";
      readonly unit: string;
      readonly job: JobType;
      readonly result: JobResult;
    }
  | { readonly kind: "systemd.reloaded" }
  | {
      /** An ordering cycle was broken by dropping the jobs of an optional unit. */
      readonly kind: "systemd.cycle-broken";
      readonly unit: string;
      readonly cycle: readonly string[];
    }
  | {
      /** A unit uses a type or directive that this model loads but doesn't implement. */
      readonly kind: "systemd.unsupported";
      readonly unit: string;
      readonly what: string;
    }
  | {
      /** systemd ignored a line of a unit file with a warning. */
      readonly kind: "systemd.unit-file-ignored-line";
      readonly unit: string;
      readonly file: string;
      readonly line: number;
      readonly found: string;
    };
