import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { resetSocket } from "../../adapters/protocols/etcd/index.js";

const LOOPBACK = "127.0.0.1";

/**
 * `stalled`: nothing gets through, and all of it arrives later, as TCP sends it again. `deaf`: the same for replies
 * only. `refusing`: every connection is reset.
 */
export type LineState = "open" | "stalled" | "deaf" | "refusing";

type Direction = "request" | "reply";

/** The network between one copy and the members: a port for each member, which forwards to that member. */
export class Line {
  /** Connections that the copy has made. */
  connections = 0;
  /** When data last went to a member, on the clock of `performance`. */
  sentAtMs = 0;

  readonly #servers: readonly Server[];
  readonly #sockets = new Set<Socket>();
  #held: { readonly direction: Direction; readonly task: () => void }[] = [];
  #state: LineState = "open";

  private constructor(memberPorts: readonly number[]) {
    const options = { allowHalfOpen: true, noDelay: true };
    this.#servers = memberPorts.map((port) =>
      createServer(options, (client) => this.#accept(client, port)).listen(0, LOOPBACK),
    );
  }

  static async open(memberPorts: readonly number[]): Promise<Line> {
    const line = new Line(memberPorts);
    await Promise.all(line.#servers.map((server) => once(server, "listening")));
    return line;
  }

  /** `127.0.0.1:PORT` for each member. */
  get endpoints(): readonly string[] {
    return this.#servers.map((server) => `${LOOPBACK}:${(server.address() as AddressInfo).port}`);
  }

  set(state: LineState): void {
    this.#state = state;
    if (state === "refusing") this.reset();
    for (const { direction, task } of this.#held.splice(0)) this.#pass(direction, task);
  }

  /** Resets all connections. Data that was held back is lost. */
  reset(): void {
    this.#held = [];
    for (const socket of this.#sockets) resetSocket(socket);
  }

  close(): void {
    this.reset();
    for (const server of this.#servers) server.close();
  }

  #accept(client: Socket, port: number): void {
    this.connections++;
    this.#keep(client);
    if (this.#state === "refusing") resetSocket(client);
    this.#pass("request", () => {
      if (client.destroyed) return;
      const member = connect({ host: LOOPBACK, port, allowHalfOpen: true, noDelay: true });
      this.#keep(member);
      this.#forward(client, member, "request");
      this.#forward(member, client, "reply");
    });
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("error", () => {}).on("close", () => this.#sockets.delete(socket));
  }

  #forward(from: Socket, to: Socket, direction: Direction): void {
    from.on("data", (chunk) => {
      from.pause();
      this.#pass(direction, () => {
        if (direction === "request") this.sentAtMs = performance.now();
        to.write(chunk, () => from.resume());
      });
    });
    from.on("end", () => this.#pass(direction, () => to.end()));
    from.on("error", () => this.#pass(direction, () => resetSocket(to)));
  }

  #pass(direction: Direction, task: () => void): void {
    const isHeld = this.#state === "stalled" || (this.#state === "deaf" && direction === "reply");
    if (isHeld) this.#held.push({ direction, task });
    else task();
  }
}
