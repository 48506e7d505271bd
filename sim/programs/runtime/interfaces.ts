import type { AsyncResource } from "node:async_hooks";
import type { Packet } from "../../../core/host/index.js";
import type { Generator, LogRecord, Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { RealContainer } from "../../../core/models/container/index.js";
import type { FactData, LoggedKind } from "../../../core/view/index.js";
import type { KeptDisk } from "../../runs/index.js";
import type { Activity, BatchFault, ContainerSpec, PluginSpec } from "../../scenario/index.js";
import type { ProgramAct, ProgramInvariant, Simulation } from "../../simulation/index.js";
import type { Batch } from "./batch.js";
import type { CallHashes } from "./call-hashes.js";
import type { Site } from "./frames.js";
import type { Tap } from "./tap.js";

/** A run, as the code in the programs' thread sees it. */
export interface ProgramRun {
  /**
   * This thread's copy of the simulation, to read only. The caller's copy gets nothing but the calls of `send`, `record`,
   * `violate` and `delay`, so any other change would make the two differ.
   */
  readonly simulation: Simulation;
  readonly seed: number;
  /** Simulated time. */
  readonly at: Micros;
  /** Whether the run is repeated for a report, and has not passed its violation. Facts about files then have stacks. */
  readonly isInspected: boolean;
  /** Null unless it is such a run. */
  readonly tap: Tap | null;
  /** Null unless a check compares this run with another one. */
  readonly callHashes: CallHashes | null;
  /** Sees each call that a fault could strike. True kills the process just before it. */
  killsAtCall:
    | ((process: Process, call: string, subject: string, site: () => Site) => boolean)
    | null;
  /** Sees each statement that a native program is about to execute in SQLite, if that has its symbols. */
  onSqliteStatement: ((process: Process, statement: SqliteCall) => void) | null;
  readonly points: { batchOf(fault: BatchFault): Batch };
  /** The processes that live, oldest first. */
  readonly processes: ReadonlySet<Process>;
  /** Returns a process on a host for code of Orrery that needs promises or timers. It has no facts and no hooks, and never ends. */
  daemon(node: NodeIndex): Process;
  /** The same for a module of the user. It has its own globals, and `onError` gets what nothing has caught. */
  guest(node: NodeIndex, module: string, onError: (error: unknown) => void): Process;
  /** Starts a command in a real `sh` on a host. Returns why this machine cannot do that, or null. */
  shell(node: NodeIndex, command: ShellCommand): string | null;
  /** Starts a container for a kubelet. Its host does not know the process, and `Extension.ended` tells of its end. */
  startContainer(pod: PodOfProcess, launch: PodLaunch): Process;
  /** The time since a host has booted, from which its monotonic clock counts. */
  uptimeOf(node: NodeIndex): Micros;
  /** Returns a new random stream of the run's seed. */
  generator(name: string): Generator;
  /** Calls `task` at a simulated time, outside of any process. Tasks of the same time keep their order. */
  schedule(at: Micros, task: () => void): void;
  /** `Network.delay` for a packet that is sent now, on a stream: its travel time, or `LOST`. */
  delay(from: NodeIndex, to: NodeIndex, bytes: number): Micros;
  /** Hands a packet to a host, without delay or loss, after the present task. Replies go to `Extension.packet`. */
  send(to: NodeIndex, packet: Packet): void;
  /** Records a fact, after the present task. */
  record<Kind extends LoggedKind>(host: string, kind: Kind, data: FactData<Kind>): void;
  /** Notes that a process has exchanged data with a peer, so that a check does not call it idle. */
  communicated(process: Process): void;
  /** Tells a fault that waits for it what a program is doing. */
  reportActivity(activity: Activity): void;
  /** Changes a host or the pods, after the present task. */
  operate(act: Extract<ProgramAct, { kind: "stimulus" | "pods" }>): void;
  /** Fails the run with a violated invariant. */
  violate(invariant: ProgramInvariant, detail: string, node: NodeIndex): void;
}

/** How a process ended, as in the fact `program.ended`. */
export type Ending =
  | { readonly reason: "exit"; readonly code: number }
  | { readonly reason: "error"; readonly code: number; readonly error: string }
  | { readonly reason: "signal"; readonly signal: string }
  | { readonly reason: "killed" | "host-down" };

/** What the containers of a pod share. */
export interface PodOfProcess {
  readonly node: NodeIndex;
  readonly address: string;
  /** For its /etc/resolv.conf and its /etc/hosts. */
  readonly searchDomains: readonly string[];
  readonly hostsLines: readonly string[];
}

/** One start of a container in a pod. */
export interface PodLaunch {
  /** `pod/container` */
  readonly unit: string;
  /** The index of its image among the scenario's programs. */
  readonly program: number;
  readonly args: readonly string[];
  readonly settings: Partial<ContainerSpec>;
}

/** One process of a program, from its start to its end. A restart is another one. */
export interface Process {
  readonly run: ProgramRun;
  readonly node: NodeIndex;
  /** Name of its host. */
  readonly host: string;
  /** IPv4 address of its pod, or else of its host. */
  readonly address: string;
  readonly unit: string;
  /** Present if docker or podman has started it. */
  readonly container?: RealContainer | undefined;
  /** Present if a kubelet has started it. */
  readonly pod?: PodOfProcess | undefined;
  readonly pid: number;
  /** Its variables, with their secrets. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Its working directory; null while that is Orrery's own. */
  directory: string | null;
  /** The bits that the modes of its new files lose. */
  umask: number;
  readonly isAlive: boolean;
  /** The fault that has ended it at a call, if any. Its code may run on until the end of the turn, and must have no effect. */
  readonly struckBy: "kill-at-call" | "crash-at-call" | null;
  /** Whether it has ended, and the code that runs on until the end of its turn must reach neither a peer nor a file. */
  readonly isCutOff: boolean;
  /** Whether a fault or a report may need the costly `siteOfCall` of a call that it begins now. */
  readonly needsSite: boolean;
  /** Whether the native engine runs a Node in it, whose lines only a further run can name. */
  hasRealNode: boolean;
  /** A command that it has started hundreds of times without a pause. */
  polledCommand: string | undefined;
  /** Whether a fault lets its present file call fail. */
  failsCall: boolean;
  /** Of its present file call, if a report needs that. */
  readonly lastSite: Site;
  /** Since when it is in a checkpoint; null if it is not. */
  readonly frozenAt: Micros | null;
  /**
   * Calls `task` as a turn of this process at a simulated time (default: now, after the present task), with all its
   * microtasks. The task waits while the host is paused, and is dropped if the process has ended.
   *
   * @param context - gives the stores of `AsyncLocalStorage`. Within a turn of this process, the default is the present one
   */
  enter(task: () => void, at?: Micros, context?: AsyncResource): void;
  /** Time since its start. */
  readonly uptime: Micros;
  /** Within its turn: calls `task` at the end of that turn. */
  soon(task: () => void): void;
  /**
   * Keeps the process alive until the returned function is called, as an open socket does. A process with no timer and
   * nothing that keeps it alive exits, as in Node.
   */
  keepAlive(): () => void;
  /** The lines that make the present call. */
  siteOfCall(): Site;
  /**
   * Lets a fault end the process just before a call, such as a `write` whose subject is the file `log`. Returns whether the
   * call may happen.
   *
   * @param site - the result of `siteOfCall`, if the program made the call in an earlier turn
   * @param crossesPages - whether only a part of its data can reach the disk
   */
  survives(call: string, subject: string, site?: Site, crossesPages?: () => boolean): boolean;
  /** Sends it a signal, after the present task. */
  kill(signal: "SIGTERM" | "SIGKILL"): void;
  /** Whether a package makes the present call as part of its loading. */
  isLoadingPackage(): boolean;
  /** Calls `task` in a later turn that still counts as that loading. */
  continueLoad(task: () => void): void;
  /**
   * Fails the run (`program-io`) with the line that tried `what`, such as `fs.readFile`, or warns if a package is loading or the program is no JavaScript.
   * Returns an error to throw.
   *
   * @param why - ends the message, in place of "which is not simulated". With it, any program fails the run too
   */
  refuse(what: string, why?: string): Error;
  /** The same for a call between two turns, which any process may have made. */
  refuseStray(what: string): Error;
}

/** What a part of the runtime, such as the network, does in one run. Its hooks are tasks of their own, outside of any process. */
export interface Extension {
  /** Before the first turn of a process. */
  started?(process: Process): void;
  /** `isSilent`: its host is down, so nothing closes its connections. */
  ended?(process: Process, isSilent: boolean, ending: Ending): void;
  /** Its dump has begun. It may go on after the next boot. */
  frozen?(process: Process): void;
  /** At the end of an inspected run. */
  disks?(): KeptDisk[];
  /** Each fact of the run. */
  fact?(record: LogRecord): void;
  /** A host's reply to a packet of `send`. */
  packet?(from: NodeIndex, packet: Packet): void;
}

export interface ShellCommand {
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  /** It is killed after this time, or when its host goes down. */
  readonly limit: Micros;
  /** Whether its lines are read and dropped, so that they need not count against the run's limit of output. */
  readonly isUnlimited?: true;
  /** Kills it early. */
  readonly signal?: AbortSignal;
  /** Present if it is the command of `orrery shell`. */
  readonly visitor?: {
    /** It shares the network of this pod. */
    readonly pod: PodOfProcess | undefined;
    readonly ignoresPause: boolean;
    /** Takes the place of `Engine.start`. */
    start(process: Process): void;
  };
  /** Gets what the log would get of a program: its output, what it has lacked, and its end. */
  onFact(kind: string, data: Readonly<Record<string, unknown>>): void;
}

/** A way to run code. All engines share the disk, the network, the client and the report. */
export interface Engine {
  /** @param path - of the program's file, or of what was built from it */
  runs(path: string, program: PluginSpec | undefined): boolean;
  /** Schedules the first turn of a process. */
  start(process: Process, program: PluginSpec | undefined): void;
  /** Says what this machine lacks for it; null if nothing. */
  whyNotHere?(): string | null;
  /**
   * JavaScript shares the globals of this thread, loads packages, and fails the run at a call that is not simulated. Other
   * programs only get an error there, because they handle errors and often probe the kernel.
   */
  readonly isJavaScript: boolean;
  /** Whether its turns leave no promise or tick behind. They then skip Node's event loop, which costs more than a short turn. */
  readonly isSynchronous?: boolean;
  /** Whether its programs are real processes. An exception in a turn is then ours, and never theirs. */
  readonly runsOutside?: boolean;
  /** How many times longer than usual a turn may take. */
  readonly patience: number;
}

/** How an engine reads the stacks of a process, if they are not those of JavaScript. */
export interface Stacks {
  siteOfCall(): Site;
  /** Says where the process waits. It cannot run after that. */
  waits?(): string[];
  /** Names the first of these functions of a CPU profile that is the program's own, with its line. */
  placeOfFunctions?(names: readonly string[]): string;
}

/** A part of the runtime. `parts.ts` lists them. */
export interface Part {
  /** Called once in each thread, after time and chance are replaced and before any program is loaded. */
  install?(): void;
  /** Called with the path and exports of each CommonJS file of a package, when it was loaded and before anything uses it. */
  loaded?(file: string, exports: unknown): void;
  readonly engine?: Engine;
  /** Called at the start of each run. */
  begin?(run: ProgramRun): Extension;
}

/** A thread that is about to begin a statement in SQLite. */
export interface SqliteCall {
  /** Without the values of its parameters. */
  readonly sql: string;
  readonly mayWrite: boolean;
  /** Whether a BEGIN has come before it. */
  readonly isInTransaction: boolean;
  /** Differs among the open connections of a program. */
  readonly connection: string;
  readonly thread: Hold;
  /** If the thread is the main one, and so may be an event loop: the threads that do the work that it awaits. */
  readonly helpers: Hold | undefined;
}

/** Something that a trial can delay. */
export interface Hold {
  hold(): void;
  release(): void;
}
