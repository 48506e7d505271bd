import { createRequire } from "node:module";
import {
  getEnvironmentData,
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  setEnvironmentData,
  Worker,
} from "node:worker_threads";
import {
  type ProgramReply,
  type ProgramRequest,
  type ProgramThreadData,
  SHARED,
} from "./program-protocol.js";

/** Real time between two looks at a thread that has not replied, in ms. */
const LOOK_MS = 250;
const QUICK_MS = 10;
/** After so many looks at the same turn, it seems endless. */
const TURN_LOOKS = 8;
/** After so many looks without any turn, the thread has died. */
const SILENT_LOOKS = 480;

/** A process with patience gets its whole time at once, so that finding its line needs only a short profile. */
const PATIENT_LOOKS = 12;

/** The number of the last such turn that did not end. All threads share it, because a report repeats its run several times. */
const ENDLESS_KEY = "orrery: endless turn";
const endless =
  (getEnvironmentData(ENDLESS_KEY) as Int32Array | undefined) ??
  new Int32Array(new SharedArrayBuffer(4));
setEnvironmentData(ENDLESS_KEY, endless);

/** A look counts at least so much, because a turn can also block without using the CPU. */
const LOOK_WEIGHT_MIN = 0.1;
/** The share of a core below which the process only waits. */
const IDLE = 0.01;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Options of Node that say how modules are loaded. A thread refuses many of the others. */
const WITH_VALUE = /^(--import|--require|-r|--(experimental-)?loader|--conditions|-C)(=|$)/;
const WITHOUT_VALUE = /^--((no-)?experimental-(strip|transform)-types|preserve-symlinks)$/;

function loaderOptions(): string[] {
  return process.execArgv.flatMap((option, i, all) => {
    if (WITH_VALUE.test(option)) return option.includes("=") ? option : [option, all[i + 1] ?? ""];
    return WITHOUT_VALUE.test(option) ? option : [];
  });
}

/** The module that the thread starts with. It loads the compiled file, or with tsx the source, and reports if it can't. */
function entry(): URL {
  const isSource = import.meta.url.endsWith(".ts");
  const isBundled = !/\/program-thread\.[jt]s$/.test(import.meta.url);
  const unbundled = `../../check/thread/thread.${isSource ? "ts" : "js"}`;
  const file = new URL(isBundled ? "./programs.js" : unbundled, import.meta.url);
  const api = isSource ? JSON.stringify(import.meta.resolve("tsx/esm/api")) : "";
  const code = `import { workerData } from "node:worker_threads";
try {
  ${isSource ? `(await import(${api})).register();` : ""}
  await import(${JSON.stringify(file.href)});
} catch (error) {
  workerData.port.on("message", () => {
    workerData.port.postMessage(JSON.stringify({ acts: [], error: String(error?.stack ?? error), isStuck: true }));
    Atomics.store(workerData.shared, ${SHARED.replied}, 1);
    Atomics.notify(workerData.shared, ${SHARED.replied});
  });
}`;
  return new URL(`data:text/javascript,${encodeURIComponent(code)}`);
}

/** A program that waits at a breakpoint is in no endless loop. */
function isDebugged(): boolean {
  if (!process.features.inspector) return false;
  const inspector = createRequire(import.meta.url)("node:inspector") as { url(): unknown };
  return inspector.url() !== undefined;
}

/** A programs' thread on its way to another caller. */
export interface HandedThread extends ProgramThreadData {
  /** Only the thread that started it can end it. It does so when this port closes, as it does if its holder ends. */
  readonly lease: MessagePort;
}

/**
 * The thread in which users' programs run. The caller blocks until it replies, which keeps simulations synchronous. It has its
 * own globals, and a program's crash is not one of the caller.
 */
export class ProgramThread {
  /** Whose run the thread has. */
  owner: object | null = null;
  /** Whether it should be replaced before the next run. */
  isWorn = false;
  isClosed = false;
  /** Whether a reply has not been taken yet. */
  isBusy = false;
  /** Whether it has done nothing but load modules. */
  isUnused = true;

  readonly #end: () => void;
  readonly #port: MessagePort;
  readonly #shared: Int32Array;

