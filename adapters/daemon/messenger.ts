/** The messages of one copy to and from all hosts. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import { valueText } from "../../core/view/index.js";
import type { LiveClock } from "../live/index.js";
import { decode, encode, type Sender } from "./datagram.js";
import type { DropCounter } from "./drops.js";
import type { Network } from "./network.js";
import type { Settings } from "./options.js";
import { Pacer, WAITING_BYTES_MAX, windowOf } from "./pacer.js";

/** A socket that overflows is full, so a datagram is read after each overflow. The kernel's count is read this much later. */
const OVERFLOW_DELAY: Micros = SECOND;

export interface MessengerOptions {
  readonly program: string;
  readonly settings: Settings;
  readonly network: Network;
  readonly clock: LiveClock;
  readonly drops: DropCounter;
  deliver(from: string, message: unknown): void;
}

export class Messenger {
  readonly counts = { sent: 0, unsent: 0, received: 0 };
  readonly #options: MessengerOptions;
  readonly #own: Sender;
  readonly #window: number;
  readonly #pacers = new Map<string, Pacer>();
  #cancelOverflowCount: (() => void) | null = null;
  #isClosed = false;

  constructor(options: MessengerOptions) {
    const { program, settings, network } = options;
    this.#options = options;
    this.#own = { program, from: settings.host };
    this.#window = windowOf(network.bufferBytes, settings.peers.length + settings.others.length);
    network.listen((bytes, senders, address) => this.#receive(bytes, senders, address));
  }

  send(to: string, message: unknown): void {
    if (this.#pacerOf(to).send(JSON.stringify(message))) return;
    this.counts.unsent++;
    this.#options.network.warnOnce(
      `messages to ${to} are lost, because ${WAITING_BYTES_MAX / 2 ** 20} MiB already wait for it. The daemon sends faster than ${to} reads`,
    );
  }

  /** Adds the datagrams that the kernel has dropped since the last call to the drops. */
  countOverflows(): void {
    if (this.#isClosed) return;
    const { network, drops } = this.#options;
    const count = network.overflows - drops.totals.overflow;
    if (count > 0) drops.add("overflow", "an unknown sender", count);
  }

  /** Delivers no more messages. It waits for the last ones to leave, which a daemon may send in the step in which it exits. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelOverflowCount?.();
    await Promise.all([...this.#pacers.values()].map((pacer) => pacer.idle()));
    await this.#options.network.close();
  }

  #pacerOf(to: string): Pacer {
    const { network, clock } = this.#options;
    return this.#pacers.getOrInsertComputed(
      to,
      () =>
        new Pacer(clock, (json, mark) =>
          network.send(to, encode(this.#own, { mark }, json), (isSent) => {
            if (json !== undefined) this.counts[isSent ? "sent" : "unsent"]++;
          }),
        ),
    );
  }

  #receive(bytes: Buffer, senders: readonly string[], address: string): void {
    const { network, drops, deliver } = this.#options;
    this.#countOverflowsLater();
    const decoded = decode(bytes, senders);
    if (decoded.kind === "dropped" || !this.#accepts(decoded)) {
      const reason = decoded.kind === "dropped" ? decoded.reason : "otherProgram";
      if (!this.#isClosed) drops.add(reason, address);
      return;
    }
    const { from, message, mark, receipt } = decoded;
    if (mark !== undefined)
      network.send(from, encode(this.#own, { receipt: { mark, window: this.#window } }));
    if (receipt !== undefined) this.#pacers.get(from)?.confirm(receipt);
    if (message === undefined || this.#isClosed) return;
    this.counts.received++;
    deliver(from, message);
  }

  /** A peer must be a copy of this daemon, because `create` has got it as one. */
  #accepts({ program, from }: Sender): boolean {
    const { settings, network } = this.#options;
    if (program === this.#own.program || settings.others.some(({ name }) => name === from))
      return true;
    network.warnOnce(
      `messages from ${from} are dropped, because it is in peers but runs the daemon ${valueText(program)}. Move it to the option others, or correct its address`,
    );
    return false;
  }

  #countOverflowsLater(): void {
    if (this.#isClosed) return;
    this.#cancelOverflowCount ??= this.#options.clock.after(OVERFLOW_DELAY, () => {
      this.#cancelOverflowCount = null;
      this.countOverflows();
    });
  }
}
