import { getSystemErrorName } from "node:util";
import { E, type ErrorName, fail, ints, S } from "../abi/index.js";
import type { Description, Kernel, Result, Thread } from "../kernel/index.js";
import { ListedSocket } from "../vfs/index.js";

/** What one call sends or receives. Addresses are the bytes of a `sockaddr`. */
export interface Message {
  readonly bytes: Buffer;
  /** The sender or the receiver. */
  readonly address?: Buffer | undefined;
  /** The descriptions that travel with it. One that is received holds a reference to each. */
  readonly rights?: readonly Description[] | undefined;
}

/** A datagram that has come back, with the control data that says why. See IP_RECVERR in ip(7). */
export interface Returned extends Message {
  readonly level: number;
  readonly type: number;
  readonly data: Buffer;
}

/** A socket of any family. As for each description, null means "not now". */
export abstract class Socket extends ListedSocket {
  override mode = S.IFSOCK | 0o777;
  /** The values that were set, by the names of their options. */
  options = new Map<string, Buffer>();
  /** The connections that wait for `accept`; null unless it listens. It has no limit, which is milder than Linux. */
  backlog: Socket[] | null = null;
  /** The `struct ucred` of the process at the other end, if that is on this host. */
  peerIds: Buffer = ints(0, -1, -1);

  constructor(
    protected readonly kernel: Kernel,
    readonly family: number,
    readonly type: number,
  ) {
    super();
  }

  /** What `accept` reports. Unlike `peerName`, it outlasts the connection. */
  get acceptedName(): Buffer {
    return this.peerName;
  }

  abstract get name(): Buffer;
  abstract get peerName(): Buffer;
  abstract bind(address: Buffer, thread: Thread): void;
  abstract connect(address: Buffer, thread: Thread): Result;
  /** Returns how many bytes it has taken. @param thread - is given if the message has an address */
  abstract send(message: Message, thread?: Thread): number | null;
  /** A datagram comes whole, whatever the size. */
  abstract receive(size: number, peeks: boolean): Message | null;

  listen(_thread: Thread): void {
    fail("EOPNOTSUPP");
  }

  shutdown(_endsReads: boolean, _endsWrites: boolean): void {
    fail("ENOTCONN");
  }

  /** For SO_ERROR. */
  takeError(): number {
    return 0;
  }

  /** For MSG_ERRQUEUE. */
  takeReturned(): Returned | null {
    return null;
  }

  /** Called after a change of `options`. */
  applyOptions(): void {}

  isSet(option: string): boolean {
    return (this.options.get(option)?.readInt32LE() ?? 0) !== 0;
  }

  /** Undefined unless the program has set it. */
  protected bufferBytes(option: "SO_SNDBUF" | "SO_RCVBUF"): number | undefined {
    return this.options.get(option)?.readInt32LE();
  }

  override read(size: number): Buffer | null {
    const message = this.receive(size, false);
    for (const description of message?.rights ?? []) description.release();
    return message?.bytes.subarray(0, size) ?? null;
  }

  override write(bytes: Buffer): number | null {
    return this.send({ bytes });
  }
}

/** Turns the result of a socket of `linux` into a count, null or a failure. */
export function countOf(result: number): number | null {
  if (result >= 0) return Math.abs(result);
  return result === -E.EAGAIN ? null : fail(getSystemErrorName(result) as ErrorName);
}
