/**
 * Flow control of the messages to one host. A socket drops what its buffer cannot hold, so a burst would lose the same part at
 * each try, which no simulated fault does. A fixed rate is no fix, because the receiver's steps may take any time.
 *
 * The sender adds up the cost of its datagrams, and now and then writes that sum into a datagram as a *mark*. The receiver
 * returns each mark that it reads in a *receipt*, with a *window*: the cost that may be under way after that mark.
 * No message is sent twice, so the network can still lose it.
 */
import type { Micros } from "../../core/kernel/index.js";
import type { LiveClock } from "../live/index.js";

export interface Receipt {
  readonly mark: number;
  readonly window: number;
}

/** The cost between two marks. No window is smaller, so a mark is under way whenever a message waits. */
const MARK_INTERVAL = 16_384;

/** While messages wait, the last mark is repeated at this interval, because it or its receipt may be lost. */
const PROBE_INTERVAL: Micros = 100_000;

/** A host that ignores this many probes is down or cut off, or its release of Orrery has no receipts. Waiting would not help. */
export const PROBES_MAX = 30;

export const WAITING_BYTES_MAX = 64 * 2 ** 20;

/** Linux charges a socket for a datagram's whole allocation, which is rounded up to a power of two, and for its `sk_buff`. */
const costOf = (bytes: number): number => 2 * bytes + 1_024;

/** Each sender's share of a socket's buffer. Half of the buffer stays free, because a sender may exceed its window by one message. */
export const windowOf = (bufferBytes: number, senders: number): number =>
  Math.floor(bufferBytes / 2 / senders);

/** Sends a datagram with a message as JSON, a mark, or both. */
export type Transmit = (json: string | undefined, mark: number | undefined) => void;

export class Pacer {
  readonly #clock: LiveClock;
  readonly #transmit: Transmit;
  readonly #waiting: string[] = [];
  #waitingBytes = 0;
  /** The cost of all messages that were sent, of those up to the last mark, and of those up to the last receipt. */
  #sent = 0;
  #marked = 0;
  #confirmed = 0;
  #window = MARK_INTERVAL;
  #unansweredProbes = 0;
  #cancelProbe: (() => void) | null = null;
  #onIdle = (): void => {};

  constructor(clock: LiveClock, transmit: Transmit) {
    this.#clock = clock;
    this.#transmit = transmit;
  }

  /** Sends the message now, or after the earlier ones. Returns false if it is lost, because too many are waiting. */
  send(json: string): boolean {
    if (this.#waitingBytes >= WAITING_BYTES_MAX) return false;
    this.#waiting.push(json);
    this.#waitingBytes += Buffer.byteLength(json);
    this.#sendWaiting();
    return true;
  }

  confirm({ mark, window }: Receipt): void {
    // That receipt was meant for an earlier process at this address.
    if (mark > this.#sent) return;
    this.#confirmed = Math.max(this.#confirmed, mark);
    this.#window = Math.max(window, MARK_INTERVAL);
    this.#unansweredProbes = 0;
    this.#sendWaiting();
  }

  /** Resolves when no message waits. Only one call may be under way. */
  idle(): Promise<void> {
    return new Promise((resolve) => {
      this.#onIdle = resolve;
      if (this.#waiting.length === 0) resolve();
    });
  }

  get #maySend(): boolean {
    return this.#sent - this.#confirmed < this.#window || this.#unansweredProbes >= PROBES_MAX;
  }

  #sendWaiting(): void {
    let count = 0;
    for (const json of this.#waiting) {
      if (!this.#maySend) break;
      count++;
      const bytes = Buffer.byteLength(json);
      this.#waitingBytes -= bytes;
      this.#sent += costOf(bytes);
      const hasMark = this.#sent - this.#marked >= MARK_INTERVAL;
      if (hasMark) this.#marked = this.#sent;
      this.#transmit(json, hasMark ? this.#marked : undefined);
    }
    this.#waiting.splice(0, count);
    if (this.#waiting.length > 0) {
      this.#cancelProbe ??= this.#clock.after(PROBE_INTERVAL, () => this.#probe());
      return;
    }
    this.#cancelProbe?.();
    this.#cancelProbe = null;
    this.#onIdle();
  }

  #probe(): void {
    this.#cancelProbe = null;
    this.#unansweredProbes++;
    this.#transmit(undefined, this.#marked);
    this.#sendWaiting();
  }
}
