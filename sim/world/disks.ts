import type { Micros, NodeIndex } from "../../core/kernel/index.js";

/** What faults do to the disks of hosts. */
export class Disks {
  readonly #slow = new Set<{ readonly node: NodeIndex; readonly delay: () => Micros }>();
  readonly #last = new Map<NodeIndex, Micros>();

  /** Adds `delay()` to each sync of a host. Returns the function that ends this. */
  slow(node: NodeIndex, delay: () => Micros): () => void {
    const slow = { node, delay };
    this.#slow.add(slow);
    return () => this.#slow.delete(slow);
  }

  isSlow(node: NodeIndex): boolean {
    return this.#slow.size > 0 && this.#slow.values().some((slow) => slow.node === node);
  }

  /** Draws the time that faults add to a sync of this host. */
  syncDelay(node: NodeIndex): Micros {
    if (this.#slow.size === 0 && this.#last.size === 0) return 0;
    let delay = 0;
    for (const slow of this.#slow) if (slow.node === node) delay += slow.delay();
    if (delay === 0) this.#last.delete(node);
    else this.#last.set(node, delay);
    return delay;
  }

  /** The time that faults added to the last sync of this host, which may outlast them. It draws nothing. */
  lastSyncDelay(node: NodeIndex): Micros {
    return this.#last.get(node) ?? 0;
  }
}
