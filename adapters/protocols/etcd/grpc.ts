import type { Duplex } from "node:stream";
import {
  type Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type ServiceDefinition,
  type sendUnaryData,
  status,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { etcdMethods, etcdPackage, methodTypes, withoutZeros } from "../../clients/etcd/index.js";
import { isWire, type Wire } from "../../clients/etcd-wire/index.js";
import { clientOf } from "./caller.js";
import { ADDRESS_HEADER } from "./connection.js";
import type { CallContext, MemberService } from "./service.js";
import { CallFailure } from "./status.js";
import { failureOf, type StreamHandle, type StreamSink } from "./stream.js";

/** grpc-js refuses larger messages itself, with an error text that differs from Go's. */
const READ_MAX = 16 << 20;

/** A member's gRPC server. It doesn't listen; pass it connections with `take`. */
export class GrpcServer {
  readonly #server: Server;
  readonly #connections: ReturnType<Server["createConnectionInjector"]>;

  /** @param onError - called with an unexpected error and the path of the method */
  constructor(service: MemberService, onError: OnError = () => {}) {
    this.#server = new Server({
      "grpc.max_receive_message_length": READ_MAX,
      "grpc.max_send_message_length": -1,
      // --grpc-keepalive-interval and --grpc-keepalive-timeout
      "grpc.keepalive_time_ms": 7_200_000,
      "grpc.keepalive_timeout_ms": 20_000,
    });
    for (const definition of Object.values(etcdPackage())) {
      if ("format" in definition) continue;
      const methods = withCodec(definition);
      this.#server.addService(methods, implementation(methods, service, onError));
    }
    this.#connections = this.#server.createConnectionInjector(ServerCredentials.createInsecure());
  }

  /** Serves a connection from its first byte on. */
  take(connection: Duplex): void {
    this.#connections.injectConnection(connection);
  }

  /** Ends all calls and connections immediately. */
  close(): void {
    this.#connections.destroy();
    this.#server.forceShutdown();
  }
}

type OnError = (error: unknown, path: string) => void;

/**
 * Passes messages to and from grpc-js as bytes, because its error texts for invalid messages differ from Go's, and because
 * the size of what a client has not read yet must be known.
 */
function withCodec(definition: ServiceDefinition): ServiceDefinition {
  const unchanged = (bytes: Buffer): Buffer => bytes;
  return Object.fromEntries(
    Object.entries(definition).map(([name, method]) => [
      name,
      { ...method, requestDeserialize: unchanged, responseSerialize: unchanged },
    ]),
  );
}

type Encode = (message: Wire) => Buffer;

/** Encodes the responses of a method without zero values, as Go does. */
export function encoderOf(path: string): Encode {
  const method = etcdMethods().get(path);
  const types = methodTypes(path);
  if (method === undefined || types === null) throw new Error(`no method ${path}`);
  return (message) => method.responseSerialize(withoutZeros(message, types.response));
}

/** Decodes a request message. Throws a `CallFailure` with the error text of Go's gRPC. */
export function readMessage(
  service: MemberService,
  path: string,
  bytes: unknown,
  stream: boolean,
): Wire {
  const message = bytes instanceof Buffer ? bytes : Buffer.alloc(0);
  service.checkSize(message.length);
  try {
    const value: unknown = etcdMethods().get(path)?.requestDeserialize(message);
    return isWire(value) ? value : {};
  } catch (error) {
    const why = error instanceof RangeError ? "unexpected EOF" : failureOf(error).message;
    const where = stream
      ? "grpc: failed to unmarshal the received message"
      : "grpc: error unmarshalling request:";
    throw new CallFailure(status.INTERNAL, `${where} ${why}`);
  }
}

