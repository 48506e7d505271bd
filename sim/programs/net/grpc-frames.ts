import type { Micros } from "../../../core/kernel/index.js";
import type { End } from "./tcp.js";

/** The headers or trailers of a call, as grpc-js gives them to HTTP/2. */
export type Headers = Readonly<Record<string, unknown>>;

/** What gRPC needs of HTTP/2. The messages in `data` are encoded, as on a real connection. */
export type Frame =
  | { readonly kind: "settings"; readonly isProgram?: true }
  /** The other end sends it back. */
  | { readonly kind: "ping" | "server-ping" }
  /** The server finishes the calls up to `lastId`, and takes no others. */
  | { readonly kind: "goaway"; readonly lastId: number }
  | {
      readonly kind: "open";
      readonly id: number;
      readonly path: string;
      readonly options: CallMetadata;
      readonly sent: Micros;
      readonly headers: Headers;
    }
  | { readonly kind: "headers"; readonly id: number; readonly headers: Headers }
  | {
      readonly kind: "data";
      readonly id: number;
      readonly bytes: Buffer;
      readonly isCreated?: true;
    }
  /** The receiver has read this many bytes of a call. */
  | { readonly kind: "window"; readonly id: number; readonly size: number }
  | { readonly kind: "half-close" | "cancel"; readonly id: number }
  | {
      readonly kind: "status";
      readonly id: number;
      readonly code: number;
      readonly details: string;
      readonly trailers?: Headers;
    };

/** The status of a call that either side has given up. */
export const CANCELLED = 1;

const FRAME_BYTES = 20;

/** Each message follows a flag and its length. */
export const PREFIX_BYTES = 5;

/** The initial window of a stream in HTTP/2. */
const WINDOW_BYTES = 65_535;

/** Sends a frame on a connection. */
export function sendFrame(end: End<Frame>, frame: Frame): void {
  end.send(frame, FRAME_BYTES + (frame.kind === "data" ? frame.bytes.length : 0));
}

/** `Put` for `/etcdserverpb.KV/Put`. */
export function methodOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Returns headers as Node's HTTP/2 receives them: as text, with repeated ones joined. */
export function onWire(headers: Headers): Headers {
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name, [value].flat().join(", ")]),
  );
}

/** The flow control of one end of a call between two programs. A message is always sent whole, and then its writer waits. */
export class FlowControl {
  #unacknowledged = 0;
  #read = 0;
  #writer: (() => void) | null = null;

  constructor(
    private readonly end: End<Frame>,
    private readonly id: number,
  ) {}

  /** Counts a message that was sent, and calls `done` in a tick once the window has room. */
  wrote(message: Buffer, done?: () => void): void {
    this.#unacknowledged += PREFIX_BYTES + message.length;
    this.#writer = done ?? this.#writer;
    this.acknowledged(0);
  }

  /** Takes a frame `window`. */
  acknowledged(size: number): void {
    this.#unacknowledged -= size;
    if (this.#writer === null || this.#unacknowledged > WINDOW_BYTES) return;
    process.nextTick(this.#writer);
    this.#writer = null;
  }

  /** Counts a message that the program has read. As in nghttp2, the peer learns of it after half a window. */
  read(message: Buffer): void {
    this.#read += PREFIX_BYTES + message.length;
    if (this.#read < WINDOW_BYTES / 2) return;
    sendFrame(this.end, { kind: "window", id: this.id, size: this.#read });
    this.#read = 0;
  }
}

/** The metadata of a call that etcd reads. */
export interface CallMetadata {
  readonly token?: string;
  readonly requireLeader?: boolean;
}

/** Whether a method may change keys or leases. */
export function mayWrite(method: string): boolean {
  return /^(Put|DeleteRange|Txn|Compact|Lease(Grant|Revoke)|Lock|Unlock|Campaign|Proclaim|Resign)$/.test(
    method,
  );
}
