import { EventEmitter } from "node:events";
import { Duplex } from "node:stream";
import {
  CANCELLED,
  FlowControl,
  type Frame,
  type Headers,
  methodOf,
  onWire,
  PREFIX_BYTES,
  sendFrame,
} from "./grpc-frames.js";
import { intercept } from "./intercept.js";
import type { End, Receiver } from "./tcp.js";

const NGHTTP2_CANCEL = 8;

/** What grpc-js uses of a `ServerHttp2Session`: one connection to a program's server. */
export class Session extends EventEmitter implements Receiver<Frame> {
  /** It takes no new calls. */
  closed = false;
  destroyed = false;
  readonly socket: Readonly<Record<string, string | number>>;
  readonly #streams = new Map<number, ServedStream>();
  readonly #pings: ((error: null) => void)[] = [];
  readonly #release: () => void;
  #lastId = 0;

  constructor(
    private readonly end: End<Frame>,
    private readonly serve: (stream: Duplex, headers: Headers) => void,
  ) {
    super();
    const { local, remote, owner } = end;
    this.socket = {
      localAddress: local.ip,
      localPort: local.port,
      remoteAddress: remote.ip,
      remotePort: remote.port,
    };
    this.#release = owner.keepAlive();
    sendFrame(end, { kind: "settings", isProgram: true });
  }

  received(frame: Frame): void {
    if (frame.kind === "ping") sendFrame(this.end, frame);
    else if (frame.kind === "server-ping") this.#pings.shift()?.(null);
    else if (frame.kind === "open") this.#open(frame);
    else if ("id" in frame) this.#streams.get(frame.id)?.received(frame);
  }

  ended(): void {
    this.destroy();
  }

  failed(): void {
    this.destroy();
  }

  ping(answered: (error: null) => void): boolean {
    this.#pings.push(answered);
    sendFrame(this.end, { kind: "server-ping" });
    return true;
  }

  /** grpc-js always calls `close` next, which sends the frame. */
  goaway(): void {}

  /** Lets the running calls finish, and then waits for the client to close its end. */
  close(closed?: () => void): void {
    if (this.closed || this.destroyed) return;
    this.closed = true;
    if (closed !== undefined) this.once("close", closed);
    sendFrame(this.end, { kind: "goaway", lastId: this.#lastId });
    this.#shutDownIfDrained();
  }

  destroy(code?: number): void {
    if (this.destroyed) return;
    this.destroyed = true;
    for (const [id, stream] of this.#streams) {
      if (code === NGHTTP2_CANCEL && !stream.destroyed) {
        sendFrame(this.end, { kind: "status", id, code: CANCELLED, details: "Call cancelled" });
      }
      stream.destroy();
    }
    this.end.close();
    this.#release();
    process.nextTick(() => this.emit("close"));
  }

  #open({ id, path, headers }: Extract<Frame, { kind: "open" }>): void {
    // The client repeats such a call elsewhere when it gets the `goaway`.
    if (this.closed) return;
    const { end } = this;
    for (const owner of [end.owner, end.peer?.owner]) owner?.run.communicated(owner);
    const stream = new ServedStream(this, end, id, methodOf(path));
    this.#lastId = id;
    this.#streams.set(id, stream);
    stream.once("close", () => {
      this.#streams.delete(id);
      this.#shutDownIfDrained();
    });
    this.serve(stream, { ...headers, ":path": path, "content-type": "application/grpc" });
  }

  #shutDownIfDrained(): void {
    if (this.closed && !this.destroyed && this.#streams.size === 0) this.end.shutdown();
  }
}

/** What grpc-js uses of a `ServerHttp2Stream`: one call. Each chunk is one message with its prefix. */
class ServedStream extends Duplex {
  readonly #end: End<Frame>;
  readonly #flow: FlowControl;
  #hasReplied = false;

  constructor(
    readonly session: Session,
    end: End<Frame>,
    private readonly id: number,
    private readonly method: string,
  ) {
    super({ autoDestroy: false, readableObjectMode: true });
    this.#end = end;
    this.#flow = new FlowControl(end, id);
    this.on("data", (chunk: Buffer) => this.#flow.read(chunk.subarray(PREFIX_BYTES)));
  }

  received(frame: Frame): void {
    if (frame.kind === "half-close") this.push(null);
    // As with Node's HTTP/2, a request that arrives together with its cancellation still reaches the handler.
    else if (frame.kind === "cancel") this.#end.owner.enter(() => this.destroy());
    else if (frame.kind === "window") this.#flow.acknowledged(frame.size);
    else if (frame.kind === "data") {
      const prefix = Buffer.alloc(PREFIX_BYTES);
      prefix.writeUInt32BE(frame.bytes.length, 1);
      this.push(Buffer.concat([prefix, frame.bytes]));
    }
  }

  respond(headers: Headers, { endStream = false } = {}): void {
    if (endStream) this.sendTrailers(headers);
    else sendFrame(this.#end, { kind: "headers", id: this.id, headers: onWire(headers) });
  }

  sendTrailers({ "grpc-status": code, "grpc-message": message, ...others }: Headers): void {
    const status = { code: Number(code), details: decodeURI(String(message ?? "")) };
    this.#reply({ kind: "status", id: this.id, ...status, trailers: onWire(others) });
    this.destroy();
  }

  override _read(): void {}

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    const bytes = chunk.subarray(PREFIX_BYTES);
    this.#reply({ kind: "data", id: this.id, bytes });
    this.#flow.wrote(bytes, done);
  }

  override _final(done: () => void): void {
    done();
    this.emit("wantTrailers");
  }

  /** Nothing tells which methods of a program change something, so faults take each call for a write. */
  #reply(frame: Frame): void {
    const client = this.#end.peer;
    if (!this.#hasReplied && client !== null) intercept(client, "reply", this.method, true);
    this.#hasReplied = true;
    sendFrame(this.#end, frame);
  }
}
