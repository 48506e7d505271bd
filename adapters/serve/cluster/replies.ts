/** Replies of one call, in order. */
interface Waiting {
  readonly deliveries: (() => void)[];
  next: number;
}

/** Replies of one call that are delivered before it is the next call's turn. */
const TURN = 16;

/**
 * Replies that wait to be delivered to clients. The calls take turns, so that a client with many replies, such as 100,000
 * watches of one key, does not delay the others.
 */
export class ReplyQueue {
  readonly #calls = new Map<number, Waiting>();

  /** True if no reply waits. */
  get isEmpty(): boolean {
    return this.#calls.size === 0;
  }

  /** Adds a reply of a call. */
  push(call: number, deliver: () => void): void {
    this.#calls.getOrInsert(call, { deliveries: [], next: 0 }).deliveries.push(deliver);
  }

  /**
   * Delivers replies until none is left or `isTimeUp` returns true.
   *
   * @param run - called with each reply's delivery
   */
  deliver(run: (deliver: () => void) => void, isTimeUp: () => boolean): void {
    for (const [call, waiting] of this.#calls) {
      const end = waiting.next + TURN;
      while (waiting.next < Math.min(end, waiting.deliveries.length)) {
        const deliver = waiting.deliveries[waiting.next++];
        if (deliver !== undefined) run(deliver);
      }
      // The map is in order of insertion: a call with more replies goes to its end.
      this.#calls.delete(call);
      if (waiting.next < waiting.deliveries.length) this.#calls.set(call, waiting);
      if (isTimeUp()) return;
    }
  }
}
