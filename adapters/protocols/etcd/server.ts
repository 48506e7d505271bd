import type { Server as HttpServer } from "node:http";
import type { Socket } from "node:net";
import type { HttpAccess } from "./access.js";
import { clientOfRequest, forClient } from "./caller.js";
import { gateway } from "./gateway.js";
import { GrpcServer } from "./grpc.js";
import { checks, health, version } from "./health.js";
import { Exchange } from "./http.js";
import { httpServer } from "./http-server.js";
import { LoopbackPort } from "./loopback.js";
import { metricsText } from "./metrics.js";
import type { MemberPort } from "./port.js";
import { MemberService } from "./service.js";
import { cleanPath, escapePath } from "./target.js";
import { v2Auth, v2Machines, v2Members, v2Stats } from "./v2-admin.js";
import { v2Keys } from "./v2-keys.js";

/** Options of a `MemberServer`. */
export interface MemberServerOptions {
  /** Web pages that may use the HTTP API; default: none. etcd's own default allows all. */
  readonly access?: HttpAccess;
  /** Called with an unexpected error and the request that caused it. The server continues. */
  readonly onError?: (error: unknown, request: string) => void;
}

/**
 * Serves a member on its client port: gRPC over HTTP/2, and over HTTP/1.1 the JSON gateway, health checks, version, metrics
 * and (before etcd 3.6) the v2 API. Like etcd it detects the protocol from the first bytes of a connection.
 */
export class MemberServer {
  readonly #service: MemberService;
  readonly #http: HttpServer;
  readonly #port: LoopbackPort;
  readonly #options: MemberServerOptions;
  #grpc: GrpcServer | null = null;

  constructor(member: MemberPort, port: number, options: MemberServerOptions = {}) {
    this.#options = options;
    this.#service = new MemberService(member);
    this.#port = new LoopbackPort({ port, orAny: false }, (socket) => this.#connected(socket));
    this.#http = memberHttpServer(member, options);
  }

  /** Starts listening. Rejects with `PortTaken` if the port cannot be opened. */
  open(): Promise<void> {
    this.#grpc ??= new GrpcServer(this.#service, this.#options.onError);
    return this.#port.open();
  }

  /** Resets all connections and refuses new ones, as when the process ends. */
  close(): Promise<void> {
    const closed = this.#port.close();
    this.#grpc?.close();
    this.#grpc = null;
    return closed;
  }

  /** Freezes the port like that of a stopped process, or resumes it; see `LoopbackPort.freeze`. */
  freeze(frozen: boolean): void {
    this.#port.freeze(frozen);
  }

  #connected(socket: Socket): void {
    const connection = this.#port.accept(socket, (isHttp2) => {
      if (isHttp2) this.#grpc?.take(connection);
      else this.#http.emit("connection", connection);
    });
  }
}

/** The HTTP/1.1 side of a member's client port. It doesn't listen; emit `connection` with each connection. */
export function memberHttpServer(member: MemberPort, options: MemberServerOptions): HttpServer {
  const service = new MemberService(member);
  return httpServer(
    (request, response) => route(service, new Exchange(request, response)),
    options,
  );
}

async function route(service: MemberService, exchange: Exchange): Promise<void> {
  const { member } = service;
  if (exchange.path === null) return exchange.plainError(400, "400 Bad Request");
  if (exchange.method === "OPTIONS") return exchange.end(200, "");
  if (exchange.path === "*") return exchange.header("Connection", "close").end(400, "");
  const isOld = member.state()?.config.profile.line === "3.4";
  const path = exchange.path.replace(/^\/v3beta\//, "/v3/");
  const redirect = path === "/v3" ? "/v3/" : cleanPath(path);
  if (redirect !== null) {
    // The status follows from the Go release that etcd is built with.
    const [status, text] = isOld ? [301, "Moved Permanently"] : [307, "Temporary Redirect"];
    const location = `${escapePath(redirect)}${exchange.url.search}`;
    const body = `<a href="${location.replace(/&/g, "&amp;")}">${text}</a>.\n\n`;
    exchange.header("Location", location);
    if (!["GET", "HEAD"].includes(exchange.method)) return exchange.end(status, "");
    return exchange.header("Content-Type", "text/html; charset=utf-8").end(status, body);
  }
  if (path.startsWith("/v3/")) return gateway(service, exchange, path.slice("/v3/".length));
  if (isOld && path.startsWith("/v2/")) return routeV2(member, exchange, path);
  switch (path) {
    case "/version":
      return version(member, exchange);
    case "/health":
      return health(member, exchange);
    case "/metrics": {
      const state = member.state();
      exchange.header("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
      return exchange.end(200, state === null ? "" : metricsText(state));
    }
    default:
      return isOld ? exchange.notFound() : checks(member, exchange, path);
  }
}

async function routeV2(port: MemberPort, exchange: Exchange, path: string): Promise<void> {
  const member = forClient(port, clientOfRequest(exchange.request));
  const below = (prefix: string): string => path.slice(prefix.length);
  if (path === "/v2/keys" || path.startsWith("/v2/keys/")) {
    return v2Keys(member, exchange, below("/v2/keys") || "/");
  }
  if (path === "/v2/members" || path.startsWith("/v2/members/")) {
    return v2Members(member, exchange, below("/v2/members/"));
  }
  if (path.startsWith("/v2/stats/")) return v2Stats(member, exchange, below("/v2/stats/"));
  if (path.startsWith("/v2/auth/")) return v2Auth(member, exchange, below("/v2/auth/"));
  return path === "/v2/machines" ? v2Machines(member, exchange) : exchange.notFound();
}
