import type { IncomingMessage, ServerResponse } from "node:http";
import type { FleetHttpRequest, FleetHttpResponse } from "../../../core/models/fleet/index.js";
import { type HttpServerOptions, LoopbackService, type WantedPort } from "../etcd/index.js";

/** The client's interface to a fleetd. */
export interface FleetPort {
  /** Sends a request. `onReply` is called once, after `ask` has returned. */
  ask(request: FleetHttpRequest, onReply: (response: FleetHttpResponse) => void): void;
  /** Answers requests that are not part of fleet's API; null for all others. */
  extension?(request: FleetHttpRequest): FleetHttpResponse | null;
}

/** Largest request body, bytes: about a hundred times the longest unit file. */
const BODY_MAX = 4 << 20;

/** Serves a host's fleet API on a loopback port. */
export class FleetServer extends LoopbackService {
  readonly #fleet: FleetPort;

  constructor(fleet: FleetPort, wanted: WantedPort, options: HttpServerOptions = {}) {
    super(wanted, options);
    this.#fleet = fleet;
  }

  protected async take(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const body = await readBody(incoming);
    if (body === null) {
      outgoing.writeHead(413, { Connection: "close" }).end();
      return;
    }
    const request: FleetHttpRequest = {
      method: incoming.method ?? "GET",
      target: incoming.url ?? "/",
      contentTypes: contentTypes(incoming.rawHeaders),
      body,
    };
    const beside = this.#fleet.extension?.(request) ?? null;
    if (beside !== null) write(outgoing, request.method, beside);
    else this.#fleet.ask(request, (response) => write(outgoing, request.method, response));
  }
}

/** Returns every Content-Type header. Node merges repeated headers, but fleet counts them. */
function contentTypes(rawHeaders: readonly string[]): string[] {
  return rawHeaders.filter(
    (_, index) => index % 2 === 1 && rawHeaders[index - 1]?.toLowerCase() === "content-type",
  );
}

async function readBody(incoming: IncomingMessage): Promise<string | null> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of incoming) {
    if (!(part instanceof Buffer)) continue;
    size += part.length;
    if (size > BODY_MAX) return null;
    parts.push(part);
  }
  return Buffer.concat(parts).toString("latin1");
}

function write(outgoing: ServerResponse, method: string, response: FleetHttpResponse): void {
  if (response.kind !== "answer") {
    outgoing.destroy();
    return;
  }
  const { status, headers, body } = response;
  const bytes = Buffer.from(body);
  const length = status === 204 ? {} : { "Content-Length": bytes.length };
  outgoing.writeHead(status, { ...headers, ...length });
  outgoing.end(method === "HEAD" || status === 204 ? undefined : bytes);
}
