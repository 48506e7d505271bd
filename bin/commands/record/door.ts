/** Serves the simulated application on the real loopback, and keeps the requests with their replies. */

import { isUtf8 } from "node:buffer";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type Server,
  type ServerResponse,
} from "node:http";
import type { AddressInfo } from "node:net";
import { Duplex } from "node:stream";
import { BroadcastChannel } from "node:worker_threads";
import { foreignName, foreignOrigin } from "../../../adapters/protocols/web/index.js";
import {
  type DoorMessage,
  DROPPED,
  type HarEntry,
  isAsset,
} from "../../../check/web/client/index.js";

interface Hooks {
  /** Called after each start of the application, whose databases are then empty. */
  onOpen(urls: readonly string[]): void;
  /** Also called if the application has hung up without a reply. */
  onReply(entry: HarEntry): void;
}

const pairsOf = (headers: IncomingHttpHeaders): { name: string; value: string }[] =>
  Object.entries(headers).flatMap(([name, values = []]) =>
    [values].flat().map((value) => ({ name, value })),
  );

function contentOf(
  parts: readonly Buffer[],
  { "content-type": mimeType = "" }: IncomingHttpHeaders,
) {
  const bytes = Buffer.concat(parts);
  const text = isUtf8(bytes)
    ? { text: bytes.toString() }
    : { text: bytes.toString("base64"), encoding: "base64" };
  return { size: bytes.length, mimeType, ...text };
}

export class Door {
  readonly name: string = `orrery-door-${randomUUID()}`;
  /** In the order of their requests. One without a reply is still under way. */
  entries: HarEntry[] = [];
  readonly #channel = new BroadcastChannel(this.name);
  readonly #tunnels = new Map<number, Duplex>();
  readonly #listeners: Server[] = [];
  /** By the application's port, the real one. */
  readonly #ports = new Map<number, number>();
  #lastId = 0;

  constructor(private readonly hooks: Hooks) {
    this.#channel.onmessage = (event) => void this.#receive(Object(event).data);
  }

