import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { AuditResult, IdleServer, Lack, Room } from "../../sim/runs/index.js";
import { dependenciesOf } from "../../sim/scenario/index.js";
import { problemOfCalmWrites } from "./calm-writes.js";
import { type Client, hostOf } from "./client.js";
import { Contacts } from "./contacts.js";
import type { Exchange, Server } from "./exchange.js";
import { Forms, reportsFailure } from "./forms.js";
import type { Lives } from "./lives.js";
import { namesIn } from "./names.js";
import { Peers } from "./peers.js";
import { problemOfPorts } from "./ports.js";
import {
  isDenial,
  isForeign,
  isHttpInsteadOfRedis,
  isRateLimit,
  leadsToPage,
  replyText,
  shows,
} from "./protocols.js";
import { roomUnderRateLimit, valuesIn } from "./room.js";
import { needsHelp, PATIENCE, settle, unfit } from "./unfit.js";

/** More than a run writes, so that a list which is cut into pages shows now, and is not taken for a loss. */
const LIST_LENGTH = 400;
/** A write that no server shows for so long may have been refused in words that we do not know. */
const SHOWN_WITHIN: Micros = 10 * SECOND;
/** Between the writes that look for idle servers. They must be enough to reach each shard behind a router. */
const WRITE_PAUSE: Micros = SECOND / 4;

/** A list is read after each of so many writes, because the last page of a forum may be short. Then it is read at each doubling. */
const FIRST_PAGES = 32;
/** A read that shows fewer entries has no pages, but ignores the key or loses writes. */
const PAGE_MIN = 5;
/** After so many equal refusals of a write, the client tries less often. A page with a stack trace can take a second of CPU. */
const REFUSALS = { equal: 3, pause: 8 * SECOND } as const;

/** Finds out whether the servers and the requests work at all, in a run without faults. */
export class FirstRun {
  readonly #writes = new Map<Server, Exchange>();
  readonly #changes: Exchange[] = [];
  readonly #reads = new Map<Server, Exchange>();
  #readyAt: Micros | undefined;
  #room: Room | undefined;
  readonly #peers: Peers | null;

  constructor(
    private readonly client: Client,
    private readonly lives: Lives,
  ) {
    // A node of Kubernetes is no server, and a pod may move to another one.
    this.#peers = client.pods === undefined ? new Peers(client, lives) : null;
  }

