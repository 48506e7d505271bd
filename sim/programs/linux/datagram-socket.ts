import dgram from "node:dgram";
import { ERRNO } from "./numbers.js";

export interface Endpoint {
  readonly ip: string;
  readonly port: number;
}

interface Datagram {
  readonly bytes: Buffer;
  readonly from: Endpoint;
}

export const PAYLOAD_BYTES_MAX = 65_507;
/** About as many small datagrams fit into Linux's default buffer. */
export const QUEUED_MAX = 256;

/** A UDP socket that never blocks, on the simulated `node:dgram`. A negative result is an errno. */
export class DatagramSocket {
  readonly #socket = dgram.createSocket("udp4");
  readonly #queue: Datagram[] = [];
  readonly #isConnected: boolean;
  /** What closed ports have sent back, and no call has reported yet. */
  readonly #refusals: Datagram[] = [];
  #status: number = -ERRNO.EAGAIN;

  /** @param remote - its peer; if it is not connected, that of the last read or the next write */
  constructor(
    readonly local: Endpoint,
    public remote: Endpoint | null,
    changed: () => void,
  ) {
    const socket = this.#socket;
    const settle = (status: number): void => {
      this.#status = status;
      changed();
    };
    this.#isConnected = remote !== null;
    socket.on("error", () => settle(-ERRNO.EADDRINUSE));
    socket.on("message", (bytes, { address: ip, port }) => {
      if (this.#queue.length < QUEUED_MAX) this.#queue.push({ bytes, from: { ip, port } });
      changed();
    });
    socket.on("refused", (from: Endpoint, bytes: Buffer) => {
      if (this.#refusals.length < QUEUED_MAX) this.#refusals.push({ bytes, from });
      changed();
    });
    socket.setBroadcast(true);
    socket.bind(local.port, local.ip, () => settle(0));
    if (remote !== null) socket.connect(remote.port, remote.ip);
  }

  ready(): number {
    return this.#status;
  }

  takeAll(): Datagram[] {
    return this.#queue.splice(0);
  }

  takeRefusals(): Datagram[] {
    return this.#refusals.splice(0);
  }

  /** Only a connected socket gets the error, and only once: see udp(7). */
  #wasRefused(): boolean {
    return this.#isConnected && this.takeRefusals().length > 0;
  }

  read(into: Buffer): number {
    if (this.#wasRefused()) return -ERRNO.ECONNREFUSED;
    const first = this.#queue.shift();
    if (first === undefined) return -ERRNO.EAGAIN;
    this.remote = first.from;
    return first.bytes.copy(into);
  }

  write(bytes: Buffer): number {
    if (bytes.length > PAYLOAD_BYTES_MAX) return -ERRNO.EMSGSIZE;
    if (this.remote === null) return -ERRNO.EDESTADDRREQ;
    if (this.#wasRefused()) return -ERRNO.ECONNREFUSED;
    if (this.#isConnected) this.#socket.send(bytes);
    else this.#socket.send(bytes, this.remote.port, this.remote.ip);
    return bytes.length;
  }

  close(): void {
    this.#socket.close();
  }
}
