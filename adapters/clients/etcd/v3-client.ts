import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import {
  type ChannelCredentials,
  type ChannelOptions,
  Client,
  type ClientDuplexStream,
  credentials,
  Metadata,
  type ServiceError,
  status,
} from "@grpc/grpc-js";
import type { MethodDefinition, PackageDefinition } from "./grpc-types.js";
import { etcdPackage } from "./proto.js";
import type {
  RangeRequest,
  RangeResponse,
  StatusResponse,
  WatchCreateRequest,
  WatchResponse,
} from "./v3-types.js";

/** TLS files in PEM. Without `ca` the system's certificate authorities are trusted. */
export interface TlsFiles {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
}

/** A user of etcd's authentication. */
export interface Credentials {
  readonly name: string;
  readonly password: string;
}

/** How `EtcdV3Client` connects. */
export interface EtcdV3Options {
  /** `http://host:port` or `https://host:port`, tried in turn. */
  readonly endpoints: readonly string[];
  readonly tls?: TlsFiles;
  /** Log in as this user. */
  readonly user?: Credentials;
}

/** A failed call, with its gRPC status code (`status` of grpc-js) and etcd's error text. */
export class EtcdCallError extends Error {
  constructor(
    readonly code: number,
    readonly details: string,
    readonly endpoint: string,
  ) {
    super(`${endpoint}: ${status[code] ?? code}: ${details}`);
  }
}

/** A watch in progress. Each watch has a gRPC stream of its own. */
export interface WatchStream {
  /** Requests a progress notification. A response proves that the watch still works. */
  askProgress(): void;
  /** Cancels the watch; its listener is no longer called. */
  cancel(): void;
}

/** Receives the responses of a watch. */
export interface WatchListener {
  response(response: WatchResponse, endpoint: string): void;
  /** Called once when the stream ends, but not after `cancel`. */
  ended(error: EtcdCallError): void;
}

/** Of every unary call. */
const DEADLINE_MS = 5_000;

const CHANNEL_OPTIONS: ChannelOptions = {
  // etcd closes connections that ping more often than every 5 s (grpc-keepalive-min-time).
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 5_000,
  "grpc.keepalive_permit_without_calls": 0,
  // grpc-js waits up to two minutes between attempts by default; here the caller decides when to retry.
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 1_000,
  "grpc.max_receive_message_length": 64 << 20,
  "grpc.enable_http_proxy": 0,
};

/**
 * A thin client that reads through etcd's v3 API. Every call has a deadline. If an endpoint does not reply, the client
 * moves to the next. A range is tried once at each endpoint.
 */
export class EtcdV3Client {
  readonly #endpoints: readonly string[];
  readonly #clients: (Client | null)[];
  readonly #credentials: (endpoint: string) => ChannelCredentials;
  readonly #package: PackageDefinition = etcdPackage();
  readonly #user: Credentials | undefined;
  #token: string | null = null;
  #current = 0;

  constructor(options: EtcdV3Options) {
    if (options.endpoints.length === 0) throw new RangeError("at least one endpoint");
    this.#endpoints = options.endpoints;
    this.#clients = options.endpoints.map(() => null);
    this.#user = options.user;
    const { ca = null, key = null, cert = null } = options.tls ?? {};
    this.#credentials = (endpoint) =>
      endpoint.startsWith("https:")
        ? credentials.createSsl(ca, key, cert, {
            checkServerIdentity: (_, found) => checkServerIdentity(hostOf(endpoint), found),
          })
        : credentials.createInsecure();
  }

  /** The endpoint used by the next call. */
  get endpoint(): string {
    return this.#endpoints[this.#current] ?? "";
  }

