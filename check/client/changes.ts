/** Deletes and updates. A key gets at most one, after its write was read back, so the order of its requests is certain. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Client } from "./client.js";
import type { ChangeKind, Exchange } from "./exchange.js";
import { circumstancesOf, Forms, reportsFailure } from "./forms.js";
import { shows } from "./protocols.js";

const CHANGED_ONE_IN = 4;
/** Long enough that a restart or a compaction often lies between a write and its change. */
const DELAY_MAX: Micros = 8 * SECOND;

export class Changes {
  readonly #byWrite = new Map<Exchange, Exchange>();
  readonly #pending: Promise<void>[] = [];
  readonly #forms = { delete: new Forms(), update: new Forms() };

  constructor(
    private readonly client: Client,
    private readonly until: () => Micros,
  ) {}

  /** Draws whether a confirmed write gets a change, and when. */
  consider(write: Exchange): void {
    const { client } = this;
    const kinds = client.changeKinds;
    const kind =
      kinds.length === 0 ? undefined : kinds[client.below(kinds.length * CHANGED_ONE_IN)];
    if (kind === undefined || client.now >= this.until()) {
      if (!reportsFailure(write)) client.firstUnchangedWrite ??= write;
      return;
    }
    const delay = client.below(Math.min(DELAY_MAX, this.until() - client.now));
    this.#pending.push(client.sleep(delay).then(() => this.#change(kind, write)));
  }

  async #change(kind: ChangeKind, write: Exchange): Promise<void> {
    const { client } = this;
    const read = await client.read(write.server, write);
    // A change would hide the loss of the write.
    if (!shows(read, write.value) || client.now >= this.until()) return;
    const sent = client.now;
    const change = await client.change(kind, write, read);
    this.#byWrite.set(write, change);
    if (change.outcome !== "ok") return;
    if (this.#forms[kind].confirms(change)) client.recordConfirmed(change, sent);
    if (client.reflects(await client.read(change.server, change), change))
      this.#forms[kind].learn(change, circumstancesOf(client, change));
  }

  /** The last confirmed request of each key. A delete that may or may not have happened leaves nothing to ask of its key. */
  async applyTo(writes: readonly Exchange[]): Promise<Exchange[]> {
    await Promise.all(this.#pending);
    return writes.flatMap((write) => {
      const change = this.#byWrite.get(write);
      if (change?.kind === undefined) return write;
      if (this.#forms[change.kind].confirms(change)) return change;
      return change.kind === "delete" ? [] : { ...write, possibleUpdate: change };
    });
  }
}
