import { request as httpRequest, type RequestOptions } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Duplex } from "node:stream";
import type { Micros } from "../../../core/kernel/index.js";
import type { EtcdReply, V2Request } from "../../../core/models/etcd/index.js";
import {
  beginRequest,
  type FleetHttpRequest,
  type FleetHttpResponse,
  nextStep,
} from "../../../core/models/fleet/index.js";
import type { EtcdV2Client, TlsFiles } from "../../clients/etcd/index.js";
import { overStream } from "../../clients/ssh/index.js";

/** A connection to a fleet: through its API, through its etcd, or to a simulated fleet. */
export interface FleetTransport {
  /** The endpoint as the user wrote it. */
  readonly name: string;
  /** Sends one request. Rejects with `Unreachable` if there is no reply. */
  exchange(request: FleetHttpRequest): Promise<FleetHttpResponse>;
  /** Sends a request to the fleet's etcd; null if this transport cannot reach it. */
  readonly etcd: ((request: V2Request) => Promise<EtcdReply>) | null;
  /** Waits, in the fleet's own time. Rejects with `Unreachable` at the end of a simulated run. */
  sleep(ms: number): Promise<void>;
  close(): void;
}

/** A request without a reply. The message says why. */
export class Unreachable extends Error {}

/** Largest response that is read, bytes. */
const BODY_MAX = 64 << 20;

/** Address of a fleet API. */
export type FleetEndpoint =
  | { readonly kind: "unix"; readonly path: string }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number; readonly tls: boolean };

/** Parses `unix:///var/run/fleet.sock`, `http://HOST:PORT` or `https://HOST:PORT`; null for anything else. */
export function readFleetEndpoint(text: string): FleetEndpoint | null {
  const unix = /^(?:unix|file):\/\/(\/.+)$/.exec(text)?.[1];
  if (unix !== undefined) return { kind: "unix", path: unix };
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !/^https?:$/.test(url.protocol) || url.pathname !== "/") return null;
  const tls = url.protocol === "https:";
  return { kind: "tcp", host: url.hostname, port: Number(url.port || (tls ? "443" : "80")), tls };
}

/** How `httpTransport` connects. */
export interface FleetTransportOptions {
  /** Timeout of one request, ms. */
  readonly timeoutMs: number;
  /** Certificates for `https`. */
  readonly tls?: TlsFiles;
  /** Opens a stream to the endpoint, through an SSH tunnel for example. Default: a direct connection. */
  readonly stream?: () => Promise<Duplex>;
}

/** Connects to fleet's API over HTTP, on a unix socket or a TCP port. */
export function httpTransport(
  name: string,
  endpoint: FleetEndpoint,
  options: FleetTransportOptions,
): FleetTransport {
  const target = requestOptions(endpoint, options);
  const isTls = endpoint.kind === "tcp" && endpoint.tls;
  return {
    name,
    etcd: null,
    exchange: (request) => exchange(name, target, isTls, request, options.timeoutMs),
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
    close: () => {},
  };
}

function requestOptions(
  endpoint: FleetEndpoint,
  { tls, stream }: FleetTransportOptions,
): RequestOptions {
  const isUnix = endpoint.kind === "unix";
  const host = isUnix ? "domain-sock" : endpoint.host;
  if (stream !== undefined) {
    const options = !isUnix && endpoint.tls ? { ...tls, servername: host } : null;
    return { host, createConnection: overStream(stream, options) };
  }
  const own = isUnix ? { socketPath: endpoint.path } : { port: endpoint.port, ...tls };
  return { host, agent: false, ...own };
}

function exchange(
  name: string,
  endpoint: RequestOptions,
  isTls: boolean,
  { method, target, contentTypes, body }: FleetHttpRequest,
  timeoutMs: number,
): Promise<FleetHttpResponse> {
  return new Promise((resolve, reject) => {
    const bytes = Buffer.from(body, "latin1");
    const type = contentTypes.length === 0 ? {} : { "Content-Type": contentTypes.join(", ") };
    const headers = { ...type, "Content-Length": bytes.length };
    const failed = (why: string): void => reject(new Unreachable(`${name}: ${why}`));
    const send = isTls ? httpsRequest : httpRequest;
    const sent = send({ ...endpoint, method, path: target, headers });
    const timer = setTimeout(() => {
      sent.destroy();
      failed(`no reply within ${timeoutMs} ms`);
    }, timeoutMs);
    sent.on("error", (error: NodeJS.ErrnoException) => {
      clearTimeout(timer);
      failed(reasonOf(error));
    });
    sent.on("response", (response) => {
      const parts: Buffer[] = [];
      let size = 0;
      response.on("data", (part: Buffer) => {
        size += part.length;
        if (size > BODY_MAX) response.destroy(new Error("the response is larger than 64 MiB"));
        else parts.push(part);
      });
      response.on("error", (error) => failed(error.message));
      response.on("end", () => {
        clearTimeout(timer);
        resolve({
          kind: "answer",
          status: response.statusCode ?? 0,
          headers: { "Content-Type": response.headers["content-type"] ?? "" },
          body: Buffer.concat(parts).toString("utf8"),
        });
      });
    });
    sent.end(bytes);
  });
}

function reasonOf({ code, message }: NodeJS.ErrnoException): string {
  switch (code) {
    case "ECONNREFUSED":
      return "connection refused: no server listens there";
    case "ENOENT":
      return "no such socket";
    case "EACCES":
      return "no permission to use the socket";
    case "ECONNRESET":
      return "the connection closed without a reply";
    default:
      return message;
  }
}

const UNREACHABLE = {
  refused: "connection refused: no server listens there",
  closed: "the connection closed without a reply",
  timeout: "no reply in time",
} as const;

/**
 * Connects to a fleet through its etcd, like fleetctl's driver `etcd`: this process does the work of the API
 * server.
 *
 * @param timeout - for one request to etcd, µs
 */
export function etcdTransport(
  name: string,
  etcd: EtcdV2Client,
  keyPrefix: string,
  timeout: Micros,
): FleetTransport {
  const ask = async (request: V2Request): Promise<EtcdReply> => {
    const reply = await etcd.ask(request, timeout);
    if (!reply.ok && "errorCode" in reply && reply.errorCode === 0) {
      const found = `status ${reply.status}, ${reply.message}`;
      const advice = "start etcd (3.5 or older) with --enable-v2=true";
      throw new Unreachable(`etcd at ${name} has no v2 keys API (${found}); ${advice}`);
    }
    if (reply.ok || !("unreachable" in reply)) return reply;
    throw new Unreachable(`etcd at ${name}: ${UNREACHABLE[reply.unreachable]}`);
  };
  return {
    name,
    etcd: ask,
    exchange: async (request) => {
      const begun = beginRequest(request, true);
      if (begun.run === null) return begun.response;
      for (;;) {
        const step = nextStep({ keyPrefix, profile: "fixed" }, begun.run);
        if (step.call === null) return step.response;
        begun.run.replies.push(await ask(step.call));
      }
    },
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
    close: () => etcd.close(),
  };
}
