import type { Process } from "../runtime/index.js";
import type { FileData } from "./file-data.js";
import { PAGE_BYTES } from "./pages.js";
import { filled, resized, withHole } from "./sparse.js";

/**
 * The pages that a failed sync has not written. Linux marks them as clean, so they stay readable, and the next sync succeeds
 * without them. Only a new write brings such a page to the disk.
 */
export class DroppedPages {
  /** What the disk has, by offset. */
  readonly #stale = new Map<number, Buffer>();

  /** @param isDropped - whether the sync had the page at this offset, and no write has made it dirty again */
  constructor(
    readonly owner: Process,
    readonly data: FileData,
    isDropped: (at: number) => boolean,
  ) {
    const { view } = data;
    const durable = resized(data.durable, view.length);
    for (let at = 0; at < filled(view).length; at += PAGE_BYTES) {
      const page = durable.subarray(at, at + PAGE_BYTES);
      if (isDropped(at) && !page.equals(view.subarray(at, at + PAGE_BYTES)))
        this.#stale.set(at, page);
    }
    data.watchers.add((from, to) => {
      for (const at of this.#stale.keys())
        if (at < to && at + PAGE_BYTES > from) this.#stale.delete(at);
    });
  }

  /** Takes them out of the durable data, when the host goes down. */
  lose(): void {
    const { durable } = this.data;
    const kept = resized(durable, durable.length);
    for (const [at, page] of this.#stale) if (at < kept.length) page.copy(kept, at);
    this.data.durable = withHole(kept, filled(durable).length);
  }
}
