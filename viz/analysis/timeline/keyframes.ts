import type { ClusterView } from "../../../core/view/index.js";
import type { StoredRecords } from "./stored-records.js";

const KEYFRAME_EVERY = 1024;
const KEYFRAMES_MAX = 512;

/**
 * Views of a log from which others are computed: one every 1,024 records. When there are more than 512, every
 * second one is dropped, and the distance doubles. Those of records that are stored outside memory are read when
 * they are needed.
 */
export class Keyframes {
  readonly #stored: StoredRecords | null;
  /** The number of stored records. The first view is the one after them. */
  readonly #base: number;
  #views: ClusterView[];
  #every = KEYFRAME_EVERY;

  /** @param first - the view before the first record that will be added */
  constructor(first: ClusterView, stored: StoredRecords | null) {
    this.#views = [first];
    this.#stored = stored;
    this.#base = stored?.length ?? 0;
  }

  /** Number of records between two keyframes. */
  get distance(): number {
    return this.#every;
  }

  /** True if the view after the record with this index is a keyframe. */
  isDue(index: number): boolean {
    return (index + 1 - this.#base) % this.#every === 0;
  }

  add(view: ClusterView): void {
    this.#views.push(view);
    if (this.#views.length <= KEYFRAMES_MAX) return;
    this.#views = this.#views.filter((_, place) => place % 2 === 0);
    this.#every *= 2;
  }

  /** The last keyframe up to a record, if it is later than the view after the record `than`; otherwise null. */
  nearest(index: number, than: number): ClusterView | null {
    if (index < this.#base - 1) return this.#stored?.keyframe(index, than) ?? null;
    const place = Math.floor((index + 1 - this.#base) / this.#every);
    const view = this.#views[place];
    return view !== undefined && view.index > than ? view : null;
  }
}
