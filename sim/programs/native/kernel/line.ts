import { nextBelow } from "../../../../core/kernel/index.js";
import { type ContainerRoot, type Disk, Disks, Errno } from "../../files/index.js";
import { SIGNALS } from "../../linux/index.js";
import { type SimulatedProcess, turn } from "../../runtime/index.js";
import { type ErrorName, fail, SI, SIG } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import { type Addresses, bootReal, releaseTracer, SharedPages, Tracee } from "../trace/index.js";
import { type Calls, fixedAnswersOf } from "./call.js";
import { CallTrace } from "./call-trace.js";
import { noteEnd } from "./crashes.js";
import { exitCodeIn, exitTask, signalIn } from "./exit.js";
import { Scheduler } from "./scheduler.js";
import { sendSignal, signalInfo } from "./signals.js";
import {
  type HostKernel,
  INIT_PID,
  type Kernel,
  type Namespaces,
  type StartWatcher,
  Task,
  Thread,
  threadsOf,
} from "./state.js";

/** Computing takes no time, but .NET doubles a loop until two readings around it differ by over 1 µs. */
const READING_NS = 1_024;
/** After the end of the first process, the others have so long to follow their SIGTERM. */
const STOP_TIMEOUT_NS = 10e9;
/** A line that looks for more than this is scanning the machine. */
const LACKS_MAX = 100;
/** Some programs have a socket for each worker or request. */
const SOCKETS_MAX = 40;

/** What outlives the lines of a host within a run. */
export class HostRecord {
  /** No id is used twice. That is milder than Linux, where a stale pid file can name a new process after a boot. */
  lastId = 999;
  readonly lacked = new Set<string>();
  readonly usedSockets = { bound: new Set<string>(), missed: new Set<string>() };
  hasGivenUp = false;
  hasToldOfMachine = false;
}

/** One line's part of the kernel: it joins its processes to the turns, the clock and the unit of the simulation. */
export class Line implements Kernel {
  readonly disk: Disk;
  readonly pages: SharedPages;
  readonly addresses: Addresses;
  readonly tasks = new Map<number, Task>();
  readonly namespaces: Namespaces;
  readonly scheduler: Scheduler;
  imposedNs = 0;
  /** Whether its first process may end before the others, as the shell of a visitor does. */
  mayLeaveJobs = false;
  /** Of a visitor beside a container, the name of that container's host. */
  borrowedHostname: string | undefined;
  /** It has no program yet. */
  readonly firstThread: Thread;
  readonly #trace: CallTrace;
  /** Each start of a container counts anew. */
  readonly #ids: { lastId: number };
  readonly #onExit = new WeakMap<Task, (status: number) => void>();
  /** What the monotonic clock would have shown at time zero of the run. */
  readonly #startNs: number;
  #isTurnDue = false;
  #isStopping = false;
  #wallOffsetMicros: number | undefined;

  constructor(
    readonly owner: SimulatedProcess,
    readonly host: HostKernel,
    private readonly record: HostRecord,
    private readonly calls: Calls,
    readonly watcher: StartWatcher,
    readonly container: ContainerRoot | null,
  ) {
    this.#ids = container === null ? record : { lastId: container.spec.init ? INIT_PID : 0 };
    const { run, node } = owner;
    this.pages = new SharedPages(READING_NS);
    this.#startNs = (run.uptimeOf(node) - run.at) * 1_000;
    this.disk = Disks.of(owner);
    const { real, addresses, hasRealCounter } = bootReal(this.pages, fixedAnswersOf(calls));
    this.addresses = addresses;
    if (!record.hasToldOfMachine) {
      if (addresses === "random") owner.note("program.randomized", {});
      if (CPU.isExperimental || hasRealCounter)
        owner.note("program.cpu", {
          name: CPU.name,
          isExperimental: CPU.isExperimental,
          hasRealCounter,
        });
    }
    record.hasToldOfMachine = true;
    this.#trace = new CallTrace(addresses === "random" ? null : owner.run.callHashes);
    this.scheduler = new Scheduler(this, calls, this.#trace);
    this.firstThread = this.#adopt(real);
    this.namespaces = host.join(this);
    this.#setClock();
  }

  #adopt(real: Tracee): Thread {
    const task = new Task(this.newId(), null, this.disk.overlay.find("/"));
    this.tasks.set(task.pid, task);
    return new Thread(this, task, task.pid, real);
  }

  /** Adds a process without a parent or a program, as `docker exec` does. */
  addTask(onExit: (status: number) => void): Thread {
    const thread = this.#adopt(bootReal(this.pages, fixedAnswersOf(this.calls)).real);
    this.#onExit.set(thread.task, onExit);
    return thread;
  }

  get hostname(): string {
    return this.container?.spec.hostname ?? this.borrowedHostname ?? this.owner.host;
  }

  get now(): number {
    return this.pages.now;
  }

  newId(): number {
    return ++this.#ids.lastId;
  }

  random(size: number): Buffer {
    const bytes = Buffer.allocUnsafe(size + 1);
    for (let at = 0; at < size; at += 2)
      bytes.writeUInt16LE(nextBelow(this.owner.random, 0x10000), at);
    return bytes.subarray(0, size);
  }

