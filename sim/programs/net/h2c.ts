/**
 * Lets a client that writes HTTP/2 itself (RFC 9113) call a server that takes `Frame`s. It translates at the client's end of the
 * connection, so faults and facts see each call when it is made, as they do for grpc-js.
 */
import hpack from "hpack.js";
import { type Frame, type Headers, PREFIX_BYTES } from "./grpc-frames.js";

export const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

const TYPE = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goaway: 7, window: 8, more: 9 };
const FLAG = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 };
const HEAD_BYTES = 9;
const PRIORITY_BYTES = 5;
const FRAME_BYTES_MAX = 16_384;
const WINDOW_BYTES = 65_535;
const SETTING_WINDOW = 4;
const TABLE = { table: { size: 4_096, maxSize: 4_096 } };
const REPLY = { ":status": "200", "content-type": "application/grpc" };
const UNIMPLEMENTED = 12;
const NOTHING: Buffer = Buffer.alloc(0);

/** The server's side. */
export interface FrameSink {
  open(id: number, headers: Readonly<Record<string, string>>): void;
  send(frame: Frame): void;
}

interface Stream {
  /** The beginning of the client's next message. */
  request: Buffer;
  /** What the client has granted, less what it got. The initial window comes on top. */
  credit: number;
  /** What the client has sent since it last got credit. */
  used: number;
  hasHeaders: boolean;
  readonly replies: (Buffer | Headers)[];
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

export class H2c {
  /** Whether the server is a program, which has flow control, and not a member. */
  isProgram = false;
  readonly #decoder = hpack.decompressor.create(TABLE);
  readonly #encoder = hpack.compressor.create(TABLE);
  readonly #streams = new Map<number, Stream>();
  readonly #pings: Buffer[] = [];
  readonly #output: Buffer[] = [];
  readonly #connection = { credit: WINDOW_BYTES, used: 0 };
  #input = NOTHING;
  #initialCredit = WINDOW_BYTES;
  #headersEndStream = false;
  /** Until then the client gets nothing, or it would take a server that hangs for ready. */
  #hasServerSpoken = false;

  /** @param deliver - takes bytes for the client */
  constructor(
    private readonly server: FrameSink,
    private readonly deliver: (bytes: Buffer) => void,
  ) {
    this.#put(TYPE.settings, 0, 0, NOTHING);
  }

