/** A binary min-heap of whole numbers, such as hosts or pods, ordered by the time at which they are due and then by number. */
export class TimeHeap {
  #times: Float64Array;
  #keys: Int32Array;
  #size = 0;

  /** @param capacity - the expected number of events at a time; the heap grows beyond it */
  constructor(capacity = 0) {
    this.#times = new Float64Array(capacity + 1);
    this.#keys = new Int32Array(capacity + 1);
  }

  get isEmpty(): boolean {
    return this.#size === 0;
  }

  /** Time of the first event; Infinity if there is none. */
  get time(): number {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : (this.#times[0] as number);
  }

  /** Key of the first event. It has no meaning if there is none. */
  get key(): number {
    return this.#keys[0] as number;
  }

  clear(): void {
    this.#size = 0;
  }

  push(time: number, key: number): void {
    if (this.#size === this.#keys.length) this.#grow();
    const times = this.#times;
    const keys = this.#keys;
    let at = this.#size++;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const other = times[parent] as number;
      if (other < time || (other === time && (keys[parent] as number) < key)) break;
      times[at] = other;
      keys[at] = keys[parent] as number;
      at = parent;
    }
    times[at] = time;
    keys[at] = key;
  }

  /** Removes the first event. */
  pop(): void {
    const last = --this.#size;
    if (last > 0) this.#place(this.#times[last] as number, this.#keys[last] as number);
  }

  /** Replaces the first event by a later one with the same key. */
  replace(time: number): void {
    this.#place(time, this.#keys[0] as number);
  }

  #grow(): void {
    const [times, keys] = [this.#times, this.#keys];
    this.#times = new Float64Array(2 * times.length);
    this.#keys = new Int32Array(2 * keys.length);
    this.#times.set(times);
    this.#keys.set(keys);
  }

  #place(time: number, key: number): void {
    const times = this.#times;
    const keys = this.#keys;
    const size = this.#size;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= size) break;
      let first = times[child] as number;
      if (child + 1 < size) {
        const right = times[child + 1] as number;
        if (
          right < first ||
          (right === first && (keys[child + 1] as number) < (keys[child] as number))
        ) {
          child++;
          first = right;
        }
      }
      if (time < first || (time === first && key < (keys[child] as number))) break;
      times[at] = first;
      keys[at] = keys[child] as number;
      at = child;
    }
    times[at] = time;
    keys[at] = key;
  }
}
