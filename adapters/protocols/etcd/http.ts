import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { goJson } from "../../../core/text/go/index.js";
import { readTarget } from "./target.js";

/** Largest request body, bytes: the limit of Go's ParseForm, above that of gRPC messages. */
const BODY_MAX = 10 << 20;

/**
 * How long a request may take after the client has closed its side of the connection, ms. Go cancels it at once, which
 * ends abandoned long polls but leaves some clients without a response.
 */
const HALF_CLOSED_MS = 1_000;

/** An HTTP/1.1 request and its response. */
export class Exchange {
  readonly method: string;
  /** Path and query of the request; the host is always `etcd`. */
  readonly url: URL;
  /** The decoded path; null if the request's target is invalid. */
  readonly path: string | null;
  readonly request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #abort = new AbortController();

  constructor(request: IncomingMessage, response: ServerResponse) {
    this.request = request;
    this.method = request.method ?? "GET";
    const target = readTarget(request.url ?? "");
    this.path = target?.path ?? null;
    this.url = new URL("http://etcd");
    this.url.pathname = target?.path ?? "";
    this.url.search = target?.query ?? "";
    this.#response = response;
    const halfClosed = (): void =>
      void setTimeout(() => response.destroy(), HALF_CLOSED_MS).unref();
    request.socket.once("end", halfClosed);
    response.on("close", () => {
      request.socket.off("end", halfClosed);
      this.#abort.abort();
    });
    // The client may close the connection at any time.
    response.on("error", () => {});
  }

  /** Aborted when the connection closes or the response is complete. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** True once the response has begun. */
  get answered(): boolean {
    return this.#response.headersSent;
  }

  header(name: string, value: string | number): this {
    this.#response.setHeader(name, value);
    return this;
  }

  /** Reads the whole body; null if it is larger than `max` bytes, by default 10 MiB. */
  async body(max = BODY_MAX): Promise<Buffer | null> {
    const parts: Buffer[] = [];
    let size = 0;
    // Otherwise the end of the loop would close the connection, before the response.
    for await (const part of this.request.iterator({ destroyOnReturn: false })) {
      if (!(part instanceof Buffer)) continue;
      size += part.length;
      if (size > max) return null;
      parts.push(part);
    }
    return Buffer.concat(parts);
  }

  json(status: number, body: unknown, newline: "" | "\n" = ""): void {
    this.header("Content-Type", "application/json");
    this.end(status, `${goJson(body)}${newline}`);
  }

  /** Responds like Go's `http.Error`. */
  plainError(status: number, text: string): void {
    this.header("Content-Type", "text/plain; charset=utf-8");
    this.header("X-Content-Type-Options", "nosniff");
    this.end(status, `${text}\n`);
  }

  notFound(): void {
    this.plainError(404, "404 page not found");
  }

  notAllowed(allowed: string): void {
    this.#response.removeHeader("X-Etcd-Cluster-Id");
    this.header("Allow", allowed).plainError(405, "Method Not Allowed");
  }

  end(status: number, body: string): void {
    const bytes = Buffer.from(body);
    this.header("Content-Length", bytes.length);
    this.#response.writeHead(status).end(this.method === "HEAD" ? undefined : bytes);
  }

  /** Sends a body of `sizeBytes` in parts. Closes the connection if they are fewer, so that the client notices. */
  async endWith(status: number, sizeBytes: number, parts: AsyncIterable<Uint8Array>) {
    this.header("Content-Length", sizeBytes).begin(status);
    let missing = sizeBytes;
    if (this.method === "HEAD") return this.finish();
    for await (const part of parts) {
      missing -= part.length;
      if (!this.#response.write(part)) {
        await once(this.#response, "drain", { signal: this.signal });
      }
    }
    if (missing === 0) this.finish();
    else this.destroy();
  }

  /** Responds with JSON and HTTP trailers, which the JSON gateway derives from gRPC's trailers. */
  jsonWithTrailer(status: number, body: unknown, trailer: Readonly<Record<string, string>>): void {
    this.header("Content-Type", "application/json");
    this.header("Trailer", Object.keys(trailer).join(", "));
    this.#response.writeHead(status);
    this.#response.write(goJson(body));
    this.#response.addTrailers(trailer);
    this.#response.end();
  }

  /** Sends the headers of a response whose body follows with `write`. */
  begin(status: number): void {
    this.#response.writeHead(status);
    this.#response.flushHeaders();
  }

  /** Sends a part of the body. False if the client is not reading fast enough; wait for `onDrain`. */
  write(part: string): boolean {
    return this.#response.write(part);
  }

  onDrain(task: () => void): void {
    this.#response.on("drain", task);
  }

  /** Ends a response that was started with `begin`. */
  finish(): void {
    this.#response.end();
  }

  /** Closes the connection without a (complete) response. */
  destroy(): void {
    this.#response.destroy();
  }
}