function implementation(
  methods: ServiceDefinition,
  service: MemberService,
  onError: OnError,
): UntypedServiceImplementation {
  const handlers: UntypedServiceImplementation = {};
  for (const [name, { path, requestStream, responseStream }] of Object.entries(methods)) {
    const encode = encoderOf(path);
    const failed = (error: unknown): CallFailure => {
      const failure = failureOf(error);
      if (failure.cause !== undefined) onError(failure.cause, path);
      return failure;
    };
    const open = (call: Outgoing): StreamHandle => {
      const handle: StreamHandle = service.open(
        path,
        contextOf(call),
        sinkOf(encode, call, failed, () => handle.drained()),
      );
      call.on("cancelled", () => handle.gone());
      return handle;
    };
    /** Delivers a message of a stream. An invalid message ends the stream. */
    const deliver = (handle: StreamHandle, bytes: unknown): void => {
      try {
        handle.message(readMessage(service, path, bytes, true));
      } catch (error) {
        handle.gone(failureOf(error));
      }
    };
    if (requestStream) {
      handlers[name] = (call: ServerDuplexStream<unknown, Buffer>) => {
        const handle = open(call);
        inTurns(call, (bytes) => deliver(handle, bytes));
        call.on("end", () => handle.halfClosed());
      };
    } else if (responseStream) {
      handlers[name] = (call: ServerWritableStream<unknown, Buffer>) => {
        deliver(open(call), call.request);
      };
    } else {
      handlers[name] = (call: ServerUnaryCall<unknown, Buffer>, done: sendUnaryData<Buffer>) => {
        const context = contextOf(call);
        const answer = async (): Promise<Buffer> => {
          const request = readMessage(service, path, call.request, false);
          return encode(await service.call(path, request, context));
        };
        answer().then(
          (message) => done(null, message),
          (error: unknown) => done(statusObject(failed(error))),
        );
      };
    }
  }
  return handlers;
}

/** Longest time that the messages of one stream may take before other clients are served, ms. */
const TURN_MS = 5;

/** Reads the messages of a stream, and lets other clients have their turn after every 5 ms of work. */
function inTurns(
  call: ServerDuplexStream<unknown, Buffer>,
  deliver: (bytes: unknown) => void,
): void {
  let begun: number | null = null;
  call.on("data", (bytes: unknown) => {
    if (begun === null) {
      begun = performance.now();
      setImmediate(() => {
        begun = null;
        call.resume();
      });
    }
    deliver(bytes);
    if (performance.now() - begun > TURN_MS) call.pause();
  });
}

interface Cancellable {
  readonly metadata: Metadata;
  on(event: "cancelled", listener: () => void): unknown;
}

function contextOf(call: Cancellable): CallContext {
  const controller = new AbortController();
  call.on("cancelled", () => controller.abort());
  const value = (name: string): string | undefined => {
    const [found] = call.metadata.get(name);
    return found === undefined ? undefined : String(found);
  };
  const address = call.metadata.get(ADDRESS_HEADER).at(-1);
  const token = value("token") ?? value("authorization");
  return {
    options: {
      client: clientOf(String(address ?? ""), value("user-agent")),
      ...(token === undefined ? {} : { token }),
      ...(value("hasleader") === "true" ? { requireLeader: true } : {}),
    },
    signal: controller.signal,
  };
}

/** The common part of grpc-js's duplex and server-streaming calls. */
interface Outgoing extends Cancellable {
  readonly cancelled: boolean;
  write(message: Buffer, sent: () => void): boolean;
  end(): void;
  emit(event: "error", error: unknown): boolean;
}

/**
 * Bytes that a client may leave unread before its stream is blocked; as in Go's gRPC. grpc-js itself blocks after 16
 * messages, and a client with 100,000 watches would be blocked and unblocked all the time.
 */
const UNREAD_MAX = 64 << 10;

function sinkOf(
  encode: Encode,
  call: Outgoing,
  failed: (error: unknown) => CallFailure,
  drained: () => void,
): StreamSink {
  let unread = 0;
  let isBlocked = false;
  return {
    send: (message) => {
      const bytes = encode(message);
      unread += bytes.length;
      call.write(bytes, () => {
        unread -= bytes.length;
        if (!isBlocked || unread > UNREAD_MAX / 2) return;
        isBlocked = false;
        drained();
      });
      isBlocked ||= unread > UNREAD_MAX;
      return !isBlocked;
    },
    end: (failure) => {
      if (failure === null) call.end();
      // An error event after the end of the call would be thrown.
      else if (!call.cancelled) call.emit("error", statusObject(failed(failure)));
    },
  };
}

function statusObject({ code, details }: CallFailure) {
  return { name: status[code] ?? "UNKNOWN", message: details, code, details };
}
