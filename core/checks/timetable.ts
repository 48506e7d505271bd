import { HOUR, MINUTE, type Micros, SECOND } from "../kernel/index.js";

/** More than any pause or drift of a clock delays a timer, while there are faults. */
const DISTURBED: Micros = 5 * MINUTE;

/** Clocks of hosts drift by less than 0.1 %. */
const QUIET: Micros = 2 * SECOND;
const DRIFT_PER_HOUR: Micros = 4 * SECOND;

/** Notes when there were faults, and how exact timers are therefore. */
export class Timetable {
  #faults = 0;
  #lastFault: Micros = Number.NEGATIVE_INFINITY;

  begin(at: Micros): void {
    this.#faults += 1;
    this.#lastFault = at;
  }

  end(at: Micros): void {
    this.#faults -= 1;
    this.#lastFault = at;
  }

  /** Whether there was a fault at `since` or later. */
  isDisturbed(since: Micros): boolean {
    return this.#faults > 0 || this.#lastFault >= since;
  }

  /** How much a timer that was set at `since` may be off at `at`. */
  slack(since: Micros, at: Micros): Micros {
    return this.isDisturbed(since)
      ? DISTURBED
      : QUIET + Math.ceil((at - since) / HOUR) * DRIFT_PER_HOUR;
  }
}

/** When something has to happen: not before the one time, and not after the other. */
export interface Appointment {
  /** When the timer was set. */
  readonly since: Micros;
  readonly from: Micros;
  readonly until: Micros;
}
