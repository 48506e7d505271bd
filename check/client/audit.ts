/**
 * Looks for the confirmed writes after the faults. Each server is sent a new write, its marker. Only a server that shows a marker
 * is up to date, so one that lags or refuses reads proves no loss. Servers that show the same marker share their data.
 */

import { type Micros, SECOND } from "../../core/kernel/index.js";
import { formatTime } from "../../core/view/index.js";
import type { IdleServer, NoLoss, Unavailable, WritesAudit } from "../../sim/runs/index.js";
import { type Client, hostOf } from "./client.js";
import { Contacts } from "./contacts.js";
import type { Exchange, Server } from "./exchange.js";
import { circumstancesOf, Forms, reportsFailure } from "./forms.js";
import type { Lives } from "./lives.js";
import { isEvasive, isRateLimit, REPLY_BYTES_MAX, shows } from "./protocols.js";
import type { Laggard } from "./replicas.js";
import { roomUnderRateLimit, valuesIn } from "./room.js";

/** A write must stay away for so long, because a server may fetch old writes after new ones. */
const ABSENT_MIN: Micros = 5 * SECOND;
/** Under `auditAt`, a server that has twice lacked a write is only asked again for so long before the end. */
const LAST_LOOKS: Micros = 4 * SECOND;
/** A process of this age is in no loop of failed starts. */
const STEADY: Micros = 10 * SECOND;
/** One in so many seeds runs to its end, because a server may die after the audit. */
const WHOLE_SEED_EVERY = 10;
const READS_AT_ONCE = 8;
const ANSWERS: readonly Exchange["outcome"][] = ["ok", "missing", "error"];

/** What one server has shown. */
interface Witness {
  readonly server: Server;
  readonly markers: Set<Exchange>;
  readonly found: Set<Exchange>;
  readonly absent: Map<Exchange, { readonly since: Micros; readonly reply: Exchange }>;
  /** Its latest reply about a marker. */
  last: Exchange | null;
  /** Its latest reply to a read that lacked a marker. */
  miss?: Exchange;
}

export class Audit {
  /** The last reply of the last server that a result has blamed. */
  blamedReply: Exchange | undefined;
  readonly #markers: Exchange[] = [];
  readonly #forms: Forms;
  readonly #contacts: Contacts;
  /** The latest reply that hit the server's rate limit, or our limit of size. */
  #limited: Exchange | null = null;
  readonly #witnesses = new Map<Server, Witness>();
  #isOver = false;

  /** @param listening - how many servers listened before the faults */
  constructor(
    private readonly client: Client,
    private readonly writes: readonly Exchange[],
    private readonly listening: number,
    private readonly lives: Lives,
  ) {
    this.#forms = new Forms(writes);
    this.#contacts = new Contacts(client);
  }

