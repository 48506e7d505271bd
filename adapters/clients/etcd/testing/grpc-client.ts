import {
  Client,
  type ClientDuplexStream,
  type ClientReadableStream,
  credentials,
  Metadata,
  type ServiceError,
  status,
} from "@grpc/grpc-js";
import type {
  ResponseHeader,
  V3Response,
  WatchMessage,
  WatchResponse,
} from "../../../../core/models/etcd/index.js";
import type { CallRequest } from "../../etcd-wire/calls.js";
import { readHeader } from "../../etcd-wire/fields.js";
import type { CallName } from "../../etcd-wire/index.js";
import {
  bytesAt,
  isWire,
  readWatchResponse,
  WATCH_PATH,
  type Wire,
} from "../../etcd-wire/index.js";
import { failureOf, pathOf, watchRequestMessage } from "../../etcd-wire/testing/client-side.js";
import { writeRequest } from "../../etcd-wire/testing/requests.js";
import { readAnyResponse } from "../../etcd-wire/testing/responses.js";
import type { MethodDefinition } from "../grpc-types.js";
import { etcdMethods } from "../proto.js";

/** The outcome of a call without a reply: its deadline expired, or the connection was refused or closed. */
export interface NoReply {
  readonly ok: false;
  readonly unreachable: "timeout" | "refused" | "closed";
}

/** Options of one call. */
export interface GrpcCallOptions {
  /** Default 5 s. */
  readonly deadlineMs?: number;
  /** Token returned by `authenticate`. */
  readonly token?: string;
  /** Fail the call if the member has no leader (metadata `hasleader`). */
  readonly hasLeader?: boolean;
}

/** A watch stream that takes and returns the values of `core/models/etcd`. */
export interface GrpcWatchStream {
  send(message: WatchMessage): void;
  /** Stops reading until `resume`, so that HTTP/2 flow control blocks the member. */
  pause(): void;
  resume(): void;
  cancel(): void;
}

/** Receives the responses of a watch stream. */
export interface GrpcWatchListener {
  response(header: ResponseHeader, response: WatchResponse): void;
  /** Called once when the stream ends, also after `cancel`. */
  ended(outcome: Exclude<V3Response, { readonly ok: true }> | NoReply): void;
}

/**
 * A client of one etcd member that takes and returns the values of `core/models/etcd`, so that replies of a simulated
 * and a real member can be compared directly. It never retries and has only one endpoint.
 */
export class EtcdGrpcClient {
  readonly #client: Client;

  /** @param address - `host:port`, without TLS */
  constructor(address: string) {
    this.#client = new Client(address, credentials.createInsecure(), {
      "grpc.enable_http_proxy": 0,
      "grpc.max_receive_message_length": 64 << 20,
      "grpc.initial_reconnect_backoff_ms": 100,
      "grpc.max_reconnect_backoff_ms": 1_000,
      // Otherwise clients in one process share a connection, its flow control and its failures.
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  /** Sends a request that has a single response. Never rejects. */
  call(
    request: CallRequest<CallName>,
    options: GrpcCallOptions = {},
  ): Promise<V3Response | NoReply> {
    const name = request.op;
    const path = pathOf(name);
    const message = writeRequest(name, request);
    const read = (answer: Wire): V3Response => readAnyResponse(name, answer);
    return name === "lease-keep-alive"
      ? this.#firstOfStream(path, message, options, read)
      : this.#unary(path, message, options, read);
  }

  /** Downloads a snapshot file. Never rejects. */
  snapshot(
    options: GrpcCallOptions = {},
  ): Promise<Buffer | Exclude<V3Response, { readonly ok: true }> | NoReply> {
    const method = methodAt("/etcdserverpb.Maintenance/Snapshot");
    const stream: ClientReadableStream<Wire> = this.#client.makeServerStreamRequest(
      method.path,
      method.requestSerialize,
      decode(method),
      {},
      metadataOf(options),
      { deadline: Date.now() + (options.deadlineMs ?? 30_000) },
    );
    return new Promise((resolve) => {
      const parts: Buffer[] = [];
      stream.on("data", (part: Wire) => parts.push(Buffer.from(bytesAt(part, "blob"), "latin1")));
      stream.on("error", (error: ServiceError) => resolve(outcomeOf(error)));
      stream.on("end", () => resolve(Buffer.concat(parts)));
    });
  }

