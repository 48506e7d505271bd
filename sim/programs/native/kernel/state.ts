/** The objects of the kernel that refer to each other. */

import type { ContainerRoot, Disk, FileNode } from "../../files/index.js";
import type { SimulatedProcess } from "../../runtime/index.js";
import { type ErrorName, fail, NO_BYTES, O, POLL } from "../abi/index.js";
import type { Addresses, Memory, MemoryFile, SharedPages, Tracee } from "../trace/index.js";
import { type Credentials, credentialsOf, UID } from "./credentials.js";

/** Tells those who wait that something may have changed. They look for themselves, so a needless call does no harm. */
export class WaitQueue {
  readonly watchers = new Set<() => void>();

  changed(): void {
    for (const watcher of this.watchers) watcher();
  }
}

/** A call that may not be able to return yet. */
export interface Wait {
  /** Returns null while the call must go on waiting. It is tried at once, and whenever the thread is woken. */
  attempt?(): number | null;
  readonly queues?: readonly WaitQueue[];
  /** In monotonic ns. */
  readonly deadline?: number;
  /** The result at the deadline; 0 by default. */
  readonly timeout?: number;
  /** How many bytes it has moved. If there are any, they are the result at a signal or the deadline. */
  progress?(): number;
  /** By default a handler ends it with EINTR. `restart` obeys SA_RESTART, and `defer` lets the signal wait. See signal(7). */
  readonly signals?: "restart" | "always-restart" | "defer";
  /** The blocked signals while it waits. */
  readonly mask?: bigint | undefined;
  /** Called when the call returns, unless the thread has ended. */
  done?(result: number): void;
}

/** The call has set the registers itself, or its thread has ended. */
export const NO_RETURN = Symbol("no return");

/** A negative number is an errno, and nothing is 0. */
// biome-ignore lint/suspicious/noConfusingVoidType: most calls return nothing but success
export type Result = number | Wait | typeof NO_RETURN | void;

/** An open file description, which `dup` and `fork` share. None blocks: null means "not now". */
export class Description extends WaitQueue {
  /** The access mode and the status flags. */
  flags: number = O.RDWR;
  /** Its descriptors, and the messages that carry it. */
  references = 0;
  /** For `fstat`. */
  mode = 0o600;
  /** Who gets SIGIO. */
  signalOwner = 0;
  /** How long a blocking call waits, in ns. */
  readonly timeouts = { read: Infinity, write: Infinity };
  /** Whether it works in any line of its host. The others use the clock, the network or the output of the line that made them. */
  readonly isOfHost: boolean = false;

  get isReadable(): boolean {
    return (this.flags & O.ACCMODE) !== O.WRONLY && !(this.flags & O.PATH);
  }

  get isWritable(): boolean {
    return (this.flags & O.ACCMODE) !== O.RDONLY;
  }

  /** For FIONREAD. */
  get unreadBytes(): number {
    return 0;
  }

  poll(): number {
    return POLL.IN | POLL.OUT;
  }

  read(_size: number, _thread: Thread): Buffer | null {
    return fail("EINVAL");
  }

  /** Returns how many bytes it has taken. */
  write(_bytes: Buffer): number | null {
    return fail("EINVAL");
  }

  /** Called when a Unix socket carries it to another line. From then on it may outlast its own. */
  leaveLine(): void {}

  /** Drops a reference. @param _task - that closes a descriptor */
  release(_task?: Task): void {
    if (--this.references > 0) return;
    this.close();
    this.changed();
  }

  protected close(): void {}
}

export interface Descriptor {
  readonly description: Description;
  closesOnExec: boolean;
}

/** A `struct sigaction`. */
export interface Action {
  readonly handler: number;
  readonly flags: number;
  readonly restorer: number;
  readonly mask: bigint;
}

export interface PendingSignal {
  readonly signal: number;
  readonly info: Buffer;
  /** Of a signal for a whole process: the thread that was chosen for it. */
  readonly taker?: Thread | undefined;
}

/** A file with the path under which it was last seen. */
export interface Named {
  readonly node: FileNode;
  path: string;
}

/** What a process has executed. A fork shares it. The texts of the lists have a character for each byte. */
export interface Image {
  readonly path: string;
  readonly argv: readonly string[];
  readonly environment: readonly string[];
  readonly auxiliaryVector: Buffer;
}

