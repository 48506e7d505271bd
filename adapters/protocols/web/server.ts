import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { type AppOptions, sendError, webApp } from "./app.js";
import { isLoopback } from "./proxy.js";
import { foreignName } from "./trust.js";

/** A certificate with its chain, and its key, in PEM. */
export interface Certificate {
  readonly cert: Buffer;
  readonly key: Buffer;
}

export interface WebOptions extends AppOptions {
  /** Port 0 is any free one. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly tls?: Certificate | undefined;
  /** The routes of hosts. They need no token, and come before Express because it would cost more than they do. */
  readonly before?:
    | ((request: IncomingMessage, response: ServerResponse, next: () => void) => void)
    | undefined;
}

export interface WebServer {
  /** Where it listens, without a slash at the end. */
  readonly url: string;
  readonly isLoopback: boolean;
  /** Uses another certificate for new connections. */
  renew(certificate: Certificate): void;
  /** Lets requests finish for a moment, and then ends all connections. */
  close(): Promise<void>;
}

const TIMEOUTS = {
  headersTimeout: 15_000,
  requestTimeout: 30_000,
  keepAliveTimeout: 5_000,
  connectionsCheckingInterval: 5_000,
};

/** A connection on which nothing moves, such as a download that nobody reads, is closed after this time. */
const SILENCE_MS_MAX = 120_000;

const CONNECTIONS_MAX = 10_000;

/** Hosts that start together wait here instead of sending their SYN again. */
const BACKLOG = 4_096;

const FINISH_MS = 2_000;

/** Serves the page and its routes. Rejects with the system's error if the address cannot be opened. */
export async function serveWeb(options: WebOptions): Promise<WebServer> {
  const { listen, tls, before, onError } = options;
  const app = webApp(options);
  let isLocal = true;
  const serve = (request: IncomingMessage, response: ServerResponse): void => {
    try {
      // On a network, hosts may use any name. On loopback, only a browser on this machine would use a foreign one.
      const problem = isLocal ? foreignName(options, request) : null;
      if (problem !== null) throw problem;
      // No web page may pose as a host. Browsers send Origin with every write, but Zincati gets its grant by GET.
      const { origin, "sec-fetch-site": site = "none" } = request.headers;
      const isPage = origin !== undefined || (site !== "none" && site !== "same-origin");
      if (before === undefined || isPage) app(request, response);
      else before(request, response, () => app(request, response));
    } catch (error) {
      sendError(response, error, onError);
    }
  };
  const secure =
    tls &&
    createTlsServer({ ...TIMEOUTS, ...tls, handshakeTimeout: TIMEOUTS.headersTimeout }, serve);
  const server = secure ?? createServer(TIMEOUTS, serve);
  server.timeout = SILENCE_MS_MAX;
  server.maxConnections = CONNECTIONS_MAX;
  // Node's own list lacks those that are still in their handshake.
  const sockets = new Set<Socket>();
  server.on("connection", (socket: Socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
  });
  await once(server.listen({ ...listen, backlog: BACKLOG }), "listening");
  server.on("error", (error) => onError(error, "a connection"));
  const { address, port } = server.address() as AddressInfo;
  isLocal = isLoopback(address);
  const host = address.includes(":") ? `[${address}]` : address;
  return {
    url: `${secure === undefined ? "http" : "https"}://${host}:${port}`,
    isLoopback: isLocal,
    renew: (certificate) => secure?.setSecureContext(certificate),
    async close() {
      const late = setTimeout(() => {
        for (const socket of sockets) socket.destroy();
      }, FINISH_MS);
      await new Promise((resolve) => server.close(resolve));
      clearTimeout(late);
    },
  };
}
