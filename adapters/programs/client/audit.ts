/**
 * Looks for the confirmed writes after the faults. Each server is sent a new write, its marker. Only a server that shows a marker
 * is up to date, so one that lags or refuses reads proves no loss. Servers that show the same marker share their data.
 */
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { formatTime } from "../../../core/view/index.js";
import type { AuditResult } from "../../../sim/campaign/index.js";
import { type Client, describeExchange, type Exchange, type Server, shows } from "./client.js";

/** A write must stay away for so long, because a server may fetch old writes after new ones. */
const ABSENT_MIN: Micros = 5 * SECOND;
const READS_AT_ONCE = 8;

/** What one server has shown. */
interface Witness {
  readonly server: Server;
  readonly markers: Set<Exchange>;
  readonly found: Set<Exchange>;
  readonly absent: Map<Exchange, { readonly since: Micros; readonly reply: Exchange }>;
  /** Its latest reply about a marker. */
  last: Exchange | null;
}

export class Audit {
  readonly #markers = new Map<Server, Exchange>();
  readonly #witnesses = new Map<Server, Witness>();

  /** @param listening - how many servers listened before the faults */
  constructor(
    private readonly client: Client,
    private readonly writes: readonly Exchange[],
    private readonly listening: number,
  ) {}

  async run(deadline: Micros): Promise<AuditResult> {
    const { client } = this;
    for (; client.now < deadline; await client.sleep(Math.min(SECOND, deadline - client.now))) {
      for (const server of client.servers)
        if (!this.#witnesses.has(server)) void this.#question(server);
    }
    return this.#result();
  }

  async #question(server: Server): Promise<void> {
    const { client } = this;
    const witness: Witness = {
      server,
      markers: new Set(),
      found: new Set(),
      absent: new Map(),
      last: null,
    };
    this.#witnesses.set(server, witness);
    for (; ; await client.sleep(SECOND)) {
      if (!this.#markers.has(server)) {
        witness.last = await client.write(server);
        if (witness.last.outcome === "ok") this.#markers.set(server, witness.last);
      }
      for (const marker of this.#markers.values()) {
        if (witness.markers.has(marker)) continue;
        witness.last = await client.read(server, marker);
        if (shows(witness.last, marker.value)) witness.markers.add(marker);
      }
      await this.#search(witness);
    }
  }

  /** The servers that must each have a write; none if the one that confirmed it is not up to date. */
  #holdersOf({ server }: Exchange): Witness[] {
    const markers = [...(this.#witnesses.get(server)?.markers ?? [])];
    return this.#current.filter((each) => markers.some((marker) => each.markers.has(marker)));
  }

  get #current(): Witness[] {
    return [...this.#witnesses.values()].filter(({ markers }) => markers.size > 0);
  }

  /** Reads the writes that a server has not shown yet, up to the first that it still lacks. */
  async #search(witness: Witness): Promise<void> {
    const { client } = this;
    const { server, markers, found, absent } = witness;
    const [marker] = markers;
    const wanted = this.writes.filter((write) => {
      if (found.has(write)) return false;
      if (marker === undefined) return write.server === server;
      const holders = this.#holdersOf(write);
      return holders.length === 0 ? !this.#isKept(write) : holders.includes(witness);
    });
    const list = client.readsList && wanted[0] ? await client.read(server, wanted[0]) : null;
    while (wanted.length > 0) {
      const batch = wanted.splice(0, list === null ? READS_AT_ONCE : wanted.length);
      const replies = await Promise.all(
        batch.map(async (write) => [write, list ?? (await client.read(server, write))] as const),
      );
      for (const [write, reply] of replies) if (shows(reply, write.value)) found.add(write);
      const misses = replies.filter(([write]) => !found.has(write));
      if (misses.length === 0) continue;
      // The server may have restarted since it showed the marker.
      if (marker === undefined || !shows(list ?? (await client.read(server, marker)), marker.value))
        return;
      const wasKnown = misses.some(([write]) => absent.has(write));
      for (const [write, reply] of misses) {
        if (!["ok", "missing", "error"].includes(reply.outcome)) continue;
        absent.set(write, { since: absent.get(write)?.since ?? reply.at, reply });
      }
      if (wasKnown) return;
    }
  }

  #isKept(write: Exchange): boolean {
    const has = ({ found }: Witness): boolean => found.has(write);
    const holders = this.#holdersOf(write);
    return holders.length > 0 ? holders.every(has) : [...this.#witnesses.values()].some(has);
  }

  /** The reply that shows a write to be lost. */
  #proofOfLoss(write: Exchange): Exchange | undefined {
    const holders = this.#holdersOf(write);
    const proofs = (holders.length > 0 ? holders : this.#current).map(({ found, absent }) => {
      const miss = found.has(write) ? undefined : absent.get(write);
      return miss && miss.reply.at - miss.since >= ABSENT_MIN ? miss.reply : undefined;
    });
    return holders.length === 0 && proofs.includes(undefined) ? undefined : proofs.find(Boolean);
  }

  #result(): AuditResult {
    const all = [...this.#witnesses.values()];
    const behind = all.filter(({ markers }) => markers.size === 0);
    const silent = behind.filter(({ last }) => (last?.outcome ?? "silent") === "silent");
    const unavailable = (what: string, blamed: readonly Witness[]): AuditResult => ({
      outcome: "unavailable",
      detail: `${what} after the faults (${blamed.flatMap(({ last }) => (last ? describeExchange(last) : [])).join("; ") || "no port is open"})`,
      servers: blamed.map(({ server }) => server.host),
    });
    if (this.#current.length === 0)
      return unavailable("no new write could be made and read back", all);
    // By number, because a standby may listen only while it leads.
    const closed = behind.filter(({ last }) => last?.outcome === "closed");
    if (closed.length > 0 && all.length - closed.length < this.listening)
      return unavailable("a server did not listen again", closed);
    const missing = this.writes.filter((write) => !this.#isKept(write));
    for (const write of missing) {
      const proof = this.#proofOfLoss(write);
      if (proof === undefined) continue;
      const { request, server, at } = write;
      const owners = silent.filter((each) => each.server === server);
      if (owners.length > 0)
        return unavailable(
          `${server.host}, which alone may have "${request}", did not reply`,
          owners,
        );
      const others =
        missing.length === 1
          ? ""
          : `; ${missing.length - 1} more of ${this.writes.length} were not found`;
      return {
        outcome: "lost",
        detail: `the write "${request}", which ${server.host} confirmed at ${formatTime(at).trim()}, was lost`,
        evidence: `${describeExchange(proof)}${others}`,
        servers: [...new Set([server.host, proof.server.host])],
        request,
      };
    }
    const servers = silent.map(({ server }) => server.host);
    const detail = `${this.writes.length - missing.length} of ${this.writes.length} confirmed writes were read back`;
    return {
      outcome: missing.length === 0 && this.writes.length > 0 ? "kept" : "unknown",
      detail,
      servers,
    };
  }
}
