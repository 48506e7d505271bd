/** A sorted list of record indexes, with four bytes each. */
export class Indexes {
  #items = new Uint32Array(64);
  #length = 0;

  /** Begins with the indexes that `toArray` returned. */
  static of(items: Uint32Array = new Uint32Array()): Indexes {
    const indexes = new Indexes();
    for (const item of items) indexes.push(item);
    return indexes;
  }

  toArray(): Uint32Array {
    return this.#items.slice(0, this.#length);
  }

  /** Adds an index, which must be higher than all others. */
  push(index: number): void {
    if (this.#length === this.#items.length) {
      const grown = new Uint32Array(this.#length * 2);
      grown.set(this.#items);
      this.#items = grown;
    }
    this.#items[this.#length++] = index;
  }

  get length(): number {
    return this.#length;
  }

  /** The index at a position, or -1. */
  at(place: number): number {
    return place < 0 || place >= this.#length ? -1 : (this.#items[place] ?? -1);
  }

  /** The first index after this one, or -1. */
  after(index: number): number {
    return this.at(this.countUpTo(index));
  }

  /** The last index before this one, or -1. */
  before(index: number): number {
    return this.at(this.countUpTo(index - 1) - 1);
  }

  /** Number of indexes up to this one. */
  countUpTo(index: number): number {
    let low = 0;
    let high = this.#length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#items[middle] ?? 0) <= index) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  has(index: number): boolean {
    return this.at(this.countUpTo(index) - 1) === index;
  }
}
