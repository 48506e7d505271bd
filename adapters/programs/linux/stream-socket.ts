import { SECOND } from "../../../core/kernel/index.js";
import type { Address, ByteStream, Receiver } from "../net/index.js";
import { ERRNO } from "./numbers.js";

/** A write takes at most so much, and the connection delivers no more while so much is unread. */
const BUFFER_BYTES = 64 << 10;

/** Linux's defaults. The two of `close…` stand for `shutdown`. */
const OPTIONS = {
  closeRead: 0,
  closeWrite: 0,
  linger: -1,
  keepAlive: 0,
  idleSeconds: 7_200,
  intervalSeconds: 75,
  probes: 9,
};
export type SocketOption = keyof typeof OPTIONS;

/** A TCP socket that never blocks. A negative result is an errno. */
export class StreamSocket {
  readonly receiver: Receiver<Buffer>;
  readonly #stream: ByteStream;
  readonly #options = { ...OPTIONS };
  #unread: Buffer = Buffer.alloc(0);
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
        this.#unread = this.#unread.length === 0 ? bytes : Buffer.concat([this.#unread, bytes]);
        this.#stream.end.setReading(this.#unread.length < BUFFER_BYTES);
        changed();
      },
      ended: () => {
        this.#hasEnded = true;
        changed();
      },
      failed: (code) => {
        if (!this.#hasEnded) this.#error = ERRNO[code];
        this.#isBroken = true;
        changed();
      },
    };
    this.#stream = open(this.receiver);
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
      const isOver = this.#hasEnded || this.#isBroken || this.#options.closeRead;
      return isOver ? -this.takeError() : -ERRNO.EAGAIN;
    }
    const count = this.#unread.copy(into);
    this.#unread = this.#unread.subarray(count);
    this.#stream.end.setReading(this.#unread.length < BUFFER_BYTES);
    return count;
  }

  write(bytes: Buffer): number {
    if (this.#isBroken || this.#options.closeWrite) return -(this.takeError() || ERRNO.EPIPE);
    if (bytes.length === 0) return 0;
    if (this.#isFull) return -ERRNO.EAGAIN;
    const copy = Buffer.from(bytes.subarray(0, BUFFER_BYTES));
    this.#stream.write(copy);
    let hasRoom = false;
    this.#stream.end.whenWritable(() => {
      hasRoom = true;
      if (this.#isFull) this.changed();
      this.#isFull = false;
    });
    this.#isFull = !hasRoom;
    return copy.length;
  }

  set(option: SocketOption, value: number): void {
    const { end } = this.#stream;
    this.#options[option] = value;
    if (option === "closeWrite") end.shutdown();
    if (
      option === "closeWrite" ||
      option === "closeRead" ||
      option === "linger" ||
      this.#hasNewProbes
    )
      return;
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