/** A wait that ends by itself. */
export type Sleep = Wait & { readonly deadline: number };

/** The thread of Go's runtime that watches the others. `calls/sysmon.ts` lets it doze, and the scheduler reports what may rouse it. */
export interface Sysmon {
  readonly thread: Thread;
  /** Prolongs its sleep until a thread needs it. The sleep never ends before its own deadline. */
  doze(sleep: Sleep): Wait;
  /** A thread has stopped at a call. Once the call is answered, the registers no longer tell which it was. */
  noteCall(thread: Thread): void;
  /** A thread begins a stall. `noteStop` follows. */
  noteStall(thread: Thread, ns: number): void;
  /** A thread has stopped running, because it waits, rests or stalls. */
  noteStop(thread: Thread): void;
  /** Whether a thread is known to hold no processor of Go in its present call, as in the netpoller's `epoll_pwait`. */
  isIdle(thread: Thread): boolean;
}

/** Only in a container is this a process of the line. */
export const INIT_PID = 1;

/** A process of Linux. It changes when a child ends or execs, and when a signal comes. */
export class Task extends WaitQueue {
  /** The leader is first, and stays after its end. */
  threads: Thread[] = [];
  readonly descriptors = new Map<number, Descriptor>();
  /** All lower descriptors are in use. */
  lowestFree = 0;
  readonly actions: Map<number, Action>;
  /** Those that the real process has too. It gets each before its first use. */
  readonly realActions = new Map<number, Action>();
  /** The soft and the hard limit of each resource that was set. */
  readonly limits: Map<number, readonly [number, number]>;
  pending: PendingSignal[] = [];
  /** As `wait4` reports it; null while it lives. */
  status: number | null = null;
  credentials: Credentials;
  umask: number;
  group: number;
  session: number;
  image: Image;
  parentDeathSignal = 0;
  isSubreaper = false;
  /** Of a program in Go, once that thread has slept. */
  sysmon: Sysmon | null = null;

  /** @param parent - null stands for init */
  constructor(
    readonly pid: number,
    public parent: Task | null,
    public directory: Named,
  ) {
    super();
    this.actions = new Map(parent?.actions);
    this.limits = new Map(parent?.limits);
    this.credentials = parent?.credentials ?? credentialsOf(UID, UID);
    this.umask = parent?.umask ?? 0o022;
    this.group = parent?.group ?? pid;
    this.session = parent?.session ?? pid;
    this.image = parent?.image ?? {
      path: "",
      argv: [],
      environment: [],
      auxiliaryVector: NO_BYTES,
    };
    for (const [fd, descriptor] of parent?.descriptors ?? []) {
      descriptor.description.references++;
      this.descriptors.set(fd, { ...descriptor });
    }
  }

  get parentPid(): number {
    return this.parent?.pid ?? (this.pid === INIT_PID ? 0 : INIT_PID);
  }
}

export class Thread {
  readonly memory: Memory;
  name = "";
  /** The blocked signals. */
  mask = 0n;
  /** The mask from before a wait that has its own. */
  savedMask: bigint | null = null;
  pending: PendingSignal[] = [];
  /** See sched(7). A new thread inherits it. */
  scheduling: Readonly<Record<"nice" | "policy" | "priority", number>> = {
    nice: 0,
    policy: 0,
    priority: 0,
  };
  wait: Wait | null = null;
  /** Whether it watches the queues of its wait. */
  isParked = false;
  /** Whether it is stopped at a call that was not begun. */
  hasCall = false;
  isQueued = false;
  /** Whether it has lost the CPU for a moment. */
  isStalled = false;
  isOver = false;
  /** See set_tid_address(2) and set_robust_list(2). */
  clearedAtExit = 0;
  robustList = 0;
  /** Its calls since it last waited or rested, and its rests since it last waited. */
  calls = 0;
  rests = 0;
  /** How often it has repeated its present call, with no other call in the line. */
  repeats = 0;
  /** The program whose breakpoints it has. */
  armedFor: Image | null = null;
  /** How often it has hit one, and how long it has rested for that, since it last waited or moved data. */
  spin: { passes: number; restedNs: number } | null = null;
  readonly wake = (): void => this.kernel.queue(this);

