import type { Micros } from "../../../core/kernel/index.js";
import {
  type End,
  type Frame,
  intercept,
  mayWrite,
  methodOf,
  type Receiver,
  sendFrame,
} from "../../../sim/programs/net/index.js";
import type { Process } from "../../../sim/programs/runtime/index.js";
import { etcdMethods } from "../../clients/etcd/index.js";
import { bytesAt, intAt, messageAt, WATCH_PATH, type Wire } from "../../clients/etcd-wire/index.js";
import {
  type CallFailure,
  encoderOf,
  failureOf,
  type MemberPort,
  MemberService,
  readMessage,
  type StreamHandle,
} from "../../protocols/etcd/index.js";
import { textOf } from "./member-facts.js";

/** Serves the gRPC calls of one connection to a member. */
export function serveGrpc(
  end: End<Frame>,
  portOf: (client: Process, sent: Micros) => MemberPort,
): Receiver<Frame> {
  const calls = new Map<number, ServedCall>();
  const closed = (): void => {
    for (const call of calls.values()) call.cancel();
    end.close();
  };
  sendFrame(end, { kind: "settings" });
  return {
    received: (frame) => {
      if (frame.kind === "ping") sendFrame(end, frame);
      else if (frame.kind === "data") calls.get(frame.id)?.receive(frame.bytes);
      else if (frame.kind === "half-close") calls.get(frame.id)?.halfClose();
      else if (frame.kind === "cancel") calls.get(frame.id)?.cancel();
      else if (frame.kind === "open" && end.peer !== null) {
        const service = new MemberService(portOf(end.peer.owner, frame.sent));
        const forget = (): void => void calls.delete(frame.id);
        calls.set(frame.id, new ServedCall(end, end.peer, service, frame, forget));
      }
    },
    ended: closed,
    failed: closed,
  };
}

class ServedCall {
  readonly #abort = new AbortController();
  /** Null for a unary call. */
  readonly #stream: StreamHandle | null = null;
  /** Requests for watches that are not answered yet, oldest first. */
  readonly #watches: Wire[] = [];

  constructor(
    private readonly end: End<Frame>,
    private readonly client: End<Frame>,
    private readonly service: MemberService,
    private readonly opened: Extract<Frame, { kind: "open" }>,
    private readonly forget: () => void,
  ) {
    const { path, options } = opened;
    if (etcdMethods().get(path)?.responseStream !== true) return;
    this.#stream = service.open(
      path,
      { options, signal: this.#abort.signal },
      { send: (message) => this.#reply(message), end: (failure) => this.#finish(failure) },
    );
  }

  receive(bytes: Buffer): void {
    const { path, options } = this.opened;
    const stream = this.#stream;
    const failed = (error: unknown): void =>
      stream === null ? this.#finish(failureOf(error)) : stream.gone(failureOf(error));
    try {
      const request = readMessage(this.service, path, bytes, stream !== null);
      const watch = path === WATCH_PATH ? messageAt(request, "create_request") : null;
      if (watch !== null) this.#watches.push(watch);
      if (stream !== null) {
        stream.message(request);
        return;
      }
      this.service.call(path, request, { options, signal: this.#abort.signal }).then((reply) => {
        this.#reply(reply);
        this.#finish(null);
      }, failed);
    } catch (error) {
      failed(error);
    }
  }

  halfClose(): void {
    this.#stream?.halfClosed();
  }

  cancel(): void {
    this.forget();
    this.#abort.abort(CANCELLED);
    this.#stream?.gone();
  }

  #reply(message: Wire): boolean {
    const { id, path } = this.opened;
    const method = methodOf(path);
    const wrote = method === "Txn" ? hasWritten(message) : mayWrite(method);
    this.client.owner.run.communicated(this.client.owner);
    intercept(this.client, "reply", method, wrote);
    const frame = { kind: "data", id, bytes: encode(path, message) } as const;
    const watch = message.created === true ? this.#watches.shift() : undefined;
    if (watch !== undefined) this.#noteWatch(watch, message);
    sendFrame(this.end, watch === undefined ? frame : { ...frame, isCreated: true });
    return true;
  }

  #noteWatch(watch: Wire, reply: Wire): void {
    const { run, host, unit } = this.client.owner;
    run.record(host, "program.watching", {
      unit,
      member: this.end.owner.host,
      key: textOf(bytesAt(watch, "key")),
      end: textOf(bytesAt(watch, "range_end")),
      from: intAt(watch, "start_revision"),
      revision: intAt(messageAt(reply, "header") ?? {}, "revision"),
    });
  }

  #finish(failure: CallFailure | null): void {
    if (this.#abort.signal.aborted) return;
    this.forget();
    const { code, details } = failure ?? { code: 0, details: "OK" };
    sendFrame(this.end, { kind: "status", id: this.opened.id, code, details });
  }
}

const encoders = new Map<string, ReturnType<typeof encoderOf>>();

function encode(path: string, message: Wire): Buffer {
  const encoder = encoders.getOrInsertComputed(path, () => encoderOf(path));
  return encoder(message);
}

/** Without a reason, each abort would build an exception with a stack. */
const CANCELLED = "cancelled";

/** Whether the branch that a transaction took has a put or a delete. */
function hasWritten({ responses }: Wire): boolean {
  return (Array.isArray(responses) ? responses : []).some((response: Wire) => {
    const nested = messageAt(response, "response_txn");
    return nested === null ? messageAt(response, "response_range") === null : hasWritten(nested);
  });
}
