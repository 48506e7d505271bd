import type { Process } from "../runtime/index.js";
import type { Content } from "./content.js";
import type { FileData } from "./file-data.js";
import { PAGE_BYTES } from "./pages.js";

/**
 * The pages that a failed sync has not written. Linux marks them as clean, so they stay readable, and the next sync succeeds
 * without them. Only a new write brings such a page to the disk.
 */
export class DroppedPages {
  /** What the disk had at that sync. */
  readonly #stale: Content;
  readonly #offsets: Set<number>;

  /** @param isDropped - whether the sync had the page at this offset, and no write has made it dirty again */
  constructor(
    readonly owner: Process,
    readonly data: FileData,
    isDropped: (at: number) => boolean,
  ) {
    const { latest, durable } = data;
    this.#stale = durable.copy(latest.size);
    const written = [...latest.differences(this.#stale, [0, latest.size])];
    this.#offsets = new Set(written.filter((at) => at < latest.filledBytes && isDropped(at)));
    data.watchers.add((from, to) => {
      for (const at of this.#offsets)
        if (at < to && at + PAGE_BYTES > from) this.#offsets.delete(at);
    });
  }

  /** Takes them out of the durable data, when the host goes down. */
  lose(): void {
    const kept = this.data.durable.copy();
    for (const at of this.#offsets) kept.take(this.#stale, [at, at + PAGE_BYTES]);
    this.data.durable = kept;
  }
}