  /** @param mustGoOn - whether the run has more to show, although all writes are read back */
  async run(deadline: Micros, mustGoOn = (): boolean => false): Promise<WritesAudit> {
    const { client } = this;
    for (; client.now < deadline; await client.sleep(Math.min(SECOND, deadline - client.now))) {
      for (const server of client.members)
        if (!this.#witnesses.has(server)) void this.#question(server, deadline);
      const early = this.#mayEndEarly && this.#isSettled && !mustGoOn() ? this.#result() : null;
      if (early?.outcome === "kept" && early.unconfirmed === undefined)
        return { ...early, isFinal: true };
    }
    return this.#result();
  }

  /**
   * For a run with several audits. It ends as soon as all writes are read back, and sends nothing afterwards.
   *
   * @param proven - the writes that an earlier audit has read back
   */
  async runBriefly(deadline: Micros, proven: readonly Exchange[]): Promise<WritesAudit> {
    const { client } = this;
    for (const write of proven) this.#forms.learn(write, "calm");
    let result: WritesAudit;
    do {
      for (const server of client.members)
        if (!this.#witnesses.has(server)) void this.#question(server, deadline);
      await client.sleep(SECOND / 2);
      result = this.#result();
    } while (client.now < deadline && (result.outcome !== "kept" || result.unconfirmed));
    this.#isOver = true;
    return result;
  }

  get keptWrites(): Exchange[] {
    return this.writes.filter((write) => this.#isKept(write));
  }

  get #mayEndEarly(): boolean {
    const { workload, process, excuses } = this.client;
    // A damaged server need not show each write, so only time tells whether it denies one.
    if (excuses.damaged.size > 0) return false;
    if (workload.endsWhenKept === "as-seed") return process.run.seed % WHOLE_SEED_EVERY !== 1;
    return workload.endsWhenKept === true;
  }

  /** When a server first took a new write that was read back. */
  get resumedAt(): Micros | undefined {
    return this.#markers.find((each) => this.#current.some(({ markers }) => markers.has(each)))?.at;
  }

  /** The latest confirmed write that was not read back. */
  get lastMissing(): Exchange | undefined {
    return this.writes.findLast((write) => !this.#isKept(write) && this.#isConfirmed(write));
  }

  /** The servers that have shown none of the markers which other hosts have confirmed and shown. */
  get laggards(): Laggard[] {
    const shown = this.#markers.filter((each) =>
      this.#current.some(({ markers }) => markers.has(each)),
    );
    return [...this.#witnesses.values()].flatMap(({ server, markers, miss: reply }) => {
      const missed = shown.filter((marker) => hostOf(marker) !== server.host);
      const lags = missed.length > 0 && !missed.some((marker) => markers.has(marker));
      // Its own copy is the only proof of its writes, and catching up may replace that copy.
      const isOnlyWitness =
        markers.size === 0 && this.writes.some((each) => each.server === server);
      return lags && reply !== undefined ? { server, missed, reply, isOnlyWitness } : [];
    });
  }

  /** Whether each server has a process that stays up. */
  get isSteady(): boolean {
    const { processes, simulation } = this.client.process.run;
    const steady = [...processes].filter(({ uptime }) => uptime >= STEADY).map(({ host }) => host);
    return simulation.scenario.hosts.every(
      ({ name }) =>
        name === this.client.workload.host ||
        steady.includes(name) ||
        this.lives.isDone(name) ||
        this.client.excuses.has(name),
    );
  }

  /** Whether all servers also show the same new writes. Then more time could not show a loss. */
  get #isSettled(): boolean {
    const showsAll = ({ markers }: Witness): boolean =>
      markers.size > 0 && markers.size === this.#markers.length;
    return this.isSteady && [...this.#witnesses.values()].every(showsAll);
  }

  async #question(server: Server, deadline: Micros): Promise<void> {
    const { client } = this;
    const witness: Witness = {
      server,
      markers: new Set(),
      found: new Set(),
      absent: new Map(),
      last: null,
    };
    this.#witnesses.set(server, witness);
    const { duration } = client.process.run.simulation.scenario;
    let own: Exchange | null = null;
    // In an overtime, only the laggards are asked.
    for (
      const end = Math.max(deadline, duration);
      client.now <= end && !this.#isOver;
      await client.sleep(SECOND)
    ) {
      if (own === null || !this.#isConfirmed(own)) {
        own = await client.write(server);
        witness.last = own;
        this.#noteLimit(own);
        if (own.outcome === "ok") this.#markers.push(own);
      }
      for (const marker of this.#markers) {
        if (witness.markers.has(marker)) continue;
        witness.last = await client.read(server, marker);
        if (shows(witness.last, marker.value)) {
          witness.markers.add(marker);
          this.#forms.learn(marker, "calm");
        } else {
          witness.miss = witness.last;
          this.#noteLimit(witness.last);
        }
      }
      await this.#search(witness);
      // A loss is most likely by now, and only the last looks decide.
      if (
        client.workload.auditAt !== undefined &&
        [...witness.absent].some(
          ([write, { since, reply }]) => !witness.found.has(write) && reply.at > since,
        )
      )
        await client.sleep(deadline - LAST_LOOKS - client.now);
    }
  }

