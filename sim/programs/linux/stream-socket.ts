import { MILLISECOND, SECOND } from "../../../core/kernel/index.js";
import type { Address, ByteStream, Receiver, TcpError } from "../net/index.js";
import { ERRNO } from "./numbers.js";

/** A write takes at most so much, and the connection delivers no more while so much is unread. */
const BUFFER_BYTES = 64 << 10;

/** The part of a receive buffer that Linux 7.3 spends on bookkeeping, by measurement. It is at most half of a small one. */
const OVERHEAD_BYTES = 4_096;

/** Linux's defaults. The two of `close…` stand for `shutdown`. The sizes of buffers are those of `getsockopt`, or 0 if they are not set. */
const OPTIONS = {
  closeRead: 0,
  closeWrite: 0,
  linger: -1,
  keepAlive: 0,
  idleSeconds: 7_200,
  intervalSeconds: 75,
  probes: 9,
  userTimeoutMs: 0,
  sendBufferBytes: 0,
  receiveBufferBytes: 0,
};
export type SocketOption = keyof typeof OPTIONS;

/** A TCP socket that never blocks. A negative result is an errno. */
export class StreamSocket {
  readonly receiver: Receiver<Buffer>;
  readonly #stream: ByteStream;
  readonly #options = { ...OPTIONS };
  #unread: Buffer = Buffer.alloc(0);
  /** The memory right behind `#unread`, so that many small arrivals do not each copy all that is unread. */
  #spare: Buffer = this.#unread;
  #isConnected = false;
  #hasEnded = false;
  #isBroken = false;
  #isFull = false;
  #hasNewProbes = false;
  /** As in the kernel, only one call gets it. */
  #error = 0;

  /** @param changed - called when a call that has answered EAGAIN may now succeed */
  constructor(
    open: (receiver: Receiver<Buffer>) => ByteStream,
    private readonly changed: () => void,
  ) {
    this.receiver = {
      connected: () => {
        this.#isConnected = true;
        changed();
      },
      received: (bytes) => {
        this.#append(bytes);
        this.#updateWindow();
        changed();
      },
      ended: () => {
        this.#hasEnded = true;
        changed();
      },
      failed: (code) => {
        this.#error = this.#errorOf(code);
        this.#isBroken = true;
        changed();
      },
    };
    this.#stream = open(this.receiver);
  }

  #append(bytes: Buffer): void {
    const size = this.#unread.length + bytes.length;
    if (this.#unread.length === 0) {
      this.#unread = bytes;
      this.#spare = bytes.subarray(size);
      return;
    }
    if (this.#spare.length < bytes.length) {
      const larger = Buffer.allocUnsafe(2 * size);
      this.#unread = larger.subarray(0, this.#unread.copy(larger));
      this.#spare = larger.subarray(this.#unread.length);
    }
    this.#spare = this.#spare.subarray(bytes.copy(this.#spare));
    this.#unread = Buffer.from(this.#unread.buffer, this.#unread.byteOffset, size);
  }

  #updateWindow(): void {
    const { end } = this.#stream;
    const { receiveBufferBytes: bytes } = this.#options;
    const capacity = Math.max(bytes / 2, bytes - OVERHEAD_BYTES);
    if (bytes === 0) end.setReading(this.#unread.length < BUFFER_BYTES);
    else end.setWindow(Math.max(0, capacity - this.#unread.length));
  }

  /** As in `tcp_reset`, a reset after the peer's close is a broken pipe, and means nothing once both ends have closed. */
  #errorOf(code: TcpError): number {
    if (!this.#hasEnded) return ERRNO[code];
    if (code === "ETIMEDOUT") return ERRNO.ETIMEDOUT;
    return this.#options.closeWrite ? 0 : ERRNO.EPIPE;
  }

  /** As in RFC 9293. The states that only wait for an acknowledgement are skipped. */
  get phase(): "SYN_SENT" | "ESTABLISHED" | "FIN_WAIT2" | "CLOSE_WAIT" | "CLOSE" {
    if (this.#isBroken) return "CLOSE";
    if (!this.#isConnected) return "SYN_SENT";
    if (this.#hasEnded) return this.#options.closeWrite ? "CLOSE" : "CLOSE_WAIT";
    return this.#options.closeWrite ? "FIN_WAIT2" : "ESTABLISHED";
  }

  get local(): Address {
    return this.#stream.end.local;
  }

  get remote(): Address {
    return this.#stream.end.remote;
  }

  ready(): number {
    return this.#isConnected ? 0 : -(this.#error || ERRNO.EAGAIN);
  }

  get unread(): Buffer {
    return this.#unread;
  }

  /** What `poll` needs. */
  get state(): Record<"isBroken" | "hasError" | "hasRoom" | "endsReads" | "endsWrites", boolean> {
    return {
      isBroken: this.#isBroken,
      hasError: this.#error !== 0,
      hasRoom: this.#isConnected && !this.#isFull,
      endsReads: this.#hasEnded || this.#options.closeRead !== 0,
      endsWrites: this.#options.closeWrite !== 0,
    };
  }

  read(into: Buffer): number {
    if (this.#unread.length === 0) {
      // The end of the stream comes before an error, as in `tcp_recvmsg_locked`.
      if (this.#hasEnded) return 0;
      const isOver = this.#hasEnded || this.#isBroken || this.#options.closeRead;
      return isOver ? -this.takeError() : -ERRNO.EAGAIN;
    }
    const count = this.#unread.copy(into);
    this.#unread = this.#unread.subarray(count);
    this.#updateWindow();
    return count;
  }

  write(bytes: Buffer): number {
    if (this.#isBroken || this.#options.closeWrite) return -(this.takeError() || ERRNO.EPIPE);
    if (bytes.length === 0) return 0;
    // A write takes any room, although `poll` waits for more.
    if (this.#isFull && this.#stream.end.room <= 0) return -ERRNO.EAGAIN;
    // There is no room if the buffer has just been made smaller.
    const copy = Buffer.from(bytes.subarray(0, Math.min(BUFFER_BYTES, this.#stream.end.room)));
    if (copy.length > 0) this.#stream.write(copy);
    let hasRoom = false;
    this.#stream.end.whenWritable(() => {
      hasRoom = true;
      if (this.#isFull) this.changed();
      this.#isFull = false;
    });
    this.#isFull = !hasRoom;
    return copy.length || -ERRNO.EAGAIN;
  }

  set(option: SocketOption, value: number): void {
    const { end } = this.#stream;
    this.#options[option] = value;
    if (option === "closeWrite") end.shutdown();
    else if (option === "userTimeoutMs") end.setUserTimeout(value * MILLISECOND);
    else if (option === "sendBufferBytes") end.setSendBuffer(value);
    else if (option === "receiveBufferBytes") this.#updateWindow();
    else if (option !== "closeRead" && option !== "linger") this.#updateProbes();
  }

  #updateProbes(): void {
    if (this.#hasNewProbes) return;
    const { end } = this.#stream;
    // Go sets four options in a row, and each would leave a timer behind.
    this.#hasNewProbes = true;
    end.owner.soon(() => {
      this.#hasNewProbes = false;
      const { keepAlive, idleSeconds, intervalSeconds, probes } = this.#options;
      end.keepAlive(keepAlive ? idleSeconds * SECOND : null, intervalSeconds * SECOND, probes);
    });
  }

  close(): void {
    const { end } = this.#stream;
    if (this.#options.linger === 0 || this.#unread.length > 0) end.abort();
    else end.close();
  }

  takeError(): number {
    const error = this.#error;
    this.#error = 0;
    return error;
  }
}
