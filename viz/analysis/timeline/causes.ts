import type { Micros } from "../../../core/kernel/index.js";
import type { RecordStore } from "./store.js";

/** An event that led to a record. */
export interface Cause {
  readonly seq: number;
  readonly at: Micros;
  readonly host: string;
  /** Index of its record; -1 if the log stores only that it happened. */
  readonly index: number;
  /** The kind of its record, or what it was, such as `timer fleet/agent`. */
  readonly what: string;
}

interface Place {
  /** The record whose causes have the event, and the position among them. */
  readonly index: number;
  readonly position: number;
}

/** Causes followed from one record. */
const CHAIN_MAX = 1_000;

/** Finds the chains of events that led to the records of a log. docs/reference/log-format.md says what is stored. */
export class CauseIndex {
  readonly #store: RecordStore;
  /** By `seq`, for events without a record of their own. */
  readonly #places = new Map<number, Place>();
  #indexed: number;

  constructor(store: RecordStore) {
    this.#store = store;
    this.#indexed = store.storedLength;
  }

  /**
   * The causes of a record, the direct one first. The chain ends with an action of the operator, a fault or a
   * host's first boot, or where the log stores no more; `missing` is then the next `seq`.
   */
  of(index: number): { readonly causes: readonly Cause[]; readonly missing: number | null } {
    this.#read();
    const causes: Cause[] = [];
    let next = index < 0 ? null : this.#store.cause(index);
    while (next !== null && causes.length < CHAIN_MAX) {
      const found = this.#find(next, index);
      if (found === null) return { causes, missing: next };
      causes.push(found.cause);
      next = found.next;
    }
    return { causes, missing: next };
  }

  /** @param last - the record whose chain has the event */
  #find(seq: number, last: number): { readonly cause: Cause; readonly next: number | null } | null {
    const store = this.#store;
    const index = store.indexOfSeq(seq);
    if (index >= 0) {
      const cause = { seq, at: store.at(index), host: store.host(index), index };
      return { cause: { ...cause, what: store.kind(index) }, next: store.cause(index) };
    }
    const place = this.#places.get(seq) ?? this.#placeOnDisk(seq, last);
    if (place === null) return null;
    const list = store.causes(place.index);
    const item = list[place.position];
    if (item === undefined || typeof item === "number") return null;
    const [, at, host, what] = item;
    const after = list[place.position + 1];
    const next = after === undefined ? null : typeof after === "number" ? after : after[0];
    return { cause: { seq, at, host, index: -1, what }, next };
  }

  #placeOnDisk(seq: number, last: number): Place | null {
    const index = this.#store.storedWithCause(seq, last + 1);
    const causes = index < 0 ? [] : this.#store.causes(index);
    const position = causes.findIndex((item) => typeof item !== "number" && item[0] === seq);
    return position < 0 ? null : { index, position };
  }

  /** Reads the records added since the last call. */
  #read(): void {
    for (; this.#indexed < this.#store.length; this.#indexed++) {
      const index = this.#indexed;
      for (const [position, item] of this.#store.causes(index).entries()) {
        if (typeof item !== "number") this.#places.set(item[0], { index, position });
      }
    }
  }
}