  /** Logs in, if there is a user and no token yet. Calls do this themselves; a watch needs it before. */
  async login(): Promise<void> {
    if (this.#user === undefined || this.#token !== null) return;
    const { name, password } = this.#user;
    const { token } = await this.#send<{ readonly token: string }>("Auth", "Authenticate", {
      name,
      password,
    });
    this.#token = token;
  }

  async range(request: RangeRequest): Promise<RangeResponse> {
    for (let tried = 1; ; tried++) {
      try {
        return await this.#unary<RangeResponse>("KV", "Range", request);
      } catch (error) {
        if (!isUnreachable(error) || tried >= this.#endpoints.length) throw error;
      }
    }
  }

  status(): Promise<StatusResponse> {
    return this.#unary("Maintenance", "Status", {});
  }

  /** Opens a watch at the current endpoint. The member ends it if it loses its leader (`hasleader`). */
  watch(request: WatchCreateRequest, listener: WatchListener): WatchStream {
    const definition = this.#method("Watch", "Watch");
    const metadata = new Metadata();
    metadata.set("hasleader", "true");
    if (this.#token !== null) metadata.set("token", this.#token);
    const { endpoint } = this;
    const at = this.#current;
    const stream: ClientDuplexStream<object, WatchResponse> = this.#client().makeBidiStreamRequest(
      definition.path,
      definition.requestSerialize,
      decoder<WatchResponse>(definition),
      metadata,
    );
    let over = false;
    const end = (code: number, details: string): void => {
      if (over) return;
      over = true;
      if (code === status.UNAVAILABLE) this.#leave(at);
      // The token may have expired. The next watch gets a new one.
      this.#token = null;
      listener.ended(new EtcdCallError(code, details, endpoint));
    };
    stream.on("data", (response: WatchResponse) => {
      if (!over) listener.response(response, endpoint);
    });
    stream.on("error", (error: ServiceError) => end(error.code, error.details));
    stream.on("end", () => end(status.UNAVAILABLE, "the stream ended"));
    stream.write({ create_request: request });
    return {
      askProgress: () => {
        if (!over) stream.write({ progress_request: {} });
      },
      cancel: () => {
        over = true;
        stream.cancel();
      },
    };
  }

  close(): void {
    for (const client of this.#clients) client?.close();
  }

  async #unary<Response>(service: string, name: string, request: object): Promise<Response> {
    await this.login();
    try {
      return await this.#send<Response>(service, name, request);
    } catch (error) {
      if (this.#token === null || !isInvalidToken(error)) throw error;
      this.#token = null;
      await this.login();
      return this.#send<Response>(service, name, request);
    }
  }

  #send<Response>(service: string, name: string, request: object): Promise<Response> {
    const metadata = new Metadata();
    if (this.#token !== null) metadata.set("token", this.#token);
    const definition = this.#method(service, name);
    const at = this.#current;
    const { endpoint } = this;
    return new Promise((resolve, reject) => {
      this.#client().makeUnaryRequest(
        definition.path,
        definition.requestSerialize,
        decoder<Response>(definition),
        request,
        metadata,
        { deadline: Date.now() + DEADLINE_MS },
        (error, response) => {
          if (error === null && response !== undefined) return resolve(response);
          const failure = new EtcdCallError(
            error?.code ?? status.UNKNOWN,
            error?.details ?? "no response",
            endpoint,
          );
          if (isUnreachable(failure)) this.#leave(at);
          reject(failure);
        },
      );
    });
  }

  /** Moves to the next endpoint after a failure, unless another call did so already. */
  #leave(at: number): void {
    if (this.#current === at) this.#current = (at + 1) % this.#endpoints.length;
  }

  #client(): Client {
    const known = this.#clients[this.#current];
    if (known !== null && known !== undefined) return known;
    const { host, protocol } = new URL(this.endpoint);
    // grpc-js always sends a server name, but TLS allows no IP address as one.
    const name = { "grpc.ssl_target_name_override": "ip.invalid", "grpc.default_authority": host };
    const needsName = protocol === "https:" && isIP(hostOf(this.endpoint)) !== 0;
    const options = { ...CHANNEL_OPTIONS, ...(needsName ? name : {}) };
    const client = new Client(host, this.#credentials(this.endpoint), options);
    this.#clients[this.#current] = client;
    return client;
  }

  #method(service: string, name: string): MethodDefinition<object, object> {
    const methods = this.#package[`etcdserverpb.${service}`];
    if (methods === undefined || "format" in methods) throw new Error(`no service ${service}`);
    const definition = methods[name];
    if (definition === undefined) throw new Error(`no method ${service}.${name}`);
    return definition;
  }
}

/** True if a token has expired, or was given out before the users changed. etcd did not carry out the call. */
function isInvalidToken(error: unknown): boolean {
  if (!(error instanceof EtcdCallError)) return false;
  return (
    error.code === status.UNAUTHENTICATED || /revision of auth store is old/.test(error.details)
  );
}

/** True if a call failed because the endpoint did not reply, so that another endpoint may. */
export function isUnreachable(error: unknown): boolean {
  return (
    error instanceof EtcdCallError &&
    (error.code === status.UNAVAILABLE || error.code === status.DEADLINE_EXCEEDED)
  );
}

/** The cast is sound because v3-types.ts declares the messages of proto.ts as its loader options produce them. */
function decoder<Response>(definition: MethodDefinition<object, object>) {
  return (bytes: Buffer): Response => definition.responseDeserialize(bytes) as Response;
}

/** The name or address in a URL, without the brackets of IPv6. */
function hostOf(endpoint: string): string {
  return new URL(endpoint).hostname.replace(/^\[(.*)\]$/, "$1");
}