  get #deadline(): Micros {
    return this.client.startTime + PATIENCE;
  }

  /** The detail of an unfit service has what is wrong and the evidence, in lines. */
  async run(): Promise<AuditResult> {
    const { client, lives } = this;
    await settle(client, lives);
    let [replies, equal] = ["", 0];
    for (
      ;
      ;
      await client.sleep(
        equal < REFUSALS.equal ? SECOND : Math.min(REFUSALS.pause, this.#deadline - client.now),
      )
    ) {
      await Promise.all(client.servers.map((server) => this.#try(server)));
      const problem = this.#problemOfServers();
      const refusals = [...this.#writes.values()].map(kindOfRefusal);
      equal =
        refusals.length > 0 && refusals.every(Boolean) && `${refusals}` === replies ? equal + 1 : 1;
      replies = `${refusals}`;
      if (problem !== null && client.now < this.#deadline && !needsHelp(client, lives)) continue;
      const contacts = new Contacts(client);
      const found = problem ?? (await this.#problemOfRequests());
      if (found === null)
        return this.#unlessUnsteady(this.#ready(await this.#idleServers(contacts)));
      const exchanges = [...this.#writes.values(), ...this.#reads.values()];
      const cause = exchanges.some(isRateLimit)
        ? "the client hits a rate limit; raise it for the check"
        : found;
      const hasReplied = exchanges.some(
        ({ outcome }) => outcome !== "closed" && outcome !== "silent",
      );
      const sentence = `Even without faults, ${cause}.`;
      return unfit(lives, sentence, this.#evidence(), hasReplied, this.#lackIn(exchanges));
    }
  }

  /** The survey comes first, so that these writes do not change it. */
  async #unlessUnsteady(ready: AuditResult): Promise<AuditResult> {
    const { client, lives } = this;
    const [write] = this.#confirmed;
    const hasRoom = this.#room === undefined && client.workload.maxWrites === undefined;
    const problem =
      write && hasRoom ? await problemOfCalmWrites(client, lives, write.server) : null;
    if (problem === null) return ready;
    const evidence = problem.failed.slice(0, 1).map((reply) => client.describe(reply));
    return unfit(lives, `Even without faults, ${problem.cause}.`, evidence, true);
  }

  #lackIn(exchanges: readonly Exchange[]): Lack | undefined {
    if (exchanges.some(isForeign)) return "client";
    if (this.client.replay !== undefined) return undefined;
    const isDenied = exchanges.some((reply) => isDenial(reply) || leadsToPage(reply));
    const hasLogin = this.client.workload.setup?.some((step) => !step.startsWith("GET "));
    return isDenied && !hasLogin ? "setup" : undefined;
  }

  #ready(idle: readonly IdleServer[]): AuditResult {
    const serving = [...new Set(this.client.servers.map(({ host }) => host))];
    const peers = this.#peers?.hosts ?? [];
    const { network, process } = this.client;
    const { scenario } = process.run.simulation;
    const unused = dependenciesOf(scenario).filter((host) => !network.hasPeer(host));
    return {
      outcome: "ready",
      ...(idle.length > 0 && { idle }),
      serving,
      readyAt: this.#readyAt ?? 0,
      ...(peers.length > 0 && { peers }),
      ...(unused.length > 0 && { unused }),
      ...(this.#room && { room: this.#room }),
    };
  }

  /** Keeps writing until each host that listens, on whichever port, has taken part. Returns those that have not. */
  async #idleServers(contacts: Contacts): Promise<IdleServer[]> {
    const { client } = this;
    const { duration, allowUntested = [] } = client.process.run.simulation.scenario;
    const end = Math.min(Math.max(PATIENCE, client.now + SHOWN_WITHIN), duration - SHOWN_WITHIN);
    for (; ; await client.sleep(WRITE_PAUSE)) {
      const listening = client.network.openedPorts
        .map(({ host }) => host)
        .filter((host) => this.lives.isRunning(host) && !allowUntested.includes(host));
      // After a redirect, two servers have had a part in the read.
      const serving = [...this.#reads]
        .filter(([server]) => this.#serves(server))
        .flatMap(([server, read]) => [server.host, hostOf(read)]);
      const idle = contacts.idleAmong(listening, serving);
      if (idle.length === 0 || client.now >= end) return idle.map((host) => this.#idleServer(host));
      await Promise.all([
        ...this.#confirmed.map(({ server }) => client.write(server)),
        ...client.servers.map((server) => this.#try(server)),
      ]);
    }
  }

  #idleServer(host: string): IdleServer {
    const read = [...this.#reads].find(([server]) => server.host === host)?.[1];
    return {
      host,
      evidence: read ? this.client.describe(read) : "it has none of the client's ports",
    };
  }

  async #try(server: Server): Promise<void> {
    if (this.#needsWrite(server)) this.#writes.set(server, await this.client.write(server));
    for (const write of this.#confirmed) {
      this.#readyAt ??= write.at;
      if (!this.#serves(server)) this.#reads.set(server, await this.client.read(server, write));
    }
  }

  #needsWrite(server: Server): boolean {
    const write = this.#writes.get(server);
    if (write?.outcome !== "ok") return true;
    if ([...this.#reads.values()].some((read) => shows(read, write.value))) return false;
    return reportsFailure(write) || this.client.now - write.at >= SHOWN_WITHIN;
  }

  get #confirmed(): Exchange[] {
    return [...this.#writes.values()].filter(({ outcome }) => outcome === "ok");
  }

  #serves(server: Server): boolean {
    const read = this.#reads.get(server);
    return read !== undefined && shows(read, read.value);
  }

  #problemOfServers(): string | null {
    const { servers, network, process } = this.client;
    const { allowUntested = [] } = process.run.simulation.scenario;
    if (this.lives.problem !== null) return this.lives.problem;
    const obstacle = this.client.replay?.obstacle;
    if (obstacle !== undefined && this.#confirmed.length === 0) return obstacle;
    const ofPorts = problemOfPorts(this.client, [...this.#writes.values()]);
    if (ofPorts !== null) return ofPorts;
    if (this.#confirmed.length === 0 && [...this.#writes.values()].some(isForeign))
      return "the client does not speak the server's protocol; choose a port with plain HTTP/1, or bring a driver with --client";
    if (this.#confirmed.length === 0 && [...this.#writes.values()].some(isHttpInsteadOfRedis))
      return "the server speaks HTTP, but a request without a path is a Redis command; add a slash, as in 'PUT /{key} {value}'";
    if (this.#confirmed.length === 0)
      return `no write was confirmed; ${this.#adviceOnLogin(this.#writes) ?? "check the request, and that the servers find each other"}`;
    if (!servers.some((server) => this.#serves(server)))
      return `no write could be read back; ${this.#adviceOnLogin(this.#reads) ?? "check both requests"}`;
    for (const server of servers) {
      const { host, port } = server;
      if (allowUntested.includes(host) || servers.length === 1) continue;
      const replies = [this.#writes.get(server), this.#reads.get(server)];
      if (replies.every((reply) => reply?.outcome === "silent"))
        return `${host} does not answer on port ${port}; check the ports`;
      if (network.hasPeer(host) && (this.#serves(server) || network.vainPortsOf(host).length === 0))
        continue;
      if (!this.#serves(server) || network.vainPortsOf(host).length > 0)
        return `${host} has not joined the other servers; check their addresses, or allow ${host} as untested`;
    }
    return null;
  }

  #adviceOnLogin(latest: ReadonlyMap<Server, Exchange>): string | undefined {
    const { write, headers } = this.client.workload;
    const refusal = [...latest.values()].find((reply) => isDenial(reply) || leadsToPage(reply));
    if (refusal === undefined) return undefined;
    if (!this.client.access.hasReplies || this.client.replay) return undefined;
    if (refusal.status === undefined) return "log in with --setup 'AUTH password'";
    const { session } = refusal;
    if (session === undefined)
      return isDenial(refusal)
        ? `log in with --setup, such as --setup 'POST /login {"user":"demo"}' --header 'Authorization: Bearer {token}'`
        : "for a form, log in or open its page with --setup, such as --setup 'GET /'";
    const lacking = [write, ...headers]
      .flatMap(namesIn)
      .find((name) => name !== "key" && name !== "value" && session.names(name) === undefined);
    return lacking === undefined
      ? "check the setup and both requests"
      : `no reply to the setup has {${lacking}}; use the name of a field in its reply`;
  }

  async #problemOfRequests(): Promise<string | null> {
    const { client } = this;
    const read = [...this.#reads].find(([server]) => this.#serves(server))?.[1];
    const first = this.#confirmed.find(({ value }) => value === read?.value);
    if (read === undefined || first === undefined) throw new Error("no server has shown a write");
    const echo = await client.read(read.server, { ...first, ...client.newEntry() });
    this.#reads.set(read.server, echo);
    if (shows(echo, echo.value))
      return "a read shows a value that was never written, so no loss could show; take {value} out of it";
    const forms = new Forms();
    forms.learn(first, "calm");
    let last = first;
    // With names from replies, only a second write shows whether the read is of a list.
    const isList = (): boolean =>
      client.readsList ||
      (client.requests.usesReplies &&
        client.requests.readOf(first) === client.requests.readOf(last));
    const { maxWrites = LIST_LENGTH + 1 } = client.workload;
    let shownMax = 1;
    for (
      let count = 2;
      count <= (isList() ? maxWrites : 2) && client.now < this.#deadline;
      count++
    ) {
      const write = await client.write(first.server);
      if (isRateLimit(write)) return this.#limit(roomUnderRateLimit(count - 1));
      if (!forms.confirms(write)) continue;
      last = write;
      const isDue =
        count <= FIRST_PAGES || Number.isInteger(Math.log2(count)) || count === maxWrites;
      if (!isList() || !isDue) continue;
      const list = await client.read(read.server, write);
      if (isRateLimit(list)) return this.#limit(roomUnderRateLimit(count));
      shownMax = Math.max(shownMax, valuesIn(list));
      if (
        shownMax < PAGE_MIN ||
        list.outcome !== "ok" ||
        [first, last].every(({ value }) => shows(list, value))
      )
        continue;
      // A replica that lags lacks the newest too, but only for a while.
      if (shows(list, first.value) && (await this.#waitFor(read.server, last, PATIENCE / 6)))
        continue;
      if (client.workload.maxWrites !== undefined) return null;
      return this.#limit({
        maxWrites: shownMax,
        reason: `the read shows only ${shownMax} entries`,
      });
    }
    // The newest comes first, because a server that lags still has the oldest.
    for (const write of [last, first]) {
      if (await this.#waitFor(read.server, write)) continue;
      const advice = isList()
        ? "give both requests a {key}, or read a whole list that has no pages"
        : "either the servers lose writes in normal operation, or they ignore the key in these requests";
      return `the read does not show the confirmed ${write.value} after several writes; ${advice}`;
    }
    return this.#problemOfChanges(read.server, first, last);
  }

  #limit(room: Room): null {
    if (this.client.workload.maxWrites === undefined) this.#room = room;
    return null;
  }

  /** @param other - a write that the changes must leave alone */
  async #problemOfChanges(
    server: Server,
    write: Exchange,
    other: Exchange,
  ): Promise<string | null> {
    const { client } = this;
    let { value } = write;
    for (const kind of client.changeKinds) {
      const entry = { ...write, value };
      const change = await client.change(kind, entry, await client.read(write.server, entry));
      this.#changes.push(change);
      if (change.outcome !== "ok" || reportsFailure(change))
        return `the ${kind} was not confirmed; check its request`;
      if (!(await this.#waitFor(server, change)))
        return `the read does not show the effect of the ${kind}; check both requests`;
      if (other !== write && !(await this.#waitFor(server, other)))
        return `the ${kind} also changes other entries; give it a {key} or an id`;
      value = change.value;
    }
    return null;
  }

  async #waitFor(server: Server, write: Exchange, patience = PATIENCE / 2): Promise<boolean> {
    const { client } = this;
    for (const end = client.now + patience; client.now < end; await client.sleep(SECOND)) {
      const read = await client.read(server, write);
      this.#reads.set(server, read);
      if (client.reflects(read, write)) return true;
    }
    return false;
  }

  #evidence(): string[] {
    const { workload, requests } = this.client;
    const setups = [...requests.setups.values()].flat();
    const exchanges = [
      ...setups,
      ...this.#writes.values(),
      ...this.#changes,
      ...this.#reads.values(),
    ].map((exchange) => this.client.describe(exchange));
    const unsent = `"${this.client.hide(workload.write)}" could not be sent to port ${workload.ports.join(", ")}`;
    return exchanges.length > 0 ? exchanges : [unsent];
  }
}

/** The status of a refusal, or the beginning of an error of Redis. Undefined for any other reply. */
function kindOfRefusal(reply: Exchange): string | undefined {
  if (reply.outcome !== "error" && reply.outcome !== "missing") return undefined;
  return replyText(reply).slice(0, 4);
}
