import { availableParallelism, cpus } from "node:os";
import { setImmediate } from "node:timers/promises";
import { SHARED_SLOT, ThreadSlot } from "../../simulation/index.js";
import type { RunVerdict } from "../judges/judge.js";
import { execute, type Runner, type RunTask, THIS_THREAD } from "./runner.js";

/** A further thread starts for each such amount of work, because it needs over a second to load, and more to get warm. */
const WORTH_A_THREAD_MS = 4_000;
/** A core that idles for less than this share of the time is busy. */
const IDLE_MIN = 0.25;

/** Summed over the cores of the machine. */
const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/**
 * Judges runs in this thread, as `THIS_THREAD` does, so properties and the body of a test can be closures. In a long series of seeds,
 * the programs of several runs work in a thread each, and this thread follows whichever has replied.
 */
export class Overlap implements Runner, Disposable {
  /** Checks that are under way in this thread. They all use the shared slot, and together have work for the cores. */
  static #open = 0;
  /** Runs overlap only for a caller that asks `widen`. */
  readonly size = 1;
  /** They end with the check, because their threads would not notice that a program has been edited. */
  readonly #own: ThreadSlot[] = [];
  readonly #starting = new Set<ThreadSlot>();
  readonly #busy = new Set<ThreadSlot>();
  readonly #began = { atMs: performance.now(), idleMs: idleMs() };

  /** @param threadsMax - most threads for programs. Default: a further one for each core that has idled during the check */
  constructor(private readonly threadsMax?: number) {
    Overlap.#open++;
  }

  widen(workMs: number): number {
    const wanted = Math.min(
      (this.threadsMax ?? availableParallelism()) - 1,
      Math.floor(workMs / WORTH_A_THREAD_MS),
    );
    while (Overlap.#open === 1 && this.#own.length < wanted && this.#hasFreeCore) {
      const slot = new ThreadSlot();
      slot.threadFor(null).post({ kind: "ping" });
      this.#own.push(slot);
      this.#starting.add(slot);
    }
    // No seed waits for a start. A thread that has died in its start gets none.
    for (const slot of this.#starting)
      if (!slot.thread?.isWorking && !slot.thread?.isClosed) this.#starting.delete(slot);
    return 1 + this.#own.length - this.#starting.size;
  }

  /** On busy cores, a further thread only adds the cost of its start. A system that reports no idle time at all counts as free. */
  get #hasFreeCore(): boolean {
    if (this.threadsMax !== undefined || this.#began.idleMs === 0) return true;
    const idleCores = (idleMs() - this.#began.idleMs) / (performance.now() - this.#began.atMs);
    return idleCores >= this.#own.length + IDLE_MIN;
  }

  async run(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    const started = this.#own.filter((slot) => !this.#starting.has(slot));
    const slot = [SHARED_SLOT, ...started].find((each) => !this.#busy.has(each));
    if (slot === undefined) return THIS_THREAD.run(task, signal);
    this.#busy.add(slot);
    try {
      // The runs of another check would take the shared thread away in each pause.
      const isAlone = slot === SHARED_SLOT && (started.length === 0 || Overlap.#open > 1);
      if (isAlone) return await THIS_THREAD.run(task, signal);
      await setImmediate(undefined, { signal });
      return await execute(task, { signal, slot });
    } finally {
      this.#busy.delete(slot);
    }
  }

  [Symbol.dispose](): void {
    Overlap.#open--;
    for (const { thread } of this.#own.splice(0)) thread?.close();
  }
}
