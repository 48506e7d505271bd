import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerResponse,
  STATUS_CODES,
} from "node:http";
import { corsHeaders, type HttpAccess, refusalOf } from "./access.js";
import { readTarget } from "./target.js";

/** Handles one request. Whatever it throws or rejects with becomes a response with status 500. */
export type HttpHandler = (
  request: IncomingMessage,
  response: ServerResponse,
) => void | Promise<void>;

/** Options of an HTTP server on loopback. */
export interface HttpServerOptions {
  /** Web pages that may use the server; default: none. */
  readonly access?: HttpAccess;
  /** True for a request that changes nothing; default: GET, HEAD and OPTIONS. */
  readonly isRead?: (request: IncomingMessage) => boolean;
  /** Called with an unexpected error of the handler and the request that caused it. */
  readonly onError?: (error: unknown, request: string) => void;
}

/** As in etcd. */
const HEADERS_TIMEOUT_MS = 300_000;

/** Largest request line and headers, bytes; Go's default. */
const HEADERS_MAX = 1 << 20;

const READS = ["GET", "HEAD", "OPTIONS"];

/**
 * An HTTP/1.1 server that behaves like Go's. It doesn't listen; emit `connection` with each connection. Every request gets
 * a response, also an invalid one and one whose handler fails.
 */
export function httpServer(handler: HttpHandler, options: HttpServerOptions = {}): Server {
  const settings = {
    requestTimeout: 0,
    headersTimeout: HEADERS_TIMEOUT_MS,
    maxHeaderSize: HEADERS_MAX,
    // Go's server sends no Keep-Alive header.
    keepAliveTimeout: 0,
  };
  const server = createServer(settings, (request, response) => {
    response.on("error", () => {});
    void handle(handler, options, request, response);
  });
  // Otherwise Node ends the connection, without a response, when the client closes its side.
  Object.assign(server, { httpAllowHalfOpen: true });
  server.on("clientError", (error: NodeJS.ErrnoException, socket) => {
    if (!socket.writable) socket.destroy();
    else socket.end(rawResponse(error.code === "HPE_HEADER_OVERFLOW" ? 431 : 400));
  });
  server.on("connect", (_, socket) => {
    socket.on("error", () => {});
    socket.end(rawResponse(404));
  });
  return server;
}

async function handle(
  handler: HttpHandler,
  { access = {}, isRead = isSafeMethod, onError }: HttpServerOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  try {
    const host = readTarget(request.url ?? "")?.host ?? request.headers.host ?? "";
    const refusal = refusalOf(access, request, host, isRead(request));
    if (refusal !== null) return respond(response, refusal.status, refusal.text);
    for (const [name, value] of Object.entries(corsHeaders(access, request))) {
      response.setHeader(name, value);
    }
    await handler(request, response);
  } catch (error) {
    // The client disconnected within its request.
    if (request.errored !== null || response.destroyed) return void response.destroy();
    onError?.(error, `${request.method ?? ""} ${request.url ?? ""}`);
    if (response.headersSent) response.destroy();
    else
      respond(response, 500, `internal error: ${error instanceof Error ? error.message : error}`);
  }
}

function isSafeMethod({ method = "" }: IncomingMessage): boolean {
  return READS.includes(method);
}

function respond(response: ServerResponse, status: number, text: string): void {
  const type = { "Content-Type": "text/plain; charset=utf-8" };
  response.writeHead(status, type).end(`${text}\n`);
}

/** A response to a request that Node's parser refuses, with the text of Go's server. */
function rawResponse(status: number): string {
  const text = `${status} ${STATUS_CODES[status] ?? ""}`;
  const type = "Content-Type: text/plain; charset=utf-8";
  return `HTTP/1.1 ${text}\r\n${type}\r\nConnection: close\r\n\r\n${text}`;
}
