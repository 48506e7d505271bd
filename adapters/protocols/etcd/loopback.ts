import { createServer, type Server, type Socket } from "node:net";
import { ClientConnection } from "./connection.js";
import { type HttpHandler, type HttpServerOptions, httpServer } from "./http-server.js";
import { LOOPBACK, listen } from "./ports.js";

/** The port to listen on. */
export interface WantedPort {
  /** 0: any free port. */
  readonly port: number;
  /** True: use any free port if this one is in use. */
  readonly orAny: boolean;
}

/**
 * A loopback port that behaves like that of a process: closing it resets all connections. It can be opened
 * again and keeps its number.
 */
export class LoopbackPort {
  readonly #wanted: WantedPort;
  readonly #connected: (socket: Socket) => void;
  readonly #sockets = new Set<Socket>();
  readonly #connections = new Set<ClientConnection>();
  #frozen = false;
  #server: Server | null = null;
  #port: number | null = null;

  /** @param connected - called with each new connection */
  constructor(wanted: WantedPort, connected: (socket: Socket) => void) {
    this.#wanted = wanted;
    this.#connected = connected;
  }

  /** `127.0.0.1:PORT`; null until the port first opens. */
  get address(): string | null {
    return this.#port === null ? null : `${LOOPBACK}:${this.#port}`;
  }

  /** Starts listening. Rejects with `PortTaken` if the port cannot be opened. */
  async open(): Promise<void> {
    if (this.#server !== null) return;
    // Clients may close their side after a request, and still get a response.
    const server = createServer({ allowHalfOpen: true }, (socket) => this.#take(socket));
    this.#server = server;
    try {
      this.#port = await listen(server, this.#port ?? this.#wanted.port).catch((error) => {
        if (this.#port !== null || !this.#wanted.orAny) throw error;
        return listen(server, 0);
      });
    } catch (error) {
      this.#server = null;
      throw error;
    }
  }

  /** Resets all connections and refuses new ones, as when the process ends. */
  close(): Promise<void> {
    const server = this.#server;
    if (server === null) return Promise.resolve();
    this.#server = null;
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    for (const socket of this.#sockets) resetSocket(socket);
    return closed;
  }

  /**
   * Wraps a new connection so that `freeze` applies to it.
   *
   * @param detected - see `ClientConnection`
   */
  accept(socket: Socket, detected?: (isHttp2: boolean) => void): ClientConnection {
    const connection = new ClientConnection(socket, detected);
    this.#connections.add(connection);
    socket.on("close", () => this.#connections.delete(connection));
    if (this.#frozen) connection.freeze(true);
    return connection;
  }

  /**
   * Freezes the port like that of a stopped process (SIGSTOP), or resumes it: clients can still connect and send, but
   * receive nothing.
   */
  freeze(frozen: boolean): void {
    if (frozen === this.#frozen) return;
    this.#frozen = frozen;
    for (const connection of this.#connections) connection.freeze(frozen);
  }

  #take(socket: Socket): void {
    this.#sockets.add(socket);
    socket.setNoDelay(true);
    socket.on("close", () => this.#sockets.delete(socket));
    socket.on("error", () => socket.destroy());
    this.#connected(socket);
  }
}

/** Resets a connection, or closes one that is being opened or shut down: after a reset of that, Node never exits. */
export function resetSocket(socket: Socket): void {
  if (socket.connecting || socket.writableEnded || socket.destroyed) socket.destroy();
  else socket.resetAndDestroy();
}

/** A port that serves only HTTP/1.1. */
export function httpPort(
  wanted: WantedPort,
  handler: HttpHandler,
  options: HttpServerOptions = {},
): LoopbackPort {
  const server = httpServer(handler, options);
  const port: LoopbackPort = new LoopbackPort(wanted, (socket) => {
    server.emit("connection", port.accept(socket));
  });
  return port;
}
