import type { Micros } from "../../../kernel/index.js";
import type { CommandList, Dependency, SocketCommandList, UnitConfig } from "../config/index.js";
import type { LoadState } from "./client.js";
import type { ExecProcess } from "./process.js";
import type { Timed } from "./timed.js";
import type { JobType, ServiceResult, UnitResult } from "./types.js";

/** SubState of a service, as systemd prints it. */
export type ServiceState =
  | "dead"
  | "condition"
  | "start-pre"
  | "start"
  | "start-post"
  | "running"
  | "exited"
  | "reload"
  | "stop"
  | "stop-watchdog"
  | "stop-sigterm"
  | "stop-sigkill"
  | "stop-post"
  | "final-watchdog"
  | "final-sigterm"
  | "final-sigkill"
  | "failed"
  | "auto-restart";

/** Runtime state of a service. Its settings are in its configuration. */
export interface ServiceRuntime {
  state: ServiceState;
  result: ServiceResult;
  reloadResult: ServiceResult;
  /** 0 if there is none. */
  mainPid: number;
  controlPid: number;
  /** False while the main process is unknown, as it can be for a Type=forking service. */
  mainPidKnown: boolean;
  /**
   * Index of the ExecStart= command that the main process runs. Null if it runs none, or has ended.
   */
  mainCommand: number | null;
  /** The command that the control process runs. */
  controlCommand: { readonly list: CommandList; readonly index: number } | null;
  /** Exit code of the last main process. Null before the first one ends and after a signal. */
  mainCode: number | null;
  mainSignal: string | null;
  /** A stop was requested, so Restart= does not apply. */
  forbidRestart: boolean;
  /** NRestarts. */
  restarts: number;
  flushRestarts: boolean;
  /** The service restarts after the state that it is entering. */
  willRestart: boolean;
  /** The last state that the program reported, if not ready. */
  notified?: "reloading" | "stopping";
  /** When the current state was entered. Only set for states with a timeout. */
  stateSince?: Micros;
  /** When the timeout of the current state expires. Absent if none is armed. */
  timerAt?: Micros;
  /**
   * The watchdog interval: WatchdogSec= at the start of the service, or the program's own value.
   */
  watchdog?: Micros;
  /** When the watchdog expires. Absent while it is disabled. */
  watchdogAt?: Micros;
  /** The service is waiting for its PIDFile=. */
  awaitsPidFile?: true;
  /** When the service became active. Only kept if RuntimeMaxSec= needs it. */
  activeSince?: Micros;
}

/** Runtime state of a timer unit. */
export interface TimerRuntime {
  state: "dead" | "waiting" | "running" | "elapsed" | "failed";
  result: UnitResult;
  /** The next trigger time, or null for never. */
  next: Micros | null;
  lastTrigger: Micros | null;
  /** The last trigger time of a Persistent= timer before this start, if known. */
  stamp?: Micros;
  /** Indexes of the triggers that have fired and don't repeat. */
  disabled: Set<number>;
}

/** Runtime state of a path unit. */
export interface PathRuntime {
  state: "dead" | "waiting" | "running" | "failed";
  result: UnitResult;
  /** Indexes of the paths that existed at the last check. */
  existed: Set<number>;
  limit: Limit;
}

/** SubState of a socket unit, as systemd prints it. */
export type SocketState =
  | "dead"
  | "start-pre"
  | "start-chown"
  | "start-post"
  | "listening"
  | "running"
  | "stop-pre"
  | "stop-pre-sigterm"
  | "stop-pre-sigkill"
  | "stop-post"
  | "final-sigterm"
  | "final-sigkill"
  | "failed";

/** Runtime state of a socket unit. */
export interface SocketRuntime extends Timed {
  state: SocketState;
  result: UnitResult;
  /** The process of the unit's current command, if any. */
  controlPid?: number;
  controlCommand?: { readonly list: SocketCommandList; index: number };
  /** There is traffic that no program has read yet. */
  traffic: boolean;
  limit: Limit;
}

