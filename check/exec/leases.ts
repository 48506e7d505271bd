import {
  type Generator,
  type LogRecord,
  type Micros,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import { fieldsOf, numberOf, type StoredKey } from "../../core/view/index.js";
import type { Copy } from "./copy.js";

/** The leases that copies ask for. They decide how long faults last, and at whom they aim. */
export class Leases {
  readonly #owners = new Map<string, Copy>();

  /** @param ttls - gets the TTL of each lease */
  constructor(readonly ttls: Set<Micros>) {}

  /** Takes the next record. Members don't know the copies, so a request counts as that of the copy that sent last. */
  note({ kind, data }: LogRecord, copies: readonly Copy[]): void {
    if (kind !== "outside.packet") return;
    const request = fieldsOf(fieldsOf(fieldsOf(data).packet).request);
    if (request.op === "lease-grant") this.ttls.add(numberOf(request, "ttl") * SECOND);
    const lease = /"lease":"([^"]+)"/.exec(JSON.stringify(request))?.[1];
    const [sender] = copies.toSorted((a, b) => b.line.sentAtMs - a.line.sentAtMs);
    if (lease !== undefined && sender !== undefined) this.#owners.set(lease, sender);
  }

  /**
   * Draws a copy that holds a lock or leads; null if none does. In the usual recipes, that is the owner of the oldest
   * key with a lease in a folder.
   */
  drawHolder(keys: readonly StoredKey[], draws: Generator): Copy | null {
    const holders = new Map<string, Copy>();
    for (const { key, lease } of keys.toSorted((a, b) => b.created - a.created)) {
      const owner = this.#owners.get(lease ?? "");
      if (owner !== undefined) holders.set(key.replace(/[^/]*$/, ""), owner);
    }
    return holders.size === 0 ? null : pick(draws, [...holders.values()]);
  }
}
