/**
 * Programs that serve gRPC. The `Server` of grpc-js runs as it is, with its handlers, interceptors, deadlines and shutdown.
 * Only the server of `node:http2` below it is replaced.
 */
import { AsyncResource } from "node:async_hooks";
import { EventEmitter } from "node:events";
import { type Process, swap } from "../runtime/index.js";
import type { Frame } from "./grpc-frames.js";
import { Session } from "./grpc-session.js";
import { LOOPBACK, ProgramNetwork } from "./network.js";
import { addressInfo, systemError } from "./socket.js";
import type { End, Receiver } from "./tcp.js";

const GRPC_FILE = /@grpc[\\/]grpc-js[\\/]build[\\/]src[\\/](\w+)\.js$/;
const ANY = "0.0.0.0";

/** The private members of a `Server`. It has them since grpc-js 1.10; an older one is refused when it reaches `node:http2`. */
interface GrpcServer {
  readonly http2Servers: ReadonlyMap<Listener, unknown>;
  started: boolean;
  _setupHandlers(listener: Listener, interceptors: readonly unknown[]): void;
}

interface Credentials {
  _getInterceptors?(): readonly unknown[];
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Makes the servers of a copy of grpc-js listen on the simulated network during turns. */
export function replaceServer(file: string, exports: unknown): void {
  const name = GRPC_FILE.exec(file)?.[1];
  if (name === "channelz") bypassChannelz(exports as object);
  if (name !== "server") return;
  const { prototype } = (exports as { Server: { prototype: object } }).Server;
  swap(prototype, "resolvePort", resolvePort);
  swap(prototype, "start", start);
  swap(prototype, "createHttp2Server", function (this: GrpcServer, owner, given: Credentials) {
    const listener = new Listener(owner);
    this._setupHandlers(listener, given._getInterceptors?.() ?? []);
    return listener;
  });
}

/** All runs share the registry of channelz, so it would keep the server of each killed process, and with it the whole run. */
function bypassChannelz(channelz: object): void {
  for (const name of ["registerChannelzServer", "registerChannelzSocket"]) {
    const register = Reflect.get(channelz, name);
    swap(channelz, name, (_, label: string, getInfo: unknown) => register(label, getInfo, false));
  }
}

async function resolvePort(
  owner: Process,
  { scheme, path }: { readonly scheme?: string; readonly path: string },
): Promise<Endpoint[]> {
  if (scheme === "unix") throw owner.refuse(`the socket ${path}`);
  const [, host = path, digits = "443"] = /^(.*):(\d+)$/.exec(path) ?? [];
  const port = Number(digits);
  if (port > 65_535) throw new Error(`Failed to parse DNS address ${scheme}:${path}`);
  if ([ANY, "[::]"].includes(host)) return [{ host: ANY, port }];
  return [{ host: ProgramNetwork.of(owner).resolve(owner, host, port).ip, port }];
}

/** The real one also warns that it is deprecated, but only once in a thread, so two runs of a seed would differ. */
function start(this: GrpcServer): void {
  if (!this.http2Servers.keys().some(({ listening }) => listening)) {
    throw new Error("server must be bound in order to start");
  }
  if (this.started) throw new Error("server is already started");
  this.started = true;
}

/** What grpc-js uses of an `Http2Server`. */
class Listener extends EventEmitter {
  readonly #sessions = new Set<Session>();
  #open: { readonly address: object; close(): void } | null = null;

  constructor(private readonly owner: Process) {
    super();
  }

  get listening(): boolean {
    return this.#open !== null;
  }

  address(): object | null {
    return this.#open?.address ?? null;
  }

  listen({ host: ip, port: wanted }: Endpoint, listening: () => void): void {
    const { owner } = this;
    const network = ProgramNetwork.of(owner);
    const port = wanted || network.freePort();
    const context = new AsyncResource("TCPSERVERWRAP");
    const isOwn = [ANY, LOOPBACK, owner.address].includes(ip);
    const grpc = { owner, context, accept: (end: End<Frame>) => this.#accept(end) };
    const close = isOwn
      ? network.listen(port, { owner, isLocal: ip === LOOPBACK, accept: hangUp, grpc })
      : null;
    if (close === null) {
      const code = isOwn ? "EADDRINUSE" : "EADDRNOTAVAIL";
      const error = systemError("listen", code, { node: owner.node, ip, port });
      process.nextTick(() => this.emit("error", error));
      return;
    }
    const release = owner.keepAlive();
    this.#open = {
      address: addressInfo({ ip, port }),
      close: () => {
        close();
        release();
      },
    };
    process.nextTick(listening);
  }

  /** Takes no more connections, and calls `closed` when the last one is gone. */
  close(closed: () => void): void {
    this.#open?.close();
    this.#open = null;
    this.once("close", closed);
    this.#closeIfDrained();
  }

  #accept(end: End<Frame>): Receiver<Frame> {
    const session = new Session(end, (stream, headers) => this.emit("stream", stream, headers));
    this.#sessions.add(session);
    session.once("close", () => {
      this.#sessions.delete(session);
      this.#closeIfDrained();
    });
    this.emit("session", session);
    // The kernel took the connection before the port was closed.
    if (!this.listening) session.destroy();
    return session;
  }

  #closeIfDrained(): void {
    if (!this.listening && this.#sessions.size === 0) process.nextTick(() => this.emit("close"));
  }
}

/** A client of another protocol can connect, as a probe of the port does, but is dropped when it sends something. */
function hangUp(end: End<Buffer>): Receiver<Buffer> {
  const close = (): void => end.close();
  return { received: close, ended: close, failed: close };
}