  constructor(handed?: HandedThread) {
    if (handed !== undefined) {
      this.#port = handed.port;
      this.#shared = handed.shared;
      this.#end = () => handed.lease.close();
      return;
    }
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    this.#shared = new Int32Array(new SharedArrayBuffer(4 * Object.keys(SHARED).length));
    const own = [
      "--experimental-vm-modules",
      "--experimental-import-meta-resolve",
      "--no-warnings",
    ];
    const worker = new Worker(entry(), {
      name: "programs",
      workerData: { port: port2, shared: this.#shared } satisfies ProgramThreadData,
      transferList: [port2],
      execArgv: [...loaderOptions(), ...own],
      resourceLimits: { maxYoungGenerationSizeMb: 64 },
    });
    this.#end = () => void worker.terminate();
    // A request notices that the thread has died, before this event can come.
    worker.on("error", () => this.close()).unref();
  }

  /** Gives it away. The caller must transfer both ports. */
  handOver(): HandedThread {
    const { port1, port2 } = new MessageChannel();
    port1.once("close", this.#end).unref();
    this.isClosed = true;
    return { port: this.#port, shared: this.#shared, lease: port2 };
  }

  /** Begins a request. The reply to the one before must have been taken. */
  post(request: ProgramRequest): void {
    Atomics.store(this.#shared, SHARED.replied, 0);
    this.isBusy = true;
    this.isUnused &&= request.kind === "load";
    this.#port.postMessage(request);
  }

  /** Whether `wait` would block. */
  get isWorking(): boolean {
    return this.isBusy && !this.isClosed && Atomics.load(this.#shared, SHARED.replied) === 0;
  }

  /** Lets the event loop run until the reply has come, or the thread makes no progress. `wait` must follow, and judges the latter. */
  async settled(): Promise<void> {
    const shared = this.#shared;
    // Neither the thread nor `waitAsync` keeps the process alive.
    this.#port.ref();
    for (let looks = 0; this.isWorking && looks < TURN_LOOKS;) {
      const before = Atomics.load(shared, SHARED.progress);
      await Atomics.waitAsync(shared, SHARED.replied, 0, LOOK_MS).value;
      looks = Atomics.load(shared, SHARED.progress) === before ? looks + 1 : 0;
    }
    this.#port.unref();
  }

  /**
   * Returns the reply, or the number of a turn that seems endless. The thread is closed then.
   *
   * @param onProgress - called while the simulated time of a whole run passes, or a process with patience works
   */
  wait(onProgress?: () => void): ProgramReply | number {
    const shared = this.#shared;
    this.isBusy = false;
    // A test asks for many short steps, which take less time than a look at the CPU.
    Atomics.wait(shared, SHARED.replied, 0, QUICK_MS);
    let [progress, looks] = [-1, 0];
    while (Atomics.load(shared, SHARED.replied) === 0) {
      const cpuMsBefore = cpuMs();
      // The notice of the previous reply may come late, and end this wait.
      if (Atomics.wait(shared, SHARED.replied, 0, LOOK_MS) !== "timed-out") continue;
      const hasAdvanced = Atomics.exchange(shared, SHARED.seconds, 0) > 0;
      const now = Atomics.load(shared, SHARED.progress);
      const turn = Atomics.load(shared, SHARED.turn);
      // On a busy machine a turn gets only a part of the time, which makes it no endless loop.
      const used = (cpuMs() - cpuMsBefore) / LOOK_MS;
      const share = Math.min(1, Math.max(LOOK_WEIGHT_MIN, used));
      const patience = turn === endless[0] ? 1 : Atomics.load(shared, SHARED.patience);
      // One simulated second of initdb can take a minute on a busy machine. Engines with patience have their own limits for a turn.
      if (hasAdvanced || (patience > 1 && (turn > 0 || now !== progress))) onProgress?.();
      // Loading is slow there too. A thread that has died uses no CPU at all.
      const silence = used < IDLE ? 1 : share;
      const weight = turn > 0 ? share / patience : silence;
      const turnLooks = patience > 1 ? PATIENT_LOOKS : TURN_LOOKS;
      looks = now === progress && !hasAdvanced ? looks + weight : 0;
      progress = now;
      if (looks < (turn > 0 ? turnLooks : SILENT_LOOKS) || isDebugged()) continue;
      if (patience > 1) endless[0] = turn;
      this.close();
      return turn > 0 ? turn : { acts: [], error: "the thread of the programs does not reply" };
    }
    const message = receiveMessageOnPort(this.#port)?.message;
    const reply: ProgramReply = typeof message === "string" ? JSON.parse(message) : message;
    this.isWorn = reply.isWorn ?? this.isWorn;
    if (reply.isStuck === true) this.close();
    return reply;
  }

  close(): void {
    this.isClosed = true;
    this.#port.close();
    this.#end();
  }
}

/** Has one thread at a time, which it starts when a run asks for it, and replaces when it is closed or worn. */
export class ThreadSlot {
  thread: ProgramThread | null = null;

  /** @param owner - who asks; its run is not interrupted */
  threadFor(owner: object | null): ProgramThread {
    const { thread } = this;
    if (thread !== null && !thread.isClosed && (owner === null || thread.owner !== owner)) {
      if (thread.isBusy) thread.wait();
      thread.owner = null;
      if (thread.isWorn) thread.close();
    }
    if (this.thread === null || this.thread.isClosed) this.thread = new ProgramThread();
    return this.thread;
  }
}

/** That of all runs of the calling thread that are given no other. */
export const SHARED_SLOT: ThreadSlot = new ThreadSlot();

/** Returns the thread of that slot. */
export const programThread = (owner: object | null): ProgramThread => SHARED_SLOT.threadFor(owner);

/** Gives away the thread that has only checked that programs load. That saves its next caller the second that a start takes. */
export function handOverProgramThread(): HandedThread | null {
  const { thread } = SHARED_SLOT;
  const isSpare = thread?.isUnused === true && !thread.isClosed && thread.owner === null;
  return isSpare ? thread.handOver() : null;
}

/** Makes it the thread of the caller's runs. */
export function adoptProgramThread(handed: HandedThread): void {
  SHARED_SLOT.thread = new ProgramThread(handed);
}
