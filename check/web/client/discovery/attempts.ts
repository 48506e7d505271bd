/** Sends guesses to one server, and decides whether a pair of requests keeps values. */
import { SECOND } from "../../../../core/kernel/index.js";
import { type FoundRequests, purposeOf } from "../../../../sim/scenario/index.js";
import type { Client, Exchange, Lives, Sender, Server } from "../../../client/index.js";
import {
  hasStatusBetween,
  isFromApplication,
  lacksDatabase,
  lacksTable,
  type Reply,
  Requests,
  shows,
} from "../../../client/index.js";

/** What precedes each request. */
export type Login = Pick<FoundRequests, "setup" | "headers">;
export type Pair = Omit<FoundRequests, "servers">;

/** Most guesses cost a few milliseconds, and a page of a framework in development a tenth of a second. */
const REQUESTS_MAX = 900;
/** A guess may end a server, or leave it without a reply, and each such guess takes seconds. */
const SILENCES_MAX = 12;
/** For a restart. */
const WAITS_MAX = 15;

/** Higher than each real status, so that a missing reply counts as a failure of the server. */
const NO_STATUS = 999;

export const statusOf = ({ status }: Reply): number => status ?? NO_STATUS;

export class Attempts {
  speaksRedis = false;
  /** The status of its reply to `GET /`. */
  greeting = 0;
  requests = 0;
  /** Whether only a proxy has replied so far, as it does while the application behind it starts. */
  isOnlyProxy = false;
  /** A guess that has made the server fail, with the reply. */
  failure: string | undefined;
  #silences = 0;
  #needsMigration = false;

  constructor(
    readonly client: Client,
    private readonly lives: Lives,
    readonly server: Server,
  ) {}

  /** Whether the server speaks a protocol for which there are guesses. */
  async greet(): Promise<boolean> {
    const ping = await this.client.send(this.server, "GET /", []);
    this.greeting = statusOf(ping);
    this.isOnlyProxy = this.greeting < NO_STATUS && !isFromApplication(ping);
    if (this.greeting < NO_STATUS) return true;
    // Redis drops a connection that sends it HTTP.
    const pong = await this.client.send(this.server, "PING", []);
    this.speaksRedis = /^(?:\+PONG|-NOAUTH)/.test(pong.body);
    return this.speaksRedis;
  }

  /** Whether no more guesses are sent. */
  get isOver(): boolean {
    return (
      this.requests >= REQUESTS_MAX ||
      this.#silences >= SILENCES_MAX ||
      this.#needsMigration ||
      lacksDatabase(this.client, this.lives)
    );
  }

  /** A visitor with cookies and tokens of its own. */
  visitor(login: Login, pair: Partial<Pair> = {}): Requests {
    const { client } = this;
    const sender: Sender = {
      process: client.process,
      workload: {
        ...client.workload,
        ...pair,
        setup: [...login.setup],
        headers: [...login.headers],
      },
      get now() {
        return client.now;
      },
      servers: [this.server],
      sleep: (time) => client.sleep(time),
      send: (server, line, headers) => this.#send(server, line, headers),
      target: (from, reply) => client.target(from, reply),
      reflects: (read, write) => client.reflects(read, write),
    };
    return new Requests(sender);
  }

  async #send(server: Server, line: string, headers: readonly string[]): Promise<Reply> {
    const { client } = this;
    if (this.isOver) return { outcome: "closed", body: "no request, because too many were tried" };
    this.requests++;
    const began = client.now;
    let reply = await client.send(server, line, headers);
    const isUnanswered = reply.outcome === "silent" || reply.outcome === "closed";
    for (let waits = 0; reply.outcome === "closed" && waits < WAITS_MAX; waits++)
      reply = await client.sleep(SECOND).then(() => client.send(server, line, headers));
    if (isFromApplication(reply)) this.isOnlyProxy = false;
    // A server in Go hangs up after a panic, and serves the next request at once.
    if (isUnanswered && client.now - began >= SECOND) this.#silences++;
    // The page for such a failure can cost a second, and each further guess would get it.
    const { hasMigration } = purposeOf(client.workload, "first-run")?.discovery ?? {};
    if (hasMigration && hasStatusBetween(reply, 500, 599))
      this.#needsMigration = lacksTable(this.lives);
    return reply;
  }

  /** Remembers the first write at which the server has failed. It leaves out the guessed fields, of which there can be dozens. */
  consider(write: Exchange): void {
    if (statusOf(write) < 500 || this.isOver) return;
    const request = this.client.hide(write.request.split(" ", 2).join(" "));
    this.failure ??= `the guess "${request}" got ${this.client.quote(write)}`;
  }

  /** Returns the pair if a new visitor reads back two values, also a second time. That rules out an echo, a flash message and a setting. */
  async verified(pair: Pair, visitor: Requests = this.visitor(pair, pair)): Promise<Pair | null> {
    const { client, server } = this;
    const writes: Exchange[] = [];
    for (const entry of [client.newEntry(), client.newEntry()]) {
      const write = await visitor.write(server, entry);
      if (write.outcome !== "ok") return null;
      writes.push(write);
    }
    for (const write of [...writes, ...writes.slice(-1)])
      if (!shows(await visitor.read(server, write), write.value)) return null;
    const unwritten = { ...writes[0], ...client.newEntry() };
    return shows(await visitor.read(server, unwritten), unwritten.value) ? null : pair;
  }
}
