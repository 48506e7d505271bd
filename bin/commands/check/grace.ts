/**
 * The story and the files of a failure need its run again, and one start of a JVM can take a minute. After an interruption that work
 * gets only a moment, so that Ctrl+C ends a check within two seconds.
 */
import { setImmediate } from "node:timers/promises";
import { runInNewContext } from "node:vm";

const GRACE_MS = 1_200;

/** The time that a check has for its report after an interruption. */
export class Grace {
  readonly #over = new AbortController();
  #endMs: number | undefined;
  /** Whether any work was left out or cut short. */
  hasCut = false;

  constructor(interruption: AbortSignal, graceMs = GRACE_MS) {
    interruption.addEventListener("abort", () => {
      this.#endMs = Date.now() + graceMs;
      setTimeout(() => this.#over.abort(), graceMs).unref();
    });
  }

  /** Waits for work of other threads. Undefined if the time is over first. */
  async wait<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> {
    const { signal } = this.#over;
    try {
      return await work(signal);
    } catch (error) {
      if (!signal.aborted) throw error;
      this.hasCut = true;
      return undefined;
    }
  }

  /**
   * Does work that blocks this thread, and so would keep it from seeing a signal. Undefined if Ctrl+C or the end of the time stops it.
   * No `finally` of the work runs then, and the programs' thread may be left in a run, so no further work is begun.
   */
  async run<T>(work: () => T): Promise<T | undefined> {
    // Node polls for a signal that has already come between two immediates.
    await setImmediate();
    await setImmediate();
    const timeout = this.#endMs && this.#endMs - Date.now();
    this.hasCut ||= timeout !== undefined && timeout <= 0;
    if (this.hasCut) return undefined;
    try {
      const options = { breakOnSigint: true, displayErrors: false, timeout };
      return runInNewContext("work()", { work }, options);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // Node has kept that signal from the listeners.
      if (code === "ERR_SCRIPT_EXECUTION_INTERRUPTED") process.emit("SIGINT", "SIGINT");
      else if (code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
      this.hasCut = true;
      return undefined;
    }
  }
}
