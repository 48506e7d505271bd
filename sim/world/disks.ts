import type { Micros, NodeIndex } from "../../core/kernel/index.js";

/** What faults do to the disks of hosts. */
export class Disks {
  readonly #slow = new Set<{
    readonly node: NodeIndex;
    readonly delay: () => Micros;
    last: Micros;
  }>();

  /** Adds `delay()` to each sync of a host. Returns the function that ends this. */
  slow(node: NodeIndex, delay: () => Micros): () => void {
    const slow = { node, delay, last: 0 };
    this.#slow.add(slow);
    return () => this.#slow.delete(slow);
  }

  /** Draws the time that faults add to a sync of this host. */
  syncDelay(node: NodeIndex): Micros {
    if (this.#slow.size === 0) return 0;
    let delay = 0;
    for (const slow of this.#slow) {
      if (slow.node !== node) continue;
      slow.last = slow.delay();
      delay += slow.last;
    }
    return delay;
  }

  /** The time that the present faults added to the last sync of this host. It draws nothing. */
  lastSyncDelay(node: NodeIndex): Micros {
    return [...this.#slow].reduce((sum, slow) => sum + (slow.node === node ? slow.last : 0), 0);
  }
}
