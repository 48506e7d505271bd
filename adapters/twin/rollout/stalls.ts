import { MINUTE, type Micros } from "../../../core/kernel/index.js";
import type { RolloutFact } from "../../../core/operate/rollout/index.js";

export const STALLED_AFTER: Micros = 30 * MINUTE;

export type Wait = Extract<RolloutFact, { kind: "rollout.waiting" }>;

/** Notices that no host advances. Pauses and the waits that the policy asks for don't count. */
export class Stalls {
  readonly #healthyFor: Micros;
  /** The last wait of each host since it advanced, the latest last. */
  #waits: readonly Wait[] = [];
  /** The last progress, or the end of a planned wait. */
  #since: Micros;
  #isPaused = false;
  #isReported = false;

  constructor(now: Micros, healthyFor: Micros) {
    this.#since = now;
    this.#healthyFor = healthyFor;
  }

  saw(fact: RolloutFact, now: Micros): void {
    // Steps and evictions are no progress, because a drain that is tried again repeats them.
    switch (fact.kind) {
      case "rollout.waiting":
        this.#forget(fact.host);
        if (fact.delay > 0) this.#countFrom(now + fact.delay);
        else this.#waits = [...this.#waits, fact];
        break;
      case "rollout.steered":
        this.#isPaused = fact.action === "pause";
        this.#countFrom(now);
        break;
      case "rollout.installed":
      case "rollout.booted":
      case "rollout.updated":
      case "rollout.returned":
        this.#forget(fact.host);
        this.#countFrom(fact.kind === "rollout.booted" ? now + this.#healthyFor : now);
    }
  }

  /** Returns what hosts have waited for, once for each stall; otherwise null. */
  take(now: Micros): readonly Wait[] | null {
    if (this.#isPaused || this.#isReported || now - this.#since < STALLED_AFTER) return null;
    this.#isReported = true;
    return this.#waits;
  }

  #forget(host: string): void {
    this.#waits = this.#waits.filter((wait) => wait.host !== host);
  }

  #countFrom(at: Micros): void {
    this.#since = Math.max(this.#since, at);
    this.#isReported = false;
  }
}
