/** Follows the connections between the servers. They show what a request needs, and why a service does not recover. */
import { MILLISECOND, type Micros, SECOND } from "../../core/kernel/index.js";
import type { ConnectionWatcher, End } from "../../sim/programs/net/index.js";
import { followAsyncSites, siteBehindCall } from "../../sim/programs/runtime/index.js";
import type { Client } from "./client.js";

/** All connections that one host has opened to another. */
export interface Link {
  readonly host: string;
  readonly peer: string;
  /** When it last tried to connect, and when the peer last sent it anything. */
  dialledAt: Micros;
  repliedAt: Micros;
  /** How many connections have carried a reply, and the user's line that opened the first. */
  connections: number;
  openedBy: string;
  /** The seconds before the first fault in which it has sent something. */
  readonly busySeconds: Set<number>;
  /** How many of the client's requests it has taken part in. */
  requests: number;
  /** Whether it has carried a value of the client, which it may do long after the request. */
  hasValue: boolean;
  /** The connections whose last message has no reply. */
  readonly unanswered: Map<End<unknown>, { readonly since: Micros; readonly sentBy: string }>;
}

/** A request of the client, and the links that were used while it was open. */
interface Request {
  readonly sentAt: Micros;
  readonly links: Set<Link>;
  repliedAt?: Micros;
}

/** Code takes no time, so a request that takes longer has waited, and a poll could overlap it by chance. */
const PROMPT: Micros = 200 * MILLISECOND;
/** So many overlaps are no chance. */
const REQUESTS_MIN = 3;
/** Reading a stack is slow, so only the first messages of each connection after a fault get their line. */
const SITES_MAX = 3;
const VALUE = "vq0";

export class Links implements ConnectionWatcher {
  readonly #links = new Map<string, Link>();
  readonly #requests = new Map<End<unknown>, Request>();
  readonly #openedBy = new WeakMap<End<unknown>, string>();
  readonly #answered = new WeakSet<End<unknown>>();
  readonly #sites = new WeakMap<End<unknown>, number>();
  #promptRequests = 0;

  constructor(
    private readonly client: Client,
    private readonly firstFault: Micros,
  ) {
    client.network.watcher = this;
    // Drivers of Node send in a later tick. Following them is slow, so only the repeated run of a short failure does it.
    followAsyncSites(client.process.run.isInspected && client.workload.auditAt !== undefined);
  }

  get all(): Link[] {
    this.#closeRequests();
    return [...this.#links.values()];
  }

  /** Whether the client's requests need this link. */
  isOnPath({ requests }: Link): boolean {
    return requests >= Math.min(REQUESTS_MIN, Math.max(1, this.#promptRequests / 2));
  }

  dialled(end: End<unknown>): void {
    const link = this.#linkOf(end);
    if (link === null) return;
    link.dialledAt = this.client.now;
    if (link.connections === 0) this.#openedBy.set(end, this.#lineOf(end));
  }

  sent(sender: End<unknown>, message: unknown): void {
    const asking = sender.isClient ? sender : sender.peer;
    if (asking === null) return;
    this.#closeRequests();
    const link = this.#linkOf(asking);
    if (link !== null && sender.isClient) this.#asked(link, asking, message);
    else if (link !== null) this.#replied(link, asking);
    else if (asking.owner.node === this.client.process.node) {
      const { now } = this.client;
      const request = this.#requests.getOrInsertComputed(asking, () => ({
        sentAt: now,
        links: new Set<Link>(),
      }));
      if (!sender.isClient) request.repliedAt ??= now;
    }
  }

  #asked(link: Link, end: End<unknown>, message: unknown): void {
    const { now } = this.client;
    if (now < this.firstFault) link.busySeconds.add(Math.floor(now / SECOND));
    link.hasValue ||= Buffer.isBuffer(message) && message.includes(VALUE);
    for (const request of this.#requests.values()) request.links.add(link);
    if (link.unanswered.has(end)) return;
    const sites = this.#sites.get(end) ?? 0;
    const wantsLine = now >= this.firstFault && sites < SITES_MAX;
    if (wantsLine) this.#sites.set(end, sites + 1);
    link.unanswered.set(end, { since: now, sentBy: wantsLine ? this.#lineOf(end) : "" });
  }

  #replied(link: Link, end: End<unknown>): void {
    link.repliedAt = this.client.now;
    // A greeting answers nothing, so the connection of a wait for the port does not count.
    if (!link.unanswered.delete(end) || this.#answered.has(end)) return;
    this.#answered.add(end);
    link.connections++;
    link.openedBy ||= this.#openedBy.get(end) ?? "";
  }

  /** A request stays open until the moment of its reply is over, because a server may reply first and write then. */
  #closeRequests(): void {
    const { now } = this.client;
    for (const [end, { sentAt, repliedAt, links }] of this.#requests) {
      if (now <= (repliedAt ?? sentAt + PROMPT)) continue;
      this.#requests.delete(end);
      if (repliedAt === undefined || repliedAt === sentAt) continue;
      this.#promptRequests++;
      for (const link of links) link.requests++;
    }
  }

  /** Null for the client's own connections, those of gates, and those within a host. */
  #linkOf({ owner, remote }: End<unknown>): Link | null {
    if (owner.unit === "" || owner.node === remote.node) return null;
    const peer = owner.run.simulation.name(remote.node);
    return this.#links.getOrInsertComputed(`${owner.host} ${peer}`, () => ({
      host: owner.host,
      peer,
      dialledAt: -Infinity,
      repliedAt: -Infinity,
      connections: 0,
      openedBy: "",
      busySeconds: new Set(),
      requests: 0,
      hasValue: false,
      unanswered: new Map(),
    }));
  }

  #lineOf({ owner }: End<unknown>): string {
    if (!owner.run.isInspected && !this.client.workload.findsNodeLines) return "";
    const { place } = siteBehindCall(owner);
    // Of PHP or Ruby, only the functions of the interpreter are known.
    return /:\d+$/.test(place) ? place : "";
  }
}
