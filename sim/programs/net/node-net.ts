import { AsyncResource } from "node:async_hooks";
import { Server, Socket } from "node:net";
import { Server as TlsServer } from "node:tls";
import { type Process, swap } from "../runtime/index.js";
import { LOOPBACK, ProgramNetwork } from "./network.js";
import {
  acceptSocket,
  addressInfo,
  connectSocket,
  reference,
  setIdleTimeout,
  systemError,
} from "./socket.js";

/** The options of `connect` and `listen` that the simulation knows. */
interface Endpoint {
  readonly port?: number | string | undefined;
  readonly host?: string | undefined;
  readonly path?: string | null;
  readonly fd?: number;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly signal?: AbortSignal;
}

/** The fields of a server that its `close` and `getConnections` use. */
interface Listening extends Server {
  _handle: object | null;
  _connections: number;
  readonly allowHalfOpen: boolean;
  readonly pauseOnConnect: boolean;
  _emitCloseIfDrained(): void;
}

/** Puts `node:net` on the simulated network. */
export function installNet(): void {
  swap(Socket.prototype, "connect", connect, () => true);
  swap(Server.prototype, "listen", listen, () => true);
  swap(Socket.prototype, "setTimeout", function (this: Socket, _, ms: number, then?: () => void) {
    return setIdleTimeout(this, ms, then);
  });
}

/** Reads `(options, callback)`, `(port, host, callback)` or `(path, callback)`. `net.connect` passes them as one array. */
function readArguments(given: readonly unknown[]): [Endpoint, (() => void) | undefined] {
  const all: readonly unknown[] = Array.isArray(given[0]) ? given[0] : given;
  const [first, second] = all;
  const callback = all.find((one): one is () => void => typeof one === "function");
  if (typeof first === "object" && first !== null) return [first, callback];
  if (typeof first === "string" && Number.isNaN(Number(first))) return [{ path: first }, callback];
  const port = typeof first === "function" ? 0 : Number(first ?? 0);
  return [{ port, host: typeof second === "string" ? second : undefined }, callback];
}

function portOf({ port = 0 }: Endpoint): number {
  const number = Number(port);
  if (Number.isInteger(number) && number >= 0 && number < 65_536) return number;
  const error = new RangeError(`Port should be >= 0 and < 65536. Received ${port}.`);
  throw Object.assign(error, { code: "ERR_SOCKET_BAD_PORT" });
}

function connect(this: Socket, process: Process, ...given: unknown[]): Socket {
  const [options, callback] = readArguments(given);
  if (options.path) throw process.refuse(`the socket ${options.path}`);
  const network = ProgramNetwork.of(process);
  const to = network.dial(process, options.host ?? "localhost", portOf(options));
  if (callback !== undefined) this.once("connect", callback);
  connectSocket(this, to, (receiver) =>
    network.connect(process, to, () => network.listenerAt(to), receiver),
  );
  if (options.keepAlive) this.setKeepAlive(true, options.keepAliveInitialDelay);
  return this;
}

function listen(this: Listening, owner: Process, ...given: unknown[]): Server {
  const [options, callback] = readArguments(given);
  if (this instanceof TlsServer) throw owner.refuse("a server with TLS");
  if (options.path || options.fd !== undefined) {
    throw owner.refuse(`the socket ${options.path ?? options.fd}`);
  }
  const network = ProgramNetwork.of(owner);
  const port = portOf(options) || network.freePort();
  const isAny = [undefined, "", "0.0.0.0", "::"].includes(options.host);
  const ip = isAny ? "0.0.0.0" : network.resolve(owner, options.host ?? "", port).ip;
  if (callback !== undefined) this.once("listening", callback);
  const close = network.listen(port, {
    owner,
    context: new AsyncResource("TCPSERVERWRAP"),
    isLocal: ip === LOOPBACK,
    accept: (end) =>
      acceptSocket(end, { allowHalfOpen: this.allowHalfOpen }, (socket) => admit(this, socket)),
  });
  if (close === null) {
    const error = systemError("listen", "EADDRINUSE", { node: owner.node, ip, port });
    process.nextTick(() => this.emit("error", error));
    return this;
  }
  const alive = reference(owner);
  this._handle = {
    ...alive,
    close: () => {
      close();
      alive.close();
    },
    getsockname: (into: object) => void Object.assign(into, addressInfo({ ip, port })),
  };
  if (Reflect.get(this, "_unref")) alive.unref();
  options.signal?.addEventListener("abort", () => this.close(), { once: true });
  process.nextTick(() => this.listening && this.emit("listening"));
  this.prependOnceListener("listening", () => process.nextTick(stopRealChecks, this));
  return this;
}

function admit(server: Listening, socket: Socket): void {
  if (!server.listening || server._connections >= server.maxConnections) {
    socket.destroy();
    return;
  }
  server._connections++;
  Object.assign(socket, { server });
  socket.once("close", () => {
    server._connections--;
    server._emitCloseIfDrained();
  });
  if (server.pauseOnConnect) socket.pause();
  server.emit("connection", socket);
}

/** An HTTP server checks `headersTimeout` and `requestTimeout` against the real clock, which would not repeat. */
function stopRealChecks(server: Server): void {
  for (const key of Object.getOwnPropertySymbols(server)) {
    if (key.description?.endsWith("onnectionsCheckingInterval")) Reflect.get(server, key)?.close();
  }
}