  /** Takes what the client writes after the preface. */
  written(bytes: Buffer): void {
    let rest: Buffer = Buffer.concat([this.#input, bytes]);
    while (rest.length >= HEAD_BYTES && rest.length >= HEAD_BYTES + rest.readUIntBE(0, 3)) {
      const body = rest.subarray(HEAD_BYTES, HEAD_BYTES + rest.readUIntBE(0, 3));
      this.#take(rest.readUInt8(3), rest.readUInt8(4), rest.readUInt32BE(5), body);
      rest = rest.subarray(HEAD_BYTES + body.length);
    }
    this.#input = rest;
    this.#flush();
  }

  /** Takes what the server sends. */
  received(frame: Frame): void {
    this.#hasServerSpoken = true;
    if ("id" in frame) this.#reply(frame);
    else if (frame.kind === "settings") this.isProgram = frame.isProgram === true;
    else if (frame.kind === "goaway")
      this.#put(TYPE.goaway, 0, 0, Buffer.concat([uint32(frame.lastId), uint32(0)]));
    else if (frame.kind === "server-ping") this.#put(TYPE.ping, 0, 0, Buffer.alloc(8));
    else this.#put(TYPE.ping, FLAG.ack, 0, this.#pings.shift() ?? NOTHING);
    this.#flush();
  }

  #reply(frame: Extract<Frame, { id: number }>): void {
    const stream = this.#streams.get(frame.id);
    if (stream === undefined || frame.kind === "window") return;
    const { hasHeaders, replies } = stream;
    stream.hasHeaders = true;
    if (frame.kind === "headers") replies.push({ ...REPLY, ...frame.headers });
    else if (frame.kind === "data") {
      if (!hasHeaders) replies.push(REPLY);
      replies.push(Buffer.concat([Buffer.of(0), uint32(frame.bytes.length), frame.bytes]));
    } else if (frame.kind === "status") {
      const status = { "grpc-status": frame.code, "grpc-message": encodeURI(frame.details) };
      replies.push({ ...(hasHeaders ? {} : REPLY), ...frame.trailers, ...status });
    }
  }

  #take(type: number, flags: number, id: number, body: Buffer): void {
    const unpadded = (): Buffer =>
      flags & FLAG.padded ? body.subarray(1, body.length - body.readUInt8(0)) : body;
    const stream = this.#streams.get(id);
    switch (type) {
      case TYPE.headers:
      case TYPE.more:
        if (type === TYPE.headers) this.#headersEndStream = (flags & FLAG.endStream) !== 0;
        this.#decoder.write(unpadded().subarray(flags & FLAG.priority ? PRIORITY_BYTES : 0));
        if (flags & FLAG.endHeaders) this.#open(id);
        break;
      case TYPE.data:
        this.#grant(0, this.#connection, body.length);
        if (stream === undefined) break;
        this.#grant(id, stream, body.length);
        this.#request(id, stream, unpadded());
        if (flags & FLAG.endStream) this.server.send({ kind: "half-close", id });
        break;
      case TYPE.reset:
        if (this.#streams.delete(id)) this.server.send({ kind: "cancel", id });
        break;
      case TYPE.ping:
        if (!(flags & FLAG.ack)) this.#pings.push(body);
        this.server.send({ kind: flags & FLAG.ack ? "server-ping" : "ping" });
        break;
      case TYPE.settings:
        for (let at = 0; at < body.length; at += 6)
          if (body.readUInt16BE(at) === SETTING_WINDOW)
            this.#initialCredit = body.readUInt32BE(at + 2);
        if (!(flags & FLAG.ack)) this.#put(TYPE.settings, FLAG.ack, 0, NOTHING);
        break;
      case TYPE.window:
        if (id === 0) this.#connection.credit += body.readUInt32BE();
        else if (stream !== undefined) stream.credit += body.readUInt32BE();
    }
  }

  #open(id: number): void {
    const headers: Record<string, string> = {};
    this.#decoder.execute();
    for (let each = this.#decoder.read(); each !== null; each = this.#decoder.read()) {
      const { name, value } = each;
      headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
    }
    this.#streams.set(id, { request: NOTHING, credit: 0, used: 0, hasHeaders: false, replies: [] });
    this.server.open(id, headers);
    if (this.#headersEndStream) this.server.send({ kind: "half-close", id });
  }

  #request(id: number, stream: Stream, bytes: Buffer): void {
    let rest: Buffer = Buffer.concat([stream.request, bytes]);
    while (rest.length >= PREFIX_BYTES && rest.length >= PREFIX_BYTES + rest.readUInt32BE(1)) {
      const size = PREFIX_BYTES + rest.readUInt32BE(1);
      if (rest[0] === 0)
        this.server.send({ kind: "data", id, bytes: rest.subarray(PREFIX_BYTES, size) });
      else {
        this.server.send({ kind: "cancel", id });
        this.#reply({
          kind: "status",
          id,
          code: UNIMPLEMENTED,
          details: "compression is not simulated",
        });
      }
      rest = rest.subarray(size);
    }
    stream.request = rest;
  }

  /** A frame carries a whole message, so the client must never wait for credit in the middle of one. */
  #grant(id: number, window: { used: number }, size: number): void {
    window.used += size;
    if (window.used < WINDOW_BYTES / 2) return;
    this.#put(TYPE.window, 0, id, uint32(window.used));
    window.used = 0;
  }

  #put(type: number, flags: number, id: number, body: Buffer): void {
    this.#output.push(uint32(body.length).subarray(1), Buffer.of(type, flags), uint32(id), body);
  }

  #putHeaders(id: number, headers: Headers): void {
    const isLast = "grpc-status" in headers && this.#streams.delete(id);
    this.#encoder.write(
      Object.entries(headers).map(([name, value]) => ({
        name,
        value: `${value}`,
        incremental: false,
      })),
    );
    const block = this.#encoder.read();
    for (let at = 0; at < block.length; at += FRAME_BYTES_MAX) {
      const end = at + FRAME_BYTES_MAX;
      const flags =
        (end >= block.length ? FLAG.endHeaders : 0) | (at === 0 && isLast ? FLAG.endStream : 0);
      this.#put(at === 0 ? TYPE.headers : TYPE.more, flags, id, block.subarray(at, end));
    }
  }

  #flush(): void {
    for (const [id, stream] of this.#streams) {
      const { replies } = stream;
      for (let next = replies[0]; next !== undefined; next = replies[0]) {
        if (Buffer.isBuffer(next)) {
          const credit = Math.min(this.#connection.credit, this.#initialCredit + stream.credit);
          const size = Math.min(next.length, FRAME_BYTES_MAX, credit);
          if (size <= 0) break;
          this.#put(TYPE.data, 0, id, next.subarray(0, size));
          this.#connection.credit -= size;
          stream.credit -= size;
          if (this.isProgram) this.server.send({ kind: "window", id, size });
          replies[0] = next.subarray(size);
          if (size < next.length) continue;
        } else this.#putHeaders(id, next);
        replies.shift();
      }
    }
    if (this.#hasServerSpoken && this.#output.length > 0)
      this.deliver(Buffer.concat(this.#output.splice(0)));
  }
}