  constructor(
    readonly kernel: Kernel,
    readonly task: Task,
    readonly id: number,
    readonly real: Tracee,
  ) {
    this.memory = real.memory;
    task.threads.push(this);
  }
}

/** A thread that waits for a futex. */
export interface Sleeper {
  readonly thread: Thread;
  readonly bits: number;
  readonly isShared: boolean;
  at: number;
}

/** Shared memory of System V. See shmget(2). */
export interface Segment {
  key: number;
  readonly size: number;
  readonly file: MemoryFile;
  /** Whether it only lasts while a process has it attached. */
  isRemoved: boolean;
}

/** What a line shares with only some others of its host. `sockets` declares the field of the network namespace. */
export interface Namespaces {
  readonly ipc: {
    /** By their ids. */
    readonly segments: Map<number, Segment>;
    attachmentsOf(segment: Segment): number;
  };
}

/** What all lines of a host share during one boot. `vfs` and `sockets` declare the fields whose types only they know. */
export interface HostKernel {
  readonly lines: ReadonlySet<Kernel>;
  /** The oldest first. A sleeper that is no longer here was woken. */
  readonly sleepers: Set<Sleeper>;
  join(line: Kernel): Namespaces;
  /** Releases what other lines may wait for. Call it while the real processes of the line still exist. */
  release(line: Kernel): void;
  /** Frees the real memory that only this line has used. Call it when its real processes are gone. */
  leave(line: Kernel): void;
}

/** Is told of the inputs of a line, because they decide whether another start may go differently. */
export interface StartWatcher {
  /** The line has dialled, or was dialled. */
  metPeer(): void;
  /** The line has looked up or listed a file. */
  sawFile(node: FileNode, path: string): void;
}

/** Linux as one line of a Procfile or one container sees it, from its start to its end. */
export interface Kernel {
  readonly owner: SimulatedProcess;
  readonly host: HostKernel;
  readonly namespaces: Namespaces;
  readonly disk: Disk;
  readonly hostname: string;
  /** Null if it sees the whole disk. The paths of this engine are those that a program sees. */
  readonly container: ContainerRoot | null;
  readonly pages: SharedPages;
  readonly addresses: Addresses;
  /** By pid, with those that have ended and were not waited for. */
  readonly tasks: Map<number, Task>;
  /** Monotonic time in ns. */
  readonly now: number;
  /** The time for which its threads were held because they were busy, as opposed to their own waits. */
  imposedNs: number;
  readonly watcher: StartWatcher;
  newId(): number;
  random(size: number): Buffer;
  /** Calls `task` in a turn at a monotonic time, if `isWanted` still holds. That saves a turn for each stale timer. */
  at(ns: number, isWanted: () => boolean, task: () => void): void;
  queue(thread: Thread): void;
  /** @param status - as `wait4` reports it */
  endTask(task: Task, status: number): void;
  /** Adds a path or data of the present call to its hash and trace. */
  witness(argument: string | Buffer): void;
  /** Fails the call, and names it in a warning. */
  refuse(what: string, code?: ErrorName): never;
  /** Notes something that programs usually do without. It is only listed. */
  lacks(what: string): void;
  /** Notes that it has bound the address of a Unix socket, or has found nothing there. */
  usedSocket(address: string, use: "bound" | "missed"): void;
  /** Ends the line, and leaves the run without a verdict. */
  giveUp(why: string): void;
}

/** State that a subject keeps for each line, process or file. It is made at the first use. What lines share is in `HostKernel`. */
export function attached<Key extends object, State>(
  make: (key: Key) => State,
): (key: Key) => State {
  const states = new WeakMap<Key, State>();
  return (key) => states.getOrInsertComputed(key, make);
}

export const threadsOf = ({ tasks }: Kernel): Thread[] =>
  [...tasks.values()].flatMap(({ threads }) => threads.filter(({ isOver }) => !isOver));

/** The id of a process as a line sees it. Each container has its own ids, and Linux gives 0 for a process outside of them. */
export function pidSeenBy(kernel: Kernel, { pid, threads }: Task): number {
  const home = threads[0]?.kernel;
  return home?.container === kernel.container ? pid : 0;
}

/** One for each living process. */
export const memoriesOf = ({ tasks }: Kernel): Memory[] =>
  [...tasks.values()].flatMap(
    ({ status, threads }) => (status === null && threads[0]?.memory) || [],
  );