  close(): void {
    this.#channel.close();
    for (const tunnel of this.#tunnels.values()) tunnel.destroy();
    for (const listener of this.#listeners) listener.close().closeAllConnections();
  }

  async #receive(message: DoorMessage): Promise<void> {
    if ("id" in message) return void this.#tunnels.get(message.id)?.push(message.bytes ?? null);
    for (const tunnel of this.#tunnels.values()) tunnel.destroy();
    this.entries = [];
    // Redirects and lists of origins name the application's port, so it is kept if it is free.
    for (const port of message.ports)
      for (let wanted = port; !this.#ports.has(port); wanted = 0) await this.#listen(port, wanted);
    this.hooks.onOpen(message.ports.map((port) => `http://localhost:${this.#ports.get(port)}/`));
  }

  /** A browser tries IPv6 first, so a server of the user's on `::1` would get the visit. */
  async #listen(port: number, wanted: number): Promise<void> {
    const listeners: Server[] = [];
    let own = wanted;
    for (const host of ["127.0.0.1", "::1"]) {
      const listener = createServer((incoming, response) => this.#pass(port, incoming, response));
      listener.on("upgrade", (incoming, socket, head) =>
        this.#upgrade(port, incoming, socket, head),
      );
      try {
        await once(listener.listen(own, host), "listening");
        own = (listener.address() as AddressInfo).port;
        listeners.push(listener);
      } catch (error) {
        if (host === "::1" && Object(error).code !== "EADDRINUSE") continue;
        if (own === 0) throw error;
        for (const each of listeners) each.close();
        return;
      }
    }
    this.#listeners.push(...listeners);
    this.#ports.set(port, own);
  }

  /** A connection to a simulated server. */
  #tunnel(port: number): Duplex {
    const id = ++this.#lastId;
    const tell = (bytes?: Buffer): void => {
      if (this.#listeners.some(({ listening }) => listening))
        this.#channel.postMessage({ id, port, ...(bytes && { bytes: new Uint8Array(bytes) }) });
    };
    const tunnel = new Duplex({
      allowHalfOpen: false,
      read() {},
      write(bytes, _, done) {
        tell(bytes);
        done();
      },
    });
    this.#tunnels.set(id, tunnel);
    return tunnel.on("close", () => {
      this.#tunnels.delete(id);
      tell();
    });
  }

  /** Any page in the user's browser can send requests to the loopback. Only those of the application's own ports pass. */
  #isForeign(incoming: IncomingMessage): boolean {
    const { origin, referer } = incoming.headers;
    const page = /^http:\/\/(?:localhost|127\.0\.0\.1):(\d+)(?:\/|$)/.exec(origin ?? referer ?? "");
    const isOwn = [...this.#ports.values()].includes(Number(page?.[1]));
    return foreignName({}, incoming) !== null || (!isOwn && foreignOrigin({}, incoming) !== null);
  }

  #pass(port: number, incoming: IncomingMessage, response: ServerResponse): void {
    if (this.#isForeign(incoming))
      return void response
        .writeHead(403)
        .end(
          "Orrery serves only the application's own pages. Type its address into the browser.\n",
        );
    const { method = "GET", url = "/" } = incoming;
    const parts: Buffer[] = [];
    incoming.on("error", () => {}).on("data", (part: Buffer) => parts.push(part));
    incoming.on("end", () => {
      const body = Buffer.concat(parts);
      const kept = Object.entries(incoming.headers).filter(([name]) => !DROPPED.test(name));
      const headers = {
        ...Object.fromEntries(kept),
        ...(body.length > 0 && { "content-length": `${body.length}` }),
      };
      const entry: HarEntry & { startedDateTime: string } = {
        startedDateTime: new Date().toISOString(),
        request: {
          method,
          url: `http://${incoming.headers.host}${url}`,
          headers: pairsOf(headers),
          ...(body.length > 0 && { postData: contentOf(parts, headers) }),
        },
        ...(this.#ports.get(port) !== port && { _port: port }),
      };
      this.entries.push(entry);
      const options = { method, path: url, headers, createConnection: () => this.#tunnel(port) };
      const sent = request(options, (reply) => this.#answer(entry, url, reply, response));
      response.on("close", () => response.writableEnded || sent.destroy());
      sent.on("error", () => {
        response.destroy();
        this.hooks.onReply(entry);
      });
      sent.end(body);
    });
  }

  #answer(entry: HarEntry, url: string, reply: IncomingMessage, response: ServerResponse): void {
    const { statusCode: status = 502, headers } = reply;
    const isKept = !isAsset(entry.request.method, url, headers["content-type"] ?? "", status);
    if (!isKept) this.entries = this.entries.filter((each) => each !== entry);
    // A page from the browser's cache would be missing in the visit.
    response.writeHead(status, { ...headers, ...(isKept && { "cache-control": "no-store" }) });
    response.flushHeaders();
    const parts: Buffer[] = [];
    reply.on("error", () => response.destroy()).pipe(response);
    if (!isKept) return;
    reply.on("data", (part: Buffer) => parts.push(part));
    reply.on("end", () => {
      entry.response = { status, headers: pairsOf(headers), content: contentOf(parts, headers) };
      this.hooks.onReply(entry);
    });
  }

  /** A WebSocket works, but its messages are not recorded. The entry without a reply lets a check say so. */
  #upgrade(port: number, incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
    if (this.#isForeign(incoming)) return void socket.destroy();
    const { method, url, rawHeaders, headers } = incoming;
    this.entries.push({ request: { method: "GET", url: `ws://${headers.host}${url}` } });
    const lines = rawHeaders.map((each, i) => (i % 2 === 0 ? `${each}: ` : `${each}\r\n`));
    const tunnel = this.#tunnel(port).on("close", () => socket.destroy());
    tunnel.write(
      Buffer.concat([
        Buffer.from(`${method} ${url} HTTP/1.1\r\n${lines.join("")}\r\n`, "latin1"),
        head,
      ]),
    );
    socket.on("error", () => {}).on("close", () => tunnel.destroy());
    socket.pipe(tunnel).pipe(socket);
  }
}
