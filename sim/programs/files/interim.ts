import { type Generator, type Micros, nextBelow } from "../../../core/kernel/index.js";
import type { Content } from "./content.js";
import { endOfPage, startOfPage } from "./pages.js";

const STATES_MAX = 16;

/** One in so many power losses leaves such a state. */
export const ODDS = 4;

/** What one unsynced file can hold after a power loss, beside its durable and its latest data. Real images have shown each. */
export class Interim {
  #states: Content[] = [];
  #inFlight: { readonly data: Content; readonly since: Micros } | null = null;
  readonly #sizes = new Set<number>();

  /** Those that may have been committed without their data. */
  get sizes(): ReadonlySet<number> {
    return this.#sizes;
  }

  *contents(): Iterable<Content> {
    yield* this.#states;
    if (this.#inFlight !== null) yield this.#inFlight.data;
  }

  /** The kernel may have written these contents. */
  written(data: Content): void {
    this.#states = [...this.#states, data].slice(-STATES_MAX);
  }

  /** A truncation is committed. One that extends the file does not wait for a write in flight. */
  truncated(size: number): void {
    this.#states = this.#states.map((data) => data.copy(size));
    const flight = this.#inFlight;
    this.#inFlight =
      flight !== null && size > flight.data.size
        ? { ...flight, data: flight.data.copy(size) }
        : null;
  }

  /** A truncation is lost, but its data and the zeros after it may have been written in place (`xfs_setattr_size`). */
  cut(durable: Content, data: Content): void {
    for (const base of [...this.#states, durable]) {
      const state = base.copy();
      const end = Math.min(endOfPage(data.size - 1), base.size);
      state.take(data.copy(end), [0, end]);
      state.filledBytes = Math.max(end, base.filledBytes);
      this.flushed(base, state, data.size);
    }
  }

  /** As `cut`, for one of several lost truncations. Only the pages up to the smallest of their sizes still have their old blocks. */
  cutWithin(durable: Content, data: Content, smallest: number): void {
    if (smallest === 0) return;
    this.cut(durable, data.copy(Math.min(data.size, endOfPage(smallest - 1))));
    // Each cut doubles the states, and copies would push the older ones out.
    this.#states = this.#states.filter(
      (state, index, all) => all.findIndex((other) => other.equals(state)) === index,
    );
  }

  /** A truncation to `size` writes the pages from the old end on. Earlier ones come along only if they share a folio with these. */
  flushed(old: Content, data: Content, size: number): void {
    this.written(data);
    const head = Math.min(startOfPage(Math.min(old.size, size)), data.filledBytes);
    if (old.agreesUpTo(data, head)) return;
    const mixed = data.copy();
    mixed.take(old, [0, head]);
    this.written(mixed);
  }

  /** With `dioread_nolock`, a commit does not wait for a write in flight. Its new blocks read as zeros until the next commit. */
  inFlight(data: Content, since: Micros): void {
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
  draw(durable: Content, random: Generator): Content {
    const seldom = <Item>(items: readonly Item[]): Item | undefined =>
      items[nextBelow(random, ODDS * items.length + 1)];
    const flying = this.#inFlight === null ? [] : [this.#inFlight.data];
    const data = seldom([...this.#states, ...flying]) ?? durable;
    const size = Math.min(seldom([...this.#sizes]) ?? 0, endOfPage(data.size - 1));
    return size > data.size ? data.copy(size) : data;
  }
}
