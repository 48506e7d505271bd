import { type Generator, type Micros, nextBelow } from "../../../core/kernel/index.js";
import { endOfPage, PAGE_BYTES } from "./pages.js";
import { areEqual, filled, resized, withHole } from "./sparse.js";

const STATES_MAX = 16;

/** One in so many power losses leaves such a state. */
const ODDS = 4;

/** What one unsynced file can hold after a power loss, beside its durable and its latest data. Real images have shown each. */
export class Interim {
  #states: Buffer[] = [];
  #inFlight: { readonly data: Buffer; readonly since: Micros } | null = null;
  readonly #sizes = new Set<number>();

  /** The kernel may have written these contents. */
  written(data: Buffer): void {
    this.#states = [...this.#states, data].slice(-STATES_MAX);
  }

  /** A truncation is committed. One that extends the file does not wait for a write in flight. */
  truncated(size: number): void {
    this.#states = this.#states.map((data) => resized(data, size));
    const flight = this.#inFlight;
    this.#inFlight =
      flight !== null && size > flight.data.length
        ? { ...flight, data: resized(flight.data, size) }
        : null;
  }

  /** A truncation is lost, but its data and the zeros after it may have been written in place (`xfs_setattr_size`). */
  cut(durable: Buffer, data: Buffer): void {
    for (const base of [...this.#states, durable]) {
      const state = resized(base, base.length);
      const copied = resized(data, Math.min(endOfPage(data.length - 1), base.length)).copy(state);
      this.flushed(base, withHole(state, Math.max(copied, filled(base).length)), data.length);
    }
  }

  /** A truncation to `size` writes the pages from the old end on. Earlier ones come along only if they share a folio with these. */
  flushed(old: Buffer, data: Buffer, size: number): void {
    this.written(data);
    const head = Math.min(endOfPage(Math.min(old.length, size)) - PAGE_BYTES, filled(data).length);
    if (old.compare(data, 0, head, 0, head) === 0) return;
    const mixed = resized(data, data.length);
    old.copy(mixed, 0, 0, head);
    this.written(mixed);
  }

  /** With `dioread_nolock`, a commit does not wait for a write in flight. Its new blocks read as zeros until the next commit. */
  inFlight(data: Buffer, since: Micros): void {
    this.#inFlight = { data, since };
  }

  /** A commit covers the writes that began up to this time. */
  landed(time: Micros): void {
    if (this.#inFlight !== null && this.#inFlight.since <= time) this.#inFlight = null;
  }

  /** A size may have been committed without its data. */
  grew(size: number): void {
    if (this.#sizes.size < STATES_MAX) this.#sizes.add(size);
  }

  /** Mostly returns `durable` itself. */
  draw(durable: Buffer, random: Generator): Buffer {
    const seldom = <Item>(items: readonly Item[]): Item | undefined =>
      items[nextBelow(random, ODDS * items.length + 1)];
    const flying = this.#inFlight === null ? [] : [this.#inFlight.data];
    const data = seldom([...this.#states, ...flying]) ?? durable;
    const size = Math.min(seldom([...this.#sizes]) ?? 0, endOfPage(data.length - 1));
    return size > data.length ? resized(data, size) : data;
  }
}

/** Pages are overwritten in place, but a new size needs a commit. */
export function seldomAtOldSize(old: Buffer, data: Buffer, random: Generator): Buffer {
  if (data.length <= old.length) return data;
  const inPlace = resized(data, old.length);
  return !areEqual(old, inPlace) && nextBelow(random, ODDS) === 0 ? inPlace : data;
}