/** SubState of a mount unit, as systemd prints it. */
export type MountState =
  | "dead"
  | "mounting"
  | "mounting-done"
  | "mounted"
  | "remounting"
  | "remounting-sigterm"
  | "remounting-sigkill"
  | "unmounting"
  | "unmounting-sigterm"
  | "unmounting-sigkill"
  | "failed";

/** Runtime state of a mount unit. mount(8) and umount(8) are its control processes. */
export interface MountRuntime extends Timed {
  state: MountState;
  /** The kernel lists the mount point. */
  mounted: boolean;
  result: UnitResult;
  /** The last reload failed, and the mount is unchanged. */
  reloadFailed: boolean;
  controlPid: number;
}

/** The window of a rate limit. */
export interface Limit {
  begin: Micros | null;
  count: number;
}

/** A loaded unit: its settings, its dependencies and its runtime state. */
export interface Unit {
  readonly name: string;
  load: LoadState;
  config: UnitConfig;
  /** Path of the main unit file, or "" if there is none. */
  fragment: string;
  /** Names of other units by dependency, in order of insertion. Kinds without units are absent. */
  edges: Map<Dependency, Set<string>>;
  /** Id of its job, or 0. */
  job: number;
  /** Id of its job of type nop, or 0. Such a job doesn't block others. */
  nopJob: number;
  service: ServiceRuntime | null;
  timer: TimerRuntime | null;
  path: PathRuntime | null;
  socket: SocketRuntime | null;
  mount: MountRuntime | null;
  /** Whether the unit is active, for types without a runtime state of their own. */
  active: boolean;
  /** Counts starts for StartLimitIntervalSec= and StartLimitBurst=. */
  startLimit: Limit;
  startLimitHit: boolean;
  /**
   * Limits the starts and stops that systemd itself causes (Upholds=, BindsTo=, StopWhenUnneeded=).
   */
  autoLimit: Limit;
  /** When the unit last left and entered an inactive state. */
  inactiveExit: Micros | null;
  inactiveEnter: Micros | null;
  /** The last announced state: `<load> <active> <sub> <result>`. */
  announced: string;
}

/** A queued or running job. */
export interface Job {
  readonly id: number;
  readonly unit: string;
  type: JobType;
  state: "waiting" | "running";
  irreversible: boolean;
  ignoreOrder: boolean;
  /** When it was queued. */
  readonly begun: Micros;
}

/** A process that systemd started and that has not ended. */
export interface ProcessRecord {
  readonly pid: number;
  readonly unit: string;
  /** `child`: started by another process of the unit. */
  readonly role: ExecProcess["role"] | "child";
}

/** State of systemd on one host. Only /etc and the timestamps of timers survive a reboot. */
export interface SystemdState {
  hostname: string;
  readonly machineId: string;
  bootId: string;
  readonly timeoutStart: Micros;
  readonly timeoutStop: Micros;
  /** WatchdogSec= has an effect. */
  readonly serviceWatchdogs?: true;
  /** A daemon-reload resets the start limits of units. */
  readonly reloadForgetsLimits?: true;
  readonly hashKey?: number;
  /** Unit files and drop-ins by path, and other files that units refer to. */
  files: Map<string, string>;
  /** Symbolic links by path: masks, aliases, linked units, `.wants/` and `.requires/`. */
  links: Map<string, string>;
  /** The last trigger time of each Persistent= timer, or its first start. Survives a reboot. */
  timerStamps?: Map<string, Micros>;
  units: Map<string, Unit>;
  /** Units kept loaded by a client (RefUnit). */
  refs?: Set<string>;
  jobs: Map<number, Job>;
  /** Ids of jobs that may be able to run, oldest first. */
  runQueue: Set<number>;
  processes: Map<number, ProcessRecord>;
  /** Processes of Type=idle services that wait until no jobs are left. */
  idle: ExecProcess[];
  nextPid: number;
  nextJob: number;
  phase: "off" | "running" | "stopping" | "down";
  bootedAt: Micros;
}
