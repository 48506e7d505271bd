import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { AuthorityRewriter, headerField } from "./authority.js";
import { PingPolicy } from "./keepalive.js";

/** Time between the end of a response and the end of its connection, ms; lets the client read first, as in Go. */
const LINGER_MS = 500;

/** Header of HTTP/2 requests with the client's address, because grpc-js doesn't know it. The last value counts. */
export const ADDRESS_HEADER = "orrery-client";

/** The first bytes of every HTTP/2 connection. No HTTP/1.1 request starts with them. */
const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/**
 * A client's connection that can be frozen, as if the server's process were stopped or the network cut. While it is
 * frozen, received data stays in the socket, and everything that the server sends or closes is held back.
 */
export class ClientConnection extends Duplex {
  /** The client's end of the connection, `127.0.0.1:PORT`. */
  readonly address: string;
  readonly #socket: Socket;
  readonly #held: (() => void)[] = [];
  #frozen = false;
  /** Called with the protocol; null once that is known. */
  #detected: ((isHttp2: boolean) => void) | null;
  #begun: Buffer = Buffer.alloc(0);
  #http2: { readonly headers: AuthorityRewriter; readonly pings: PingPolicy } | null = null;

  /** @param detected - called once with the protocol, before any data can be read; without it the protocol is HTTP/1.1 */
  constructor(socket: Socket, detected: ((isHttp2: boolean) => void) | null = null) {
    super();
    this.#socket = socket;
    this.#detected = detected;
    this.address = `${socket.remoteAddress ?? ""}:${socket.remotePort ?? ""}`;
    socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    socket.on("end", () => {
      this.push(null);
      if (this.#detected !== null) this.end();
    });
    socket.on("close", () => this.destroy());
    // "close" follows. An error event of this stream would have to be handled by each protocol.
    socket.on("error", () => {});
  }

  /** Freezes the connection, or resumes it with everything that was held back. */
  freeze(frozen: boolean): void {
    this.#frozen = frozen;
    if (frozen) {
      this.#socket.pause();
      return;
    }
    for (const task of this.#held.splice(0)) task();
    this.#socket.resume();
  }

  /** Closes the connection after all data was sent. Node's HTTP server calls this as on a socket. */
  destroySoon(): void {
    this.resume();
    this.end(() => void setTimeout(() => this.destroy(), LINGER_MS).unref());
  }

  override _read(): void {
    if (!this.#frozen) this.#socket.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#whenThawed(() => {
      this.#gather();
      const isRead = this.#socket.write(chunk);
      this.#http2?.pings.sent(chunk);
      if (isRead) done();
      else this.#socket.once("drain", done);
    });
  }

  override _final(done: () => void): void {
    this.#whenThawed(() => this.#socket.end(() => done()));
  }

  override _destroy(_error: Error | null, done: () => void): void {
    this.#whenThawed(() => this.#socket.destroy());
    done();
  }

  #receive(chunk: Buffer): void {
    let received = chunk;
    if (this.#detected !== null) {
      received = Buffer.concat([this.#begun, chunk]);
      this.#begun = received;
      const isHttp2 = received.toString("latin1", 0, PREFACE.length) === PREFACE;
      if (!isHttp2 && PREFACE.startsWith(received.toString("latin1"))) return;
      const detected = this.#detected;
      this.#detected = null;
      if (isHttp2) this.#http2 = this.#filters();
      detected(isHttp2);
    }
    const data = this.#http2?.headers.pass(received) ?? received;
    if ((data.length > 0 && !this.push(data)) || this.#frozen) this.#socket.pause();
  }

  #filters() {
    const pings = new PingPolicy((goaway) => this.#socket.end(goaway, () => this.destroySoon()));
    const added = headerField(ADDRESS_HEADER, this.address);
    return { pings, headers: new AuthorityRewriter((frame) => pings.received(frame), added) };
  }

  /** Sends everything that is written in one turn of the event loop at once; HTTP/2 writes each frame by itself. */
  #gather(): void {
    if (this.#socket.writableCorked > 0) return;
    this.#socket.cork();
    setImmediate(() => this.#socket.uncork());
  }

  #whenThawed(task: () => void): void {
    if (this.#frozen) this.#held.push(task);
    else task();
  }
}
