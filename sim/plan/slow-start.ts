import type { Micros } from "../../core/kernel/index.js";
import { slowStartLimit } from "../../core/operate/update-server/index.js";

/** The slow start of a running service in one future, as `countRoom` of the service applies it to hosts that never fall silent. */
export class SlowStart {
  /** When each host that has updated will have survived the release, in order. */
  readonly #survivals: Micros[] = [];
  #survivors = 0;
  readonly #begun = new Set<number>();

  /** Returns null if a host may begin now, and else the earliest time that is known so far; Infinity without one. */
  heldUntil(host: number, now: Micros): Micros | null {
    while ((this.#survivals[this.#survivors] ?? Infinity) <= now) this.#survivors++;
    const hasRoom = this.#begun.size - this.#survivors < slowStartLimit(this.#survivors);
    return hasRoom || this.#begun.has(host) ? null : (this.#survivals[this.#survivors] ?? Infinity);
  }

  granted(host: number): void {
    this.#begun.add(host);
  }

  /** @param survivedAt - null if the update has failed */
  ended(host: number, survivedAt: Micros | null): void {
    if (survivedAt === null) this.#begun.delete(host);
    else this.#survivals.push(survivedAt);
  }
}
