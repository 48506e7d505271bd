import type { IncomingMessage, ServerResponse } from "node:http";
import { Exchange } from "./http.js";
import type { HttpServerOptions } from "./http-server.js";
import { httpPort, type LoopbackPort, type WantedPort } from "./loopback.js";

/** A service on a loopback port. A subclass takes its requests. */
export abstract class LoopbackService {
  readonly #port: LoopbackPort;

  constructor(wanted: WantedPort, options: HttpServerOptions) {
    this.#port = httpPort(wanted, (request, response) => this.take(request, response), options);
  }

  /** Answers a request. */
  protected abstract take(request: IncomingMessage, response: ServerResponse): void | Promise<void>;

  /** `127.0.0.1:PORT`; null until the port first opens. Stays the same afterwards. */
  get address(): string | null {
    return this.#port.address;
  }

  /** Starts listening. Rejects with `PortTaken` if the port cannot be opened. */
  open(): Promise<void> {
    return this.#port.open();
  }

  /** Resets all connections and refuses new ones, as when the process ends. */
  close(): Promise<void> {
    return this.#port.close();
  }

  /** Freezes the port like that of a stopped process, or resumes it; see `LoopbackPort.freeze`. */
  freeze(frozen: boolean): void {
    this.#port.freeze(frozen);
  }
}

/** A service with HTTP/1.1 on a loopback port. A subclass answers its requests by their paths. */
export abstract class HttpService extends LoopbackService {
  protected take(request: IncomingMessage, response: ServerResponse): void | Promise<void> {
    const exchange = new Exchange(request, response);
    if (exchange.path !== null) return this.route(exchange, exchange.path);
    return exchange.plainError(400, "400 Bad Request");
  }

  /** Answers a request. @param path - of its target, decoded */
  protected abstract route(exchange: Exchange, path: string): void | Promise<void>;
}
