import type { Micros } from "../../core/kernel/index.js";
import { EventQueue } from "./queue.js";

/** Kinds of events. */
export const TIMER = 0;
export const PACKET = 1;
export const STIMULUS = 2;
export const TASK = 3;
export const SYNCED = 4;

const CAPACITY = 4096;

/** Numbers that an event has. */
const WIDTH = 4;

/**
 * The events of a run, in order of time. A run has millions of events, so their data is in a typed
 * array, and `take` copies the numbers of the next event to the fields of this object.
 */
export class Agenda {
  /** The present time: that of the last event, or as set by `skipTo`. */
  at: Micros = 0;
  /** Kind of the last event. The fields below belong to it too. */
  what = 0;
  node = 0;
  /** `seq` of the record that caused it; -1 if there is none. */
  cause = 0;
  /** A value that tells whether the event is stale (generation of a timer, boot of a host), or the sender. */
  guard = 0;
  /** Called before an event is added. */
  watcher:
    | ((what: number, node: number, payload: unknown, delay: Micros, guard: number) => void)
    | null = null;

  readonly #queue: EventQueue;
  /** By slot: kind, node, cause and guard, side by side so that they share a cache line. */
  #numbers: Float64Array;
  readonly #payload: unknown[];

  /** @param capacity - the events that fit before the arrays grow */
  constructor(capacity = CAPACITY) {
    this.#queue = new EventQueue(capacity);
    this.#numbers = new Float64Array(capacity * WIDTH);
    this.#payload = new Array<unknown>(capacity).fill(null);
  }

  /** Time of the next event; Infinity if there is none. */
  get nextAt(): Micros {
    return this.#queue.peekTime();
  }

  /** Adds an event after `delay`. */
  add(
    delay: Micros,
    what: number,
    node: number,
    payload: unknown,
    cause: number,
    guard: number,
  ): void {
    if (this.watcher !== null) this.watcher(what, node, payload, delay, guard);
    this.addUnwatched(delay, what, node, payload, cause, guard);
  }

  /** The same without telling the watcher, for an event that it knows. */
  addUnwatched(
    delay: Micros,
    what: number,
    node: number,
    payload: unknown,
    cause: number,
    guard: number,
  ): void {
    const slot = this.#queue.push(this.at + delay);
    if (slot >= this.#payload.length) this.#grow();
    const numbers = this.#numbers;
    const first = slot * WIDTH;
    numbers[first] = what;
    numbers[first + 1] = node;
    numbers[first + 2] = cause;
    numbers[first + 3] = guard;
    this.#payload[slot] = payload;
  }

  /** Advances the time to `at`, unless it is later already. */
  skipTo(at: Micros): void {
    this.at = Math.max(this.at, at);
  }

  /** Takes the next event if it is due by `until`. Returns its payload, or null if there is no such event. */
  take(until: Micros): unknown {
    const at = this.#queue.peekTime();
    if (at > until) return null;
    const slot = this.#queue.pop();
    if (slot < 0) return null;
    this.at = at;
    const numbers = this.#numbers;
    const first = slot * WIDTH;
    this.what = (numbers[first] as number) | 0;
    this.node = (numbers[first + 1] as number) | 0;
    this.cause = numbers[first + 2] as number;
    this.guard = (numbers[first + 3] as number) | 0;
    const payload = this.#payload[slot];
    this.#payload[slot] = null;
    return payload;
  }

  #grow(): void {
    const numbers = new Float64Array(this.#numbers.length * 2);
    numbers.set(this.#numbers);
    this.#numbers = numbers;
    while (this.#payload.length * WIDTH < numbers.length) this.#payload.push(null);
  }
}
