import { setMaxListeners } from "node:events";
import { availableParallelism } from "node:os";
import type { Worker } from "node:worker_threads";
import type { PluginSpec, Scenario } from "../../scenario/index.js";
import { type HandedThread, handOverProgramThread } from "../../simulation/index.js";
import { startThread } from "../../threads/index.js";
import { type RunVerdict, verdictOfCrash } from "../judges/judge.js";
import { PropertyMistake } from "../properties/property.js";
import { type Runner, type RunTask, THIS_THREAD } from "./runner.js";

/** What a worker thread gets at its start. */
export interface WorkerSetup {
  /** One 32-bit counter: 0 until the thread has loaded its code, and growing while a run proceeds. */
  readonly progress: SharedArrayBuffer;
  readonly programs: HandedThread | null;
}

/** A run as a worker thread receives it. */
export interface WorkerMessage extends Omit<RunTask, "scenario" | "properties"> {
  /** Number of the scenario in this thread. */
  readonly id: number;
  /** Null if the thread has the scenario from an earlier run. */
  readonly scenario: Scenario | null;
  /** The modules of the properties; null without any. */
  readonly properties: readonly PluginSpec[] | null;
}

/** A verdict, the message of a `PropertyMistake`, or the news that the thread cannot load the module of the properties. */
export type WorkerReply = RunVerdict | { readonly mistake: string } | { readonly cannotLoad: true };

/** A run that makes no progress for this time counts as hanging. A simulated second takes milliseconds. */
const STALL_MAX_MS = 30_000;

/** A worker thread. It executes one run at a time. */
interface Lane {
  readonly worker: Worker;
  readonly progress: Int32Array;
  /** The scenarios that the thread has, by their numbers. */
  readonly scenarios: Map<Scenario, number>;
}

/**
 * Worker threads that execute runs. They start when they are needed. A thread that hangs in a run, or runs out of memory,
 * is replaced, and the run's verdict says so. Properties that only the main thread can load, as with the loader of
 * `--import tsx`, run there.
 */
export class Pool implements Runner {
  readonly #idle: Lane[] = [];
  readonly #all = new Set<Lane>();
  readonly #waiting: ((lane: Lane) => void)[] = [];
  #lastRunHere: Promise<unknown> = Promise.resolve();
  #isClosed = false;
  readonly size: number;
  readonly startsCold = true;

  /** @param size - most threads */
  constructor(size = availableParallelism()) {
    this.size = Math.max(size, 1);
  }

  get started(): number {
    return this.#all.size;
  }

  run(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    // Each thread has a listener, and Node would warn of more than ten.
    if (signal !== undefined) setMaxListeners(0, signal);
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      // The thread goes on until its run ends or the pool is closed.
      const abandon = () => reject(signal?.reason);
      signal?.addEventListener("abort", abandon);
      this.#run(task, signal)
        .then(resolve, reject)
        .finally(() => signal?.removeEventListener("abort", abandon));
    });
  }

  /** Ends the threads, also those that are in a run. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#all].map(({ worker }) => worker.terminate()));
  }

  async #run(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    if (task.properties?.modules === null) {
      throw new TypeError("other threads need the module of the properties");
    }
    const lane = this.#idle.pop() ?? (await this.#nextLane());
    const ended = await outcomeOf(lane, task);
    if (typeof ended !== "string") {
      this.#free(lane);
      if ("mistake" in ended) throw new PropertyMistake(ended.mistake);
      return "cannotLoad" in ended ? this.#runHere(task, signal) : ended;
    }
    this.#all.delete(lane);
    // A thread in an endless loop ends only by force, which may take a moment.
    void lane.worker.terminate();
    if (!this.#isClosed) this.#free(this.#start());
    return verdictOfCrash(task.seed, ended);
  }

  /** One run after the other, because programs cannot take turns. */
  #runHere(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    const run = this.#lastRunHere.then(() => {
      signal?.throwIfAborted();
      return THIS_THREAD.run(task, signal);
    });
    this.#lastRunHere = run.catch(() => {});
    return run;
  }

  #nextLane(): Lane | Promise<Lane> {
    if (this.#all.size < this.size) return this.#start();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #start(): Lane {
    const buffer = new SharedArrayBuffer(4);
    const worker = startWorker({ progress: buffer, programs: handOverProgramThread() });
    const lane = { worker, progress: new Int32Array(buffer), scenarios: new Map() };
    this.#all.add(lane);
    return lane;
  }

  #free(lane: Lane): void {
    const waiting = this.#waiting.shift();
    if (waiting === undefined) this.#idle.push(lane);
    else waiting(lane);
  }
}

/** Executes a run. Returns the reply, or why the thread gave none. */
function outcomeOf(lane: Lane, task: RunTask): Promise<WorkerReply | string> {
  const { worker, progress } = lane;
  return new Promise((resolve) => {
    let before = Atomics.load(progress, 0);
    const watch = setInterval(() => {
      const now = Atomics.load(progress, 0);
      if (now === before && now > 0) end(`the run hangs: no progress for ${STALL_MAX_MS / 1000} s`);
      before = now;
    }, STALL_MAX_MS);
    const failed = (error: Error) => end(error.message);
    const exited = (code: number) => end(`the thread of the run exited with code ${code}`);
    const end = (outcome: WorkerReply | string): void => {
      clearInterval(watch);
      worker.off("message", end);
      worker.off("error", failed);
      worker.off("exit", exited);
      resolve(outcome);
    };
    worker.once("message", end);
    worker.once("error", failed);
    worker.once("exit", exited);
    worker.postMessage(messageOf(lane, task));
  });
}

/** Sends a scenario only once to each thread, because that takes longer than a short run. */
function messageOf({ scenarios }: Lane, { scenario, ...task }: RunTask): WorkerMessage {
  const run = { ...task, properties: task.properties?.modules ?? null };
  const known = scenarios.get(scenario);
  if (known !== undefined) return { ...run, id: known, scenario: null };
  const id = scenarios.size;
  scenarios.set(scenario, id);
  return { ...run, id, scenario };
}

/** Runs allocate many short-lived objects. With more room for them, a check takes a fifteenth less time. */
const resourceLimits = { maxYoungGenerationSizeMb: 64 };

function startWorker(workerData: WorkerSetup): Worker {
  const { programs } = workerData;
  const transferList = programs === null ? [] : [programs.port, programs.lease];
  return startThread("worker", import.meta.url, { workerData, resourceLimits, transferList });
}