  at(ns: number, isWanted: () => boolean, task: () => void): void {
    const { owner } = this;
    const time = Math.ceil((ns - this.#startNs) / 1_000);
    if (time > owner.run.simulation.latestEnd) return;
    owner.run.schedule(time, () => {
      if (owner.isAlive && isWanted()) owner.enter(() => isWanted() && this.enter(task));
    });
  }

  queue(thread: Thread): void {
    if (thread.isOver) return;
    this.scheduler.add(thread);
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    // Whoever has woken the thread may be in the middle of a change.
    if (turn.process === this.owner) this.owner.soon(() => this.enter());
    else this.owner.enter(() => this.enter());
  }

  /** Within a turn, calls `task` and runs the threads. An exception here is our mistake, for which no program may be blamed. */
  enter(task?: () => void): void {
    const { run, isAlive } = this.owner;
    if (!isAlive) return;
    try {
      this.#isTurnDue = true;
      this.#setClock();
      task?.();
      this.scheduler.runAll();
      this.#isTurnDue = false;
    } catch (error) {
      run.schedule(run.at, () => {
        throw error instanceof Errno ? new Error(`${error.code} outside of a system call`) : error;
      });
    }
  }

  #setClock(): void {
    const { run, clock } = this.owner;
    const now = this.#startNs + run.at * 1_000;
    // Readings move the clock of a line ahead, and no other line of the host may see it go back.
    for (const line of this.host.lines) this.pages.now = Math.max(this.now, line.now, now);
    const offset = Math.round(clock.read(run.at)) - run.at;
    if (offset === this.#wallOffsetMicros) return;
    this.#wallOffsetMicros = offset;
    this.pages.wallOffset = BigInt(offset) * 1000n - BigInt(this.#startNs);
  }

  witness(argument: string | Buffer): void {
    this.#trace.add(argument);
  }

  refuse(what: string, code: ErrorName = "ENOSYS"): never {
    this.owner.refuse(what);
    return fail(code);
  }

  lacks(what: string): void {
    const { lacked } = this.record;
    if (lacked.has(what) || lacked.size >= LACKS_MAX) return;
    lacked.add(what);
    this.owner.note("program.lacked", { what });
  }

  usedSocket(address: string, use: "bound" | "missed"): void {
    const { owner } = this;
    const known = this.record.usedSockets[use];
    // Only the verdict of the built-in client needs it.
    if (owner.run.simulation.scenario.workload === undefined) return;
    if (known.has(address) || known.size >= SOCKETS_MAX) return;
    known.add(address);
    owner.note("program.socket", { address, use });
  }

  giveUp(why: string): void {
    const { owner } = this;
    if (!owner.isAlive) return;
    this.record.hasGivenUp = true;
    owner.run.violate("program-limit", `${owner.host} ${why}`, owner.node);
    owner.end({ reason: "signal", signal: "SIGKILL" });
    // The run may stop here, and then nothing else would free the memory.
    this.#killAll();
  }

  /** A signal of systemd. With its default KillMode, that of a stop goes to all processes of the unit, but only to the first of a container. */
  signal(signal: number): void {
    if (this.container !== null) {
      if (signal === SIG.SIGKILL) this.endTask(this.firstThread.task, signal);
      else sendSignal(this.firstThread.task, signalInfo(signal, SI.USER));
      return;
    }
    this.#isStopping ||= signal === SIG.SIGTERM;
    const tasks = signal === SIG.SIGTERM ? [...this.tasks.values()] : [this.firstThread.task];
    for (const task of tasks) sendSignal(task, signalInfo(signal, SI.USER, 1));
  }

  endTask(task: Task, status: number): void {
    if (task.status !== null) return;
    // A health check is no part of the server.
    if (!this.#onExit.has(task)) noteEnd(this, task, signalIn(status), exitCodeIn(status));
    exitTask(this, task, status);
    this.#onExit.get(task)?.(status);
    const first = this.firstThread.task;
    if (first.status === null) return;
    if (this.container !== null || threadsOf(this).length === 0) this.#end(first.status);
    else if (task === first && !this.#isStopping) {
      if (status === 0 && !this.mayLeaveJobs)
        this.owner.refuse("a server that goes into the background (start it in the foreground)");
      this.signal(SIG.SIGTERM);
      this.at(
        this.now + STOP_TIMEOUT_NS,
        () => true,
        () => this.#end(status),
      );
    }
  }

  #end(status: number): void {
    const signal = signalIn(status);
    this.owner.end(
      signal === 0
        ? { reason: "exit", code: exitCodeIn(status) }
        : { reason: "signal", signal: SIGNALS[signal] ?? `SIG${signal}` },
    );
  }

  #killAll(): void {
    for (const task of this.tasks.values()) {
      task.status ??= SIG.SIGKILL;
      for (const thread of task.threads) thread.isOver = true;
      Tracee.kill(task.threads.map(({ real }) => real));
    }
  }

  /** Frees all that is real. The network and the disk close their own parts. */
  close(): void {
    this.host.release(this);
    this.#killAll();
    this.host.leave(this);
    this.pages.close();
    releaseTracer();
  }
}
