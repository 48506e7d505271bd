import type { Activity } from "../scenario/index.js";

/** Passes the messages and syncs of users' programs to the faults that wait for them. */
export class ActivityFeed {
  readonly #listeners = new Set<(activity: Activity) => void>();

  /** Most runs have no such fault, and their programs need not report anything. */
  get isWanted(): boolean {
    return this.#listeners.size > 0;
  }

  /** Returns the function that ends this. */
  listen(listener: (activity: Activity) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  report(activity: Activity): void {
    for (const listener of this.#listeners) listener(activity);
  }
}
