import type { KillSignal } from "../config/index.js";
/**
 * The boundary between systemd and processes. systemd requests processes and signals, and the world
 * (a scenario, or a modelled daemon such as etcd) reports what happens to them.
 */

/**
 * Starts a process. The reply is one `ProcessExited` when it ends, and before it one `ProcessReady`
 * for Type=notify.
 */
export interface ExecProcess {
  readonly kind: "exec";
  /** Unique on this host since boot. */
  readonly pid: number;
  readonly unit: string;
  /** The setting that the command comes from; ExecStart= is `main`. */
  readonly role:
    | "condition"
    | "pre"
    | "main"
    | "post"
    | "reload"
    | "stop"
    | "stop-post"
    | "chown"
    | "mount"
    | "unmount";
  /** The command line with specifiers and variables expanded. argv[0] is a path. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** Sends a signal to a process of a unit. */
export interface KillProcess {
  readonly kind: "kill";
  readonly pid: number;
  readonly signal: KillSignal;
}

/** A process of a unit ended. */
export interface ProcessExited {
  readonly kind: "process-exited";
  readonly pid: number;
  /** Exit status, or null when a signal ended it. */
  readonly code: number | null;
  readonly signal: string | null;
}

/**
 * A process started another one. The new process stays in the unit's control group and may outlive
 * its parent. The parent of a Type=forking service forks before it exits, and the process it leaves
 * behind becomes the main process.
 */
export interface ProcessForked {
  readonly kind: "process-forked";
  readonly pid: number;
  /** Unique on this host since boot. systemd's own pids are below 1,000,000. */
  readonly child: number;
}

/**
 * Messages of sd_notify(3), each as `NAME=VALUE`: READY=1, RELOADING=1, STOPPING=1, WATCHDOG=1,
 * WATCHDOG=trigger, WATCHDOG_USEC=…, EXTEND_TIMEOUT_USEC=…, MAINPID=…. Others have no effect here.
 * NotifyAccess= decides which processes may send them.
 */
export interface ProcessNotified {
  readonly kind: "process-notified";
  readonly pid: number;
  readonly tags: readonly string[];
}

/**
 * READY=1 of sd_notify(3). For a Type=forking service it means that the parent exited with status 0
 * and its daemon continues under the same pid.
 */
export interface ProcessReady {
  readonly kind: "process-ready";
  readonly pid: number;
}

/** The kernel has killed a process for memory, whose exit follows. Or a process has sent its watchdog nothing in time. */
export interface ProcessLost {
  readonly kind: "process-lost";
  readonly pid: number;
  readonly to: "oom-killer" | "watchdog";
}
