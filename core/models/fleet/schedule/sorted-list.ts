/** A part with more than twice as many items is split in half. An empty part is removed. */
const PART = 256;

/**
 * Distinct numbers in a custom order. Adding, removing and counting preceding items cost O(log n)
 * plus a few hundred cheap steps. The sort key of an item must not change while it is in the list.
 */
export class SortedList {
  readonly #compare: (left: number, right: number) => number;
  #parts: number[][] = [];
  #size = 0;

  /** @param compare - negative if `left` comes first; never 0 for two different items */
  constructor(compare: (left: number, right: number) => number) {
    this.#compare = compare;
  }

  get size(): number {
    return this.#size;
  }

  get last(): number | undefined {
    return this.#parts.at(-1)?.at(-1);
  }

  add(item: number): void {
    this.#size++;
    const parts = this.#parts;
    const { last } = this;
    let nth = parts.length - 1;
    // Usually the last part, because lists are mostly filled in order.
    const isLast = last === undefined || this.#compare(last, item) < 0;
    if (!isLast) nth = this.#partOf(item);
    const part = parts[nth];
    if (part === undefined) {
      parts.push([item]);
      return;
    }
    if (isLast) part.push(item);
    else part.splice(this.#placeIn(part, item), 0, item);
    if (part.length > 2 * PART) parts.splice(nth + 1, 0, part.splice(PART));
  }

  /** @throws RangeError if the item isn't in the list */
  remove(item: number): void {
    const nth = this.#partOf(item);
    const part = this.#parts[nth];
    const place = part === undefined ? 0 : this.#placeIn(part, item);
    if (part?.[place] !== item) throw new RangeError(`no item ${item} in the list`);
    part.splice(place, 1);
    if (part.length === 0) this.#parts.splice(nth, 1);
    this.#size--;
  }

  /** The number of items before this one, which need not be in the list. */
  countBefore(item: number): number {
    const nth = this.#partOf(item);
    const part = this.#parts[nth];
    let count = part === undefined ? 0 : this.#placeIn(part, item);
    for (let i = 0; i < nth; i++) count += this.#parts[i]?.length ?? 0;
    return count;
  }

  /** The first accepted item, in order. Undefined if there is none. */
  find(accept: (item: number) => boolean): number | undefined {
    for (const part of this.#parts) for (const item of part) if (accept(item)) return item;
    return undefined;
  }

  /**
   * The first of the accepted items at the end of the list. No item before them may be acceptable.
   */
  findAtEnd(accept: (item: number) => boolean): number | undefined {
    let found: number | undefined;
    for (let nth = this.#parts.length - 1; nth >= 0; nth--) {
      const part = this.#parts[nth] as number[];
      const isAll = accept(part[0] as number);
      found = part[isAll ? 0 : part.findIndex(accept)] ?? found;
      if (!isAll) return found;
    }
    return found;
  }

  *[Symbol.iterator](): IterableIterator<number> {
    for (const part of this.#parts) yield* part;
  }

  /** The first part whose last item doesn't come before the item. */
  #partOf(item: number): number {
    let low = 0;
    let high = this.#parts.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const part = this.#parts[middle] as number[];
      if (this.#compare(part[part.length - 1] as number, item) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #placeIn(part: readonly number[], item: number): number {
    let low = 0;
    let high = part.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#compare(part[middle] as number, item) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
