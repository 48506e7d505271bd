import { FrameReader, type FrameSeen } from "./frames.js";

const DATA = 0;
const HEADERS = 1;
const RST_STREAM = 3;
const PING = 6;
const GOAWAY = 7;

/** Flag of a PING frame. */
const ACK = 0x1;
/** Flag of DATA and HEADERS frames. */
const END_STREAM = 0x1;

/** --grpc-keepalive-min-time; default 5 s. */
const MIN_TIME_MS = 5_000;
/** Shortest time between pings on a connection without calls. */
const IDLE_MIN_TIME_MS = 7_200_000;
/** Pings that may come too early before the connection is closed. */
const STRIKES_MAX = 2;

/** Error code of HTTP/2. */
const ENHANCE_YOUR_CALM = 0xb;

/**
 * Limits the keepalive pings of a client as etcd's gRPC server does. A client that pings more often than every 5 s, or at
 * all without a call, gets GOAWAY with `too_many_pings`.
 * Source: grpc-go internal/transport/http2_server.go, handlePing.
 */
export class PingPolicy {
  readonly #refuse: (goaway: Buffer) => void;
  readonly #now: () => number;
  readonly #open = new Set<number>();
  readonly #sent: FrameReader;
  #lastStream = 0;
  #lastPingAt = Number.NEGATIVE_INFINITY;
  #strikes = 0;
  #isOver = false;

  /**
   * @param refuse - called with the frame to send before the connection is closed
   * @param now - the current time, ms
   */
  constructor(refuse: (goaway: Buffer) => void, now = () => performance.now()) {
    this.#refuse = refuse;
    this.#now = now;
    this.#sent = new FrameReader((frame) => this.#sentFrame(frame));
  }

  /** Takes the next bytes that the server sends. */
  sent(chunk: Buffer): void {
    this.#sent.read(chunk);
    if (this.#strikes > STRIKES_MAX) this.#end();
  }

  /** Takes the next frame of the client. */
  received({ type, flags, stream }: FrameSeen): void {
    if (type === HEADERS && stream > this.#lastStream) {
      this.#lastStream = stream;
      this.#open.add(stream);
    } else if (type === RST_STREAM) this.#open.delete(stream);
    else if (type === PING && (flags & ACK) === 0) this.#ping();
  }

  #sentFrame({ type, flags, stream }: FrameSeen): void {
    if (type !== DATA && type !== HEADERS) {
      if (type === RST_STREAM) this.#open.delete(stream);
      return;
    }
    // Whoever is served may ping.
    this.#strikes = 0;
    this.#lastPingAt = Number.NEGATIVE_INFINITY;
    if ((flags & END_STREAM) !== 0) this.#open.delete(stream);
  }

  #ping(): void {
    const now = this.#now();
    const least = this.#open.size === 0 ? IDLE_MIN_TIME_MS : MIN_TIME_MS;
    if (now - this.#lastPingAt < least) this.#strikes++;
    this.#lastPingAt = now;
    // The ping is still acknowledged.
    if (this.#strikes > STRIKES_MAX) setImmediate(() => this.#end());
  }

  /** Ends the connection, once the server is not in the middle of a frame. */
  #end(): void {
    if (this.#isOver || !this.#sent.atBoundary) return;
    this.#isOver = true;
    const reason = Buffer.from("too_many_pings");
    const frame = Buffer.alloc(17);
    frame.writeUIntBE(8 + reason.length, 0, 3);
    frame[3] = GOAWAY;
    frame.writeUInt32BE(this.#lastStream, 9);
    frame.writeUInt32BE(ENHANCE_YOUR_CALM, 13);
    this.#refuse(Buffer.concat([frame, reason]));
  }
}
