import type { Wire } from "../../../adapters/clients/etcd-wire/index.js";
import type { WatchMessage } from "../../../core/models/etcd/index.js";
import { type Aliases, eventsOf, type Plain } from "./canonical.js";
import type { Mismatch } from "./mismatch.js";
import type { ModelCluster } from "./model.js";
import type { RealCluster, RealStream } from "./real.js";

/** How long a real member may take to send the events that the model has sent, in ms. */
const NOTIFY_MS = 3_000;

/** Interval between comparisons while events are missing, in ms. */
const LOOK_MS = 10;

/** One side of a stream, with the events that have no match on the other side yet, by watch. */
class Side {
  /** Number of responses read. */
  taken = 0;
  readonly events = new Map<string, Plain[]>();

  take(responses: readonly Wire[], aliases: Aliases): void {
    for (const response of responses) {
      const { watch, events } = eventsOf(response, aliases);
      this.events.set(watch, [...(this.events.get(watch) ?? []), ...events]);
    }
    this.taken += responses.length;
  }
}

/** A watch stream to a real member and to its model. */
export class WatchPair {
  readonly #real: RealStream;
  readonly #id: number;
  readonly #expected = new Side();
  readonly #actual = new Side();

  constructor(
    readonly name: string,
    readonly member: number,
    real: RealCluster,
    readonly model: ModelCluster,
  ) {
    this.#real = real.openStream(member);
    this.#id = model.openStream(member);
  }

  send(message: WatchMessage): void {
    this.model.send(this.member, this.#id, message);
    this.#real.send(message);
  }

  /** Compares the events of both sides. Waits for late ones. */
  async compareEvents(realAliases: Aliases, modelAliases: Aliases): Promise<Mismatch | null> {
    for (const deadline = Date.now() + NOTIFY_MS; ; await this.#real.next(LOOK_MS)) {
      this.model.keepUp();
      this.#expected.take(this.#real.responses.slice(this.#expected.taken), realAliases);
      this.#actual.take(this.model.responses(this.#id, this.#actual.taken), modelAliases);
      const mismatch = this.#mismatch();
      if (mismatch === null || mismatch.isFinal || Date.now() >= deadline) return mismatch;
    }
  }

  close(): void {
    this.#real.close();
  }

  /** Removes equal events. Returns the first difference, and whether later events can still resolve it. */
  #mismatch(): (Mismatch & { readonly isFinal: boolean }) | null {
    for (const watch of new Set([...this.#expected.events.keys(), ...this.#actual.events.keys()])) {
      const expected = this.#expected.events.get(watch) ?? [];
      const actual = this.#actual.events.get(watch) ?? [];
      while (expected.length > 0 && actual.length > 0) {
        if (JSON.stringify(expected[0]) !== JSON.stringify(actual[0])) break;
        expected.shift();
        actual.shift();
      }
      if (expected.length === 0 && actual.length === 0) continue;
      const where = `stream ${this.name}, watch ${watch}`;
      return {
        expected: { [where]: expected[0] ?? null },
        actual: { [where]: actual[0] ?? null },
        isFinal: expected.length > 0 && actual.length > 0,
      };
    }
    return null;
  }
}
