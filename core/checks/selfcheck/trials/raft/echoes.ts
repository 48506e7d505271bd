import { type Generator, nextBelow, pick } from "../../../../kernel/index.js";
import { storageTerm } from "../../../../models/raft/index.js";
import { deliver, type Group, memberOf, type Wire } from "./group.js";

/** Delivers messages again, long after they were sent. Raft must cope with any delay and any number of copies. */
export class Echoes {
  readonly #group: Group;
  readonly #generator: Generator;
  /** By type, so that rare messages return as often as heartbeats. */
  readonly #sent = new Map<Wire["type"], Wire[]>();

  constructor(group: Group, generator: Generator) {
    this.#group = group;
    this.#generator = generator;
  }

  /** Remembers one of the messages that are under way. */
  listen(): void {
    const { network } = this.#group;
    if (network.length === 0) return;
    const message = pick(this.#generator, network);
    // A proposal that arrives twice is appended twice, and may then remove the last voter.
    if (message.type === "MsgProp") return;
    const others = this.#sent.get(message.type);
    if (others === undefined) this.#sent.set(message.type, [message]);
    else others.push(message);
  }

  /** Delivers any earlier message. */
  repeat(): void {
    if (this.#sent.size === 0) return;
    this.#deliver(pick(this.#generator, pick(this.#generator, [...this.#sent.values()])));
  }

  /** Delivers the beginning of a recent append with the leader's present commit index, as after a late rejection. */
  shorten(): void {
    const recent = this.#sent.get("MsgApp")?.slice(-RECENT);
    if (recent === undefined) return;
    const message = pick(this.#generator, recent);
    const leader = memberOf(this.#group, message.from).node;
    if (leader?.role !== "leader" || leader.term !== message.term) return;
    const count = nextBelow(this.#generator, message.entries.length + 1);
    const entries = message.entries.slice(0, count);
    this.#deliver({ ...message, entries, commit: leader.log.committed });
  }

  /** Delivers a snapshot of the leader's present state to a follower that may not need it, as after a late rejection. */
  sendSnapshot(): void {
    const last = this.#sent.get("MsgApp")?.at(-1);
    if (last === undefined) return;
    const { node, applied, durable } = memberOf(this.#group, last.from);
    const term = storageTerm(durable, applied.index);
    if (node?.role !== "leader" || node.term !== last.term || typeof term !== "number") return;
    const empty = { entries: [], index: 0, logTerm: 0, commit: 0 };
    this.#deliver({ ...last, ...empty, type: "MsgSnap", snapshot: { ...applied, term } });
  }

  #deliver(message: Wire): void {
    deliver(this.#group, this.#group.network.push(message) - 1);
  }
}

const RECENT = 4;