  /** Opens a watch stream; create watches on it with `send`. */
  watch(listener: GrpcWatchListener, options: GrpcCallOptions = {}): GrpcWatchStream {
    const stream = this.#duplex(WATCH_PATH, options, false);
    let over = false;
    const end = (error: ServiceError | null): void => {
      if (over) return;
      over = true;
      listener.ended(error === null ? { ok: false, unreachable: "closed" } : outcomeOf(error));
    };
    stream.on("data", (message: Wire) =>
      listener.response(readHeader(message), readWatchResponse(message)),
    );
    stream.on("error", end);
    stream.on("end", () => end(null));
    return {
      send: (message) => stream.write(watchRequestMessage(message)),
      pause: () => stream.pause(),
      resume: () => stream.resume(),
      cancel: () => stream.cancel(),
    };
  }

  close(): void {
    this.#client.close();
  }

  #unary(
    path: string,
    message: Wire,
    options: GrpcCallOptions,
    read: (answer: Wire) => V3Response,
  ): Promise<V3Response | NoReply> {
    const method = methodAt(path);
    return new Promise((resolve) => {
      this.#client.makeUnaryRequest(
        method.path,
        method.requestSerialize,
        decode(method),
        message,
        metadataOf(options),
        { deadline: deadlineOf(options) },
        (error, answer) => {
          if (error !== null) resolve(outcomeOf(error));
          else resolve(answer === undefined ? { ok: false, unreachable: "closed" } : read(answer));
        },
      );
    });
  }

  #firstOfStream(
    path: string,
    message: Wire,
    options: GrpcCallOptions,
    read: (answer: Wire) => V3Response,
  ): Promise<V3Response | NoReply> {
    const stream = this.#duplex(path, options, true);
    return new Promise((resolve) => {
      stream.on("data", (answer: Wire) => {
        resolve(read(answer));
        stream.end();
      });
      stream.on("error", (error: ServiceError) => resolve(outcomeOf(error)));
      stream.on("end", () => resolve({ ok: false, unreachable: "closed" }));
      stream.write(message);
    });
  }

  #duplex(path: string, options: GrpcCallOptions, due: boolean): ClientDuplexStream<Wire, Wire> {
    const method = methodAt(path);
    return this.#client.makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      decode(method),
      metadataOf(options),
      due ? { deadline: deadlineOf(options) } : {},
    );
  }
}

function deadlineOf(options: GrpcCallOptions): number {
  return Date.now() + (options.deadlineMs ?? 5_000);
}

function metadataOf(options: GrpcCallOptions): Metadata {
  const metadata = new Metadata();
  if (options.token !== undefined) metadata.set("token", options.token);
  if (options.hasLeader === true) metadata.set("hasleader", "true");
  return metadata;
}

/** Tells a member's error from a missing reply. grpc-js reports both as a status. */
function outcomeOf(error: ServiceError): Exclude<V3Response, { readonly ok: true }> | NoReply {
  if (error.code === status.DEADLINE_EXCEEDED) return { ok: false, unreachable: "timeout" };
  if (error.code === status.CANCELLED) return { ok: false, unreachable: "closed" };
  // "No connection established": the request was never sent.
  if (error.code === status.UNAVAILABLE && !error.details.startsWith("etcdserver:")) {
    const refused =
      error.details.includes("ECONNREFUSED") || error.details.includes("No connection");
    return { ok: false, unreachable: refused ? "refused" : "closed" };
  }
  return failureOf(error.code, error.details) ?? { ok: false, unreachable: "closed" };
}

function methodAt(path: string): MethodDefinition<object, object> {
  const method = etcdMethods().get(path);
  if (method === undefined) throw new Error(`no method ${path}`);
  return method;
}

function decode(method: MethodDefinition<object, object>) {
  return (buffer: Buffer): Wire => {
    const message: unknown = method.responseDeserialize(buffer);
    return isWire(message) ? message : {};
  };
}