  #isConfirmed(write: Exchange): boolean {
    // `Changes` has judged these.
    if (write.kind !== undefined || write.possibleUpdate !== undefined) return true;
    return this.#forms.confirms(write) || this.#forms.claimsSuccess(write);
  }

  #isLimited(reply: Exchange | null): boolean {
    if (reply === null) return false;
    return reply.isCut === true || isRateLimit(reply) || this.#isFull(reply);
  }

  /** A list that shows as many entries as it can may have pushed any other out. */
  #isFull(reply: Exchange): boolean {
    return valuesIn(reply) >= (this.client.workload.maxWrites ?? Number.POSITIVE_INFINITY);
  }

  #noteLimit(reply: Exchange): void {
    if (this.#isLimited(reply)) this.#limited = reply;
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
      // The search stops at a write that stays away, so a refused one would hide all later ones.
      if (absent.has(write) && !this.#isConfirmed(write)) return false;
      if (marker === undefined) return write.server === server && write.kind !== "delete";
      const holders = this.#holdersOf(write);
      return holders.length === 0 ? !this.#isKept(write) : holders.includes(witness);
    });
    const list = client.readsList && wanted[0] ? await client.read(server, wanted[0]) : null;
    while (wanted.length > 0) {
      const batch = wanted.splice(0, list === null ? READS_AT_ONCE : wanted.length);
      const replies = await Promise.all(
        batch.map(async (write) => [write, list ?? (await this.#read(server, write))] as const),
      );
      for (const [write, reply] of replies) {
        const states = write.kind === "delete" ? [] : [write, write.possibleUpdate ?? write];
        if (states.some(({ value }) => shows(reply, value))) {
          found.add(write);
          if (write.kind === undefined) this.#forms.learn(write, circumstancesOf(client, write));
        } else this.#noteLimit(reply);
      }
      const misses = replies.filter(([write]) => !found.has(write));
      if (misses.length === 0) continue;
      // The server may have restarted since it showed the marker.
      if (marker === undefined || !shows(list ?? (await client.read(server, marker)), marker.value))
        return;
      const wasKnown = misses.some(([write]) => absent.has(write));
      for (const [write, reply] of misses) {
        if (write.kind === "delete" && !shows(reply, write.value)) {
          if (client.reflects(reply, write)) found.add(write);
          continue;
        }
        if (!ANSWERS.includes(reply.outcome)) continue;
        // An error is the right reply to a read of a damaged record.
        if (reply.outcome === "error" && this.#isDamaged(witness)) continue;
        if (isEvasive(reply) || this.#isFull(reply)) continue;
        absent.set(write, { since: absent.get(write)?.since ?? reply.at, reply });
      }
      if (wasKnown) return;
    }
  }

  /** A read may look for one value only, so an update that may have happened needs its own. */
  #read(server: Server, write: Exchange): Promise<Exchange> {
    const { possibleUpdate, value } = write;
    const first = this.client.read(server, write);
    if (possibleUpdate === undefined) return first;
    return first.then((reply) =>
      shows(reply, value) || !ANSWERS.includes(reply.outcome)
        ? reply
        : this.client.read(server, possibleUpdate),
    );
  }

  #isKept(write: Exchange): boolean {
    const has = ({ found }: Witness): boolean => found.has(write);
    const holders = this.#holdersOf(write);
    // A server that never had the key lacks it too.
    if (write.kind === "delete" && holders.length === 0) return this.#current.every(has);
    if (holders.length === 0) return [...this.#witnesses.values()].some(has);
    const isExcused = (each: Witness): boolean => this.#isDamaged(each) && !each.absent.has(write);
    return holders.some(has) && holders.every((each) => has(each) || isExcused(each));
  }

  /** Such a server may be down or refuse requests, but what it serves must be right. */
  #isDamaged({ server }: Witness): boolean {
    return this.client.excuses.damaged.has(server.host);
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

  /** The servers that reply, but show no new write and have no contact with those that do. */
  #idleServers(): IdleServer[] {
    const replies = new Map<string, Exchange>();
    for (const { server, last } of this.#witnesses.values()) {
      if (last === null || last.outcome === "silent" || last.outcome === "closed") continue;
      if (!this.#isLimited(last) && !this.client.excuses.has(server.host))
        replies.set(server.host, last);
    }
    const serving = this.#current.map(({ server }) => server.host);
    const idle = this.#contacts.idleAmong([...replies.keys()], serving);
    return [...replies]
      .filter(([host]) => idle.includes(host))
      .map(([host, reply]) => ({ host, evidence: this.client.describe(reply) }))
      .sort((a, b) => (a.host < b.host ? -1 : 1));
  }

  #limit(): Pick<NoLoss, "limit" | "room"> {
    const { client, writes } = this;
    if (this.#limited === null) return {};
    return {
      limit: describeLimit(client, this.#limited),
      ...(isRateLimit(this.#limited) && { room: roomUnderRateLimit(writes.length) }),
    };
  }

  #lastReplyOf(blamed: readonly Witness[]): Pick<Unavailable, "lastReply"> {
    const { client } = this;
    const last = blamed.at(-1)?.last;
    this.blamedReply = last ?? undefined;
    if (!last || last.outcome === "silent" || last.outcome === "closed") return {};
    return { lastReply: client.quote(last) };
  }

  #result(): WritesAudit {
    const all = [...this.#witnesses.values()];
    const behind = all.filter((each) => each.markers.size === 0 && !this.#isDamaged(each));
    const silent = behind.filter(({ last }) => (last?.outcome ?? "silent") === "silent");
    const unavailable = (what: string, blamed: readonly Witness[]): WritesAudit => ({
      outcome: "unavailable",
      detail: `${what} after the faults (${blamed.flatMap(({ last }) => (last ? this.client.describe(last) : [])).join("; ") || "no port is open"})`,
      servers: blamed.map(({ server }) => server.host),
      ...this.#lastReplyOf(blamed),
    });
    const limit = this.#limit();
    const removed = this.client.servers.length - this.client.members.length;
    if (removed > 0 && all.length === 0) {
      const detail = "operate has removed all servers";
      return { outcome: "unknown", detail, limit: detail, servers: [] };
    }
    if (this.#current.length === 0 && all.some(({ last }) => this.#isLimited(last)))
      return { outcome: "unknown", detail: "no new write was read back", servers: [], ...limit };
    if (this.#current.length === 0)
      return unavailable("no new write could be made and read back", all);
    // By number, because a standby may listen only while it leads.
    const closed = behind.filter(({ last }) => last?.outcome === "closed");
    if (closed.length > 0 && all.length - closed.length < this.listening - removed)
      return unavailable("a server did not listen again", closed);
    const unseen = this.writes.filter((write) => !this.#isKept(write));
    const missing = unseen.filter((write) => this.#isConfirmed(write));
    const unconfirmed = unseen.filter((write) => !this.#isConfirmed(write));
    const confirmed = this.writes.length - unconfirmed.length;
    for (const write of missing) {
      const proof = this.#proofOfLoss(write);
      if (proof === undefined) continue;
      const { server, at, kind = "write" } = write;
      const request = this.client.hide(write.request);
      const owners = silent.filter((each) => each.server === server);
      if (owners.length > 0)
        return unavailable(
          `${server.host}, which alone may have "${request}", did not reply`,
          owners,
        );
      const others =
        missing.length === 1
          ? ""
          : `; ${missing.length - 1} more of ${confirmed} were not ${this.client.changeKinds.length > 0 ? "kept" : "found"}`;
      const before = `, although the ${kind} got ${this.client.quote(write)}`;
      const cause = this.client.pods?.causes.whyLost(write.value, at);
      return {
        ...(cause && { cause }),
        outcome: "lost",
        detail: `the ${kind} "${request}", which ${hostOf(write)} confirmed at ${formatTime(at).trim()}, was ${kind === "delete" ? "undone" : "lost"}`,
        evidence: `${this.client.describe(proof)}${before}${others}`,
        servers: [...new Set([hostOf(write), hostOf(proof)])],
        request,
      };
    }
    const servers = silent.map(({ server }) => server.host);
    const detail = `${confirmed - missing.length} of ${confirmed} confirmed writes were read back`;
    const unclear = unconfirmed.find((write) => !reportsFailure(write));
    const idle = this.#idleServers();
    const isKept = missing.length === 0 && confirmed > 0;
    return {
      outcome: isKept ? "kept" : "unknown",
      detail,
      servers,
      ...(idle.length > 0 && { idle }),
      ...(!isKept && limit),
      ...(unconfirmed.length > 0 && { unconfirmed: unconfirmed.length }),
      ...(unclear && { unclear: this.client.describe(unclear) }),
    };
  }
}

function describeLimit(client: Client, reply: Exchange): string {
  if (!reply.isCut && !isRateLimit(reply))
    return `the reply to "${client.hide(reply.request)}" was a full page; read one entry at a time`;
  return reply.isCut
    ? `the reply to "${client.hide(reply.request)}" has more than ${REPLY_BYTES_MAX / 2 ** 20} MB; read one {key} at a time`
    : `the client hit a rate limit (${client.describe(reply)}); raise the limit for the check`;
}
