import { Indexes, type RecordStore } from "../analysis/timeline/index.js";

/** The records of some kinds, found in one pass over the log and continued while it grows. */
export class RareRecords {
  readonly #store: RecordStore;
  readonly #kinds: readonly string[];
  readonly #found = new Indexes();
  #read = 0;

  /** @param kinds - exact names, or beginnings that end in a full stop, such as `service.` */
  constructor(store: RecordStore, kinds: readonly string[]) {
    this.#store = store;
    this.#kinds = kinds;
  }

  /** The indexes of the records that the log has by now. */
  get indexes(): Indexes {
    const store = this.#store;
    if (this.#read === store.length) return this.#found;
    const isWanted = store.kinds.map((kind) =>
      this.#kinds.some((wanted) =>
        wanted.endsWith(".") ? kind.startsWith(wanted) : kind === wanted,
      ),
    );
    for (; this.#read < store.length; this.#read++) {
      if (isWanted[store.kindIdAt(this.#read)] === true) this.#found.push(this.#read);
    }
    return this.#found;
  }
}
