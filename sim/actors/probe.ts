import { type Packet, packetBytes } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import type { ClientRequest } from "../../core/models/etcd/index.js";
import type { ProbeSpec } from "../scenario/index.js";
import type { World } from "../world/index.js";

/** Every write is to the same key, so that the store does not grow. */
const WRITE: ClientRequest = { op: "put", key: "/orrery/probe", value: "written" };

/**
 * Replaces it while a member has an alarm, because alarms refuse only writes of the v3 API. Its condition never holds, so
 * it adds no revision to the history of other clients.
 */
const V3_WRITE: ClientRequest = {
  op: "kv-txn",
  compare: [{ key: "/orrery/probe", result: "less", target: { field: "version", operand: 0 } }],
  success: [{ op: "kv-put", key: "/orrery/probe", value: "written" }],
  failure: [],
};

/**
 * A client outside the cluster that regularly sends a write to all members at once, and records the time
 * of the last success. That is the availability for a client that knows all members. It does not wait
 * for replies, so a slow one does not delay the next write.
 */
export class Probe {
  readonly #world: World;
  readonly #node: NodeIndex;
  readonly #every: Micros;
  #writtenAt: Micros = 0;
  #calls = 0;

  constructor(world: World, node: NodeIndex, { every }: ProbeSpec) {
    this.#world = world;
    this.#node = node;
    this.#every = every;
    world.schedule(0, () => this.#write());
  }

  /** Time of the last successful write; 0 before the first. */
  get writtenAt(): Micros {
    return this.#writtenAt;
  }

  /** Handles a reply. */
  receive(packet: Packet): void {
    if (packet.kind === "etcd-response" && packet.reply.ok) this.#writtenAt = this.#world.at;
  }

  #write(): void {
    const world = this.#world;
    for (const host of world.hosts) {
      const run = host.member?.run ?? null;
      if (host.power !== "up" || run === null) continue;
      const request = run.stores.alarms.size === 0 ? WRITE : V3_WRITE;
      const packet: Packet = { kind: "etcd-request", call: ++this.#calls, request };
      world.send(this.#node, host.config.index, packet, packetBytes(packet), -1);
    }
    world.schedule(world.at + this.#every, () => this.#write());
  }
}
