import { type Micros, SECOND } from "../../core/kernel/index.js";

/** So many steps of daemons within a simulated second are a storm. A large cluster gets more. */
const STEPS_MAX = 100_000;
const STEPS_OF_HOST_MAX = 10_000;

/** Notices when so much happens within one simulated second that time hardly advances, and the run might never end. */
export class StormWatch {
  #count = 0;
  #countedFrom: Micros = 0;

  constructor(
    private readonly limit: number,
    private readonly describe: (span: Micros) => string,
  ) {}

  /** The watch for the steps of users' daemons. */
  static ofDaemons(hostCount: number): StormWatch {
    const limit = Math.max(STEPS_MAX, hostCount * STEPS_OF_HOST_MAX);
    return new StormWatch(
      limit,
      (span) =>
        `a storm: the daemons took ${limit} steps within ${span} µs. Look for messages that each cause several more, or for a timer with the delay 0`,
    );
  }

  /** Counts events. Returns the detail of a storm, or null. */
  add(count: number, at: Micros): string | null {
    this.#count += count;
    if (this.#count < this.limit) return null;
    const span = at - this.#countedFrom;
    this.countFrom(at);
    return span < SECOND ? this.describe(span) : null;
  }

  /** Begins to count again. */
  countFrom(at: Micros): void {
    this.#countedFrom = at;
    this.#count = 0;
  }
}
