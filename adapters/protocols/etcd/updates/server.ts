import {
  fcosGraph,
  type OmahaRequest,
  type OmahaResponse,
} from "../../../../core/models/update/index.js";
import type { Exchange } from "../http.js";
import type { HttpServerOptions } from "../http-server.js";
import { HttpService } from "../http-service.js";
import type { WantedPort } from "../loopback.js";
import { answerGraph, type ServiceView } from "./graph.js";
import { answerOmaha } from "./omaha.js";
import { Payloads } from "./payloads.js";
import type { RebootSlots } from "./reboot-slots.js";

/** Largest request body, bytes; Nebraska's UpdateMaxRequestSize. airlock has no limit. */
const BODY_MAX = 64 * 1024;

/** An update service as its clients see it. `orrery serve` implements it with a simulated one. */
export interface UpdatePort {
  /** Asks for an update, or reports events. Never resolves if an outage begins before the reply. */
  omaha(request: OmahaRequest): Promise<OmahaResponse>;
  /** The service's state, read-only. */
  view(): ServiceView;
  /** Whether the service has a release with this version. */
  isRelease(version: string): boolean;
}

/**
 * Serves an update service over HTTP, with the protocol and paths of Nebraska and CoreUpdate. For hosts with Zincati it has
 * the update graph of Fedora CoreOS, and a FleetLock server. Offers lead to payloads below `/packages/`.
 */
export class UpdateServer extends HttpService {
  readonly #service: UpdatePort;
  readonly #slots: RebootSlots;
  readonly #payloads: Payloads;

  constructor(
    service: UpdatePort,
    slots: RebootSlots,
    wanted: WantedPort,
    options: HttpServerOptions & { readonly payloads?: Payloads } = {},
  ) {
    super(wanted, options);
    this.#service = service;
    this.#slots = slots;
    this.#payloads = options.payloads ?? new Payloads();
  }

  protected route(exchange: Exchange, path: string): void | Promise<void> {
    const { method } = exchange;
    switch (path) {
      case "/v1/update":
      case "/v1/update/":
        return method === "POST" ? this.#omaha(exchange) : exchange.notAllowed("POST");
      case "/v1/graph":
        return method === "GET" ? this.#graph(exchange) : exchange.notAllowed("GET");
      case "/v1/pre-reboot":
      case "/v1/steady-state":
        return this.#reboot(exchange, path);
      default:
        return this.#payloads.send(exchange, (version) => this.#service.isRelease(version));
    }
  }

  #graph(exchange: Exchange): void {
    const query = fcosGraph.readGraphQuery(exchange.url.searchParams);
    const { status, body } =
      query === null
        ? { status: 400, body: "" }
        : fcosGraph.graphResponse(answerGraph(this.#service.view(), query));
    exchange.header("Content-Type", "application/json").end(status, body);
  }

  async #reboot(exchange: Exchange, path: string): Promise<void> {
    const bytes = await exchange.body(BODY_MAX);
    if (bytes === null) return exchange.end(400, "");
    const header = exchange.request.headers["fleet-lock-protocol"];
    const protocol = typeof header === "string" ? header : null;
    const request = { path, protocol, body: bytes.toString("latin1") };
    const answer = await this.#slots.ask(request);
    exchange.header("Content-Type", "text/plain; charset=utf-8").end(answer.status, answer.body);
  }

  async #omaha(exchange: Exchange): Promise<void> {
    exchange.header("Content-Type", "text/xml");
    const body = await exchange.body(BODY_MAX);
    if (body === null) return exchange.end(400, "");
    // A host may reach this port through a tunnel, under another address.
    const host = exchange.request.headers.host || (this.address ?? "");
    const answer = answerOmaha(body);
    let turn = answer.next();
    while (!turn.done) {
      const response = await this.#service.omaha(turn.value);
      turn = answer.next(await this.#payloads.complete(response, host));
    }
    exchange.end(200, turn.value);
  }
}
