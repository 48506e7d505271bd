import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import type { Duplex } from "node:stream";
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { LOOPBACK } from "../../../../sim/programs/net/index.js";
import type { Client, Sender, Server } from "../../../client/index.js";
import { type Reply, SILENCE } from "../../../client/index.js";
import { type Call, sendCall } from "./call.js";

/** Does what belongs to one call. `send` gives null if the reply stays open. */
type Around = (call: Call, send: () => Promise<Reply | null>) => Promise<void>;

/** A long poll would keep all later requests waiting. */
const OPEN_AFTER: Micros = 10 * SECOND;
/** These belong to one connection, or would leave a reply unreadable or empty. */
export const DROPPED =
  /^(?:connection|keep-alive|upgrade|http2-settings|transfer-encoding|expect|accept-encoding|if-none-match|if-modified-since)$/;

/** Stands between the programs on the client's host and the servers. */
export class Recorder {
  /** What was passed on without being recorded, in sentences. */
  readonly gaps = new Set<string>();
  calls = 0;
  latestAt: Micros;
  /** What `around` has thrown. Nothing is passed on after it. */
  failure: { readonly error: unknown } | null = null;
  #queue: Promise<void> = Promise.resolve();
  /** Nothing is passed on once this is set. */
  isClosed = false;
  servers: readonly Server[] = [];
  /** By `host:port`, the recorder's port for that server. */
  readonly #ports = new Map<string, number>();

  constructor(
    readonly client: Client,
    private readonly around: Around,
  ) {
    this.latestAt = client.now;
  }

  /** Its ports are chosen by the kernel, so that nothing takes it for one of the servers. */
  async listen(servers: readonly Server[]): Promise<void> {
    const { network, process: own } = this.client;
    this.servers = servers;
    for (const server of servers) {
      const listener = createServer((incoming, response) => this.#take(server, incoming, response))
        .on("upgrade", (incoming, socket, head) => this.#upgrade(server, incoming, socket, head))
        .on("clientError", (error: NodeJS.ErrnoException, socket) => {
          if (error.code?.startsWith("HPE_") && error.code !== "HPE_INVALID_EOF_STATE")
            this.gaps.add(`port ${server.port} got TLS or HTTP/2, which was not passed on`);
          socket.destroy();
        });
      await new Promise<void>((done) => listener.listen(0, done));
      this.#ports.set(`${server.host}:${server.port}`, (listener.address() as AddressInfo).port);
    }
    network.divert = (process, { node, port }) => {
      const to = this.#ports.get(`${own.run.simulation.name(node)}:${port}`);
      const isOfCommand = process.node === own.node && process !== own;
      return isOfCommand && to !== undefined ? { node: own.node, ip: LOOPBACK, port: to } : null;
    };
  }

  /** A client whose own requests are recorded. */
  get sender(): Sender {
    const { client } = this;
    return {
      process: client.process,
      workload: client.workload,
      get now() {
        return client.now;
      },
      servers: client.servers,
      sleep: (time) => client.sleep(time),
      send: ({ host, port }, line, headers) => {
        const own = this.#ports.get(`${host}:${port}`);
        if (own === undefined) return client.send({ host, port }, line, headers);
        const to = { host: client.process.host, port: own };
        return client.send(to, line, [`host: localhost:${port}`, ...headers]);
      },
      target: (from, reply) => client.target(from, reply),
      reflects: (read, write) => client.reflects(read, write),
    };
  }

  /** Records a call of the client itself. */
  async send(call: Call): Promise<Reply> {
    let reply = SILENCE;
    await this.around(call, async () => {
      reply = await sendCall(call);
      return reply;
    });
    return reply;
  }

  /** Waits for the calls under way. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.#queue;
    if (this.failure !== null) throw this.failure.error;
  }

  #take(server: Server, incoming: IncomingMessage, response: ServerResponse): void {
    const parts: Buffer[] = [];
    const { method = "GET", url = "/" } = incoming;
    const kept = Object.entries(incoming.headers).filter(([name]) => !DROPPED.test(name));
    incoming.on("error", () => {}).on("data", (part: Buffer) => parts.push(part));
    incoming.on("end", () => {
      if (this.isClosed) return void response.destroy();
      const headers = Object.fromEntries(kept);
      const call = { server, method, url, headers, body: Buffer.concat(parts) };
      this.#queue = this.#queue.then(() => this.#pass(call, response));
    });
  }

  async #pass(call: Call, response: ServerResponse): Promise<void> {
    if (this.failure !== null) return void response.destroy();
    // The command may change the database as soon as it has its reply, so that waits until the rows are read.
    let release = (): void => {};
    const released = new Promise<void>((done) => (release = done));
    const later = (work: () => unknown): void => void released.then(work);
    const send = (): Promise<Reply | null> =>
      new Promise((done) => {
        void this.client.sleep(OPEN_AFTER).then(() => done(null));
        void sendCall(call, (reply) => {
          if (/event-stream/.test(reply.headers["content-type"] ?? "")) done(null);
          later(() => response.writeHead(reply.statusCode ?? 0, reply.headers).flushHeaders());
          reply.on("data", (part: Buffer) => later(() => response.write(part)));
        }).then((reply) => {
          later(() => (reply.headers === undefined ? response.destroy() : response.end()));
          done(reply);
        });
      });
    this.calls++;
    try {
      await this.around(call, send);
    } catch (error) {
      this.failure = { error };
      response.destroy();
    }
    this.latestAt = this.client.now;
    release();
  }

  #upgrade({ host, port }: Server, incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { method, url = "/", rawHeaders, headers } = incoming;
    const lines = rawHeaders.map((each, i) => (i % 2 === 0 ? `${each}: ` : `${each}\r\n`));
    const peer = connect(port, host);
    this.gaps.add(`${url.replace(/\?.*/s, "")} was upgraded to ${headers.upgrade}, and not tested`);
    peer.write(`${method} ${url} HTTP/1.1\r\n${lines.join("")}\r\n`, "latin1");
    peer.write(head);
    socket.on("error", () => peer.destroy()).pipe(peer);
    peer.on("error", () => socket.destroy()).pipe(socket);
  }
}
