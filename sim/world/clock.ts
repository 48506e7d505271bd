import type { Micros } from "../../core/kernel/index.js";

/**
 * The wall clock of a host: `local = anchor + elapsed + elapsed × drift`, where `elapsed` is simulated time.
 * It continues while the host is off.
 */
export class Clock {
  #anchorTrue: Micros;
  #anchorLocal: Micros;
  #driftPpm: number;

  /**
   * @param start - correct wall-clock time when the run starts, in µs since the Unix epoch
   * @param offset - how far the clock is ahead when the run starts, in µs
   * @param driftPpm - µs gained per simulated second
   */
  constructor(start: Micros, offset: Micros, driftPpm: number) {
    this.#anchorTrue = 0;
    this.#anchorLocal = start + offset;
    this.#driftPpm = driftPpm;
  }

  /** Returns a clock that shows the same, and can be changed on its own. */
  copy(): Clock {
    const copy = new Clock(this.#anchorLocal, 0, this.#driftPpm);
    copy.#anchorTrue = this.#anchorTrue;
    return copy;
  }

  /** Returns the clock's time at simulated time `at`. */
  read(at: Micros): Micros {
    const elapsed = at - this.#anchorTrue;
    return this.#anchorLocal + elapsed + Math.floor((elapsed * this.#driftPpm) / 1_000_000);
  }

  /** Returns the simulated time in which the clock advances by `delay`. */
  trueDelay(delay: Micros): Micros {
    if (this.#driftPpm === 0) return delay;
    return Math.ceil((delay * 1_000_000) / (1_000_000 + this.#driftPpm));
  }

  /** Steps the clock at time `at`. Timers that are already armed are not affected. */
  step(at: Micros, by: Micros): void {
    this.#anchorLocal = this.read(at) + by;
    this.#anchorTrue = at;
  }

  /** Adds `ppm` to the drift from time `at` on. */
  addDrift(at: Micros, ppm: number): void {
    this.#anchorLocal = this.read(at);
    this.#anchorTrue = at;
    this.#driftPpm += ppm;
  }
}
