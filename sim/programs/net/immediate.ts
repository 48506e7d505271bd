import { type Process, turn } from "../runtime/index.js";

/**
 * Runs the events of a connection that stays within one native line, before the call that causes them returns. Linux does that on
 * loopback, where the sender's own call handles the packet (`loopback_xmit`). So a `poll` right after a `send` finds the data.
 */
export class Immediate {
  readonly #due: (() => void)[] = [];

  constructor(private readonly owner: Process) {}

  /** False outside of the owner's turns, as in a timer or a fault. The event must then be scheduled like any other. */
  get isPossible(): boolean {
    return turn.process === this.owner && this.owner.isAlive;
  }

  /** An event that another one causes runs after that one, so both keep the order that they would have in the queue of the run. */
  run(event: () => void): void {
    if (this.#due.push(event) > 1) return;
    try {
      for (const due of this.#due) due();
    } finally {
      this.#due.length = 0;
    }
  }
}
