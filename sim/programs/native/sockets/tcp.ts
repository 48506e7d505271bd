import { type SocketOption, StreamSocket } from "../../linux/index.js";
import { acceptedStream, type ByteStream, connectStream, type Receiver } from "../../net/index.js";
import { AF, E, fail, ints, O, POLL } from "../abi/index.js";
import { attached, blocking, type Kernel, type Result, type Thread } from "../kernel/index.js";
import type { InetRow } from "../vfs/index.js";
import { ANY, familyOf, formatAddress, isLoopback } from "./addresses.js";
import { InetSocket } from "./inet-socket.js";
import { countOf, type Message } from "./socket.js";

const KEEPALIVE: Readonly<Record<string, SocketOption>> = {
  SO_KEEPALIVE: "keepAlive",
  TCP_KEEPIDLE: "idleSeconds",
  TCP_KEEPINTVL: "intervalSeconds",
  TCP_KEEPCNT: "probes",
};

const LIMITS: Readonly<Record<string, SocketOption>> = {
  TCP_USER_TIMEOUT: "userTimeoutMs",
  SO_SNDBUF: "sendBufferBytes",
  SO_RCVBUF: "receiveBufferBytes",
};

/** The network knows one listener for each port, but a server may have one for each address, family or process. */
interface Port {
  readonly listeners: Set<TcpSocket>;
  close(): void;
}

const portsOf = attached((_: Kernel) => new Map<number, Port>());

/** See tcp(7). */
export class TcpSocket extends InetSocket {
  #stream: StreamSocket | null = null;
  /** Whether its connection is shown as one of `::1`. */
  #isIpv6 = false;
  /** Whether no `connect` has reported the outcome yet. */
  #isConnecting = false;

  get name(): Buffer {
    if (this.#stream !== null) return formatAddress(this.family, this.#stream.local, this.#isIpv6);
    return formatAddress(
      this.family,
      this.bound ?? { ip: ANY, port: 0 },
      this.bound?.isIpv6 === true,
    );
  }

  get peerName(): Buffer {
    return formatAddress(this.family, this.#established.remote, this.#isIpv6);
  }

  override get acceptedName(): Buffer {
    return formatAddress(this.family, (this.#stream ?? fail("ENOTCONN")).remote, this.#isIpv6);
  }

  /** For TCP_INFO. */
  get phase(): StreamSocket["phase"] | "LISTEN" {
    return this.backlog === null ? (this.#stream?.phase ?? "CLOSE") : "LISTEN";
  }

  override get row(): InetRow | null {
    const { phase: state, backlog } = this;
    if (state === "CLOSE") return null;
    const place = this.placeIn("tcp", backlog === null ? this.acceptedName : null);
    return { ...place, state, queued: backlog?.length ?? this.unreadBytes };
  }

  get #established(): StreamSocket {
    if (this.phase === "CLOSE") fail("ENOTCONN");
    return this.#stream?.ready() === 0 ? this.#stream : fail("ENOTCONN");
  }

  override bind(address: Buffer): void {
    if (this.#stream !== null) fail("EINVAL");
    super.bind(address);
  }

  override listen(): void {
    if (this.#stream !== null) fail("EINVAL");
    if (this.backlog !== null) return;
    const { port: number } = this.autobind();
    if (this.hasRival) fail("EADDRINUSE");
    const port = portsOf(this.kernel).getOrInsertComputed(number, () => this.#openPort(number));
    port.listeners.add(this);
    this.backlog = [];
  }

  #openPort(number: number): Port {
    const { owner } = this.kernel;
    const listeners = new Set<TcpSocket>();
    const close = this.network.listen(number, {
      owner,
      get isLocal() {
        return [...listeners].every(({ bound }) => isLoopback(bound?.ip ?? ANY));
      },
      accept: (end) => {
        const fitOf = ({ takesIpv4, bound }: TcpSocket): number =>
          4 * Number(takesIpv4) +
          2 * Number(bound?.ip === end.local.ip) +
          Number(bound?.ip === ANY);
        const bestFit = Math.max(...[...listeners].map(fitOf));
        const best = [...listeners].filter((each) => fitOf(each) === bestFit);
        return (best[end.remote.port % best.length] ?? this).#admit(acceptedStream(end));
      },
    });
    return { listeners, close: close ?? fail("EADDRINUSE") };
  }

  #admit(stream: ByteStream): Receiver<Buffer> {
    const accepted = new TcpSocket(this.kernel, this.family, this.type);
    this.kernel.watcher.metPeer();
    accepted.options = new Map(this.options);
    Object.assign(accepted.timeouts, this.timeouts);
    accepted.#isIpv6 = !this.takesIpv4;
    const { receiver } = accepted.#open(() => stream);
    receiver.connected?.();
    if (this.backlog === null) stream.end.abort();
    else this.backlog.push(accepted);
    this.changed();
    return receiver;
  }

  #open(open: (receiver: Receiver<Buffer>) => ByteStream): StreamSocket {
    this.#stream = new StreamSocket(open, () => this.changed());
    this.applyOptions();
    return this.#stream;
  }

  connect(address: Buffer, thread: Thread): Result {
    const { kernel, network } = this;
    if (familyOf(address) === AF.UNSPEC)
      kernel.refuse("dissolving a TCP connection with AF_UNSPEC", "EAFNOSUPPORT");
    const { ip, port, isIpv6 } = this.parseOwn(address);
    const isFirst = this.#stream === null;
    if (this.backlog !== null || !(isFirst || this.#isConnecting)) fail("EISCONN");
    if (network.find(kernel.owner, ip) === undefined)
      kernel.refuse(`the address ${ip}:${port}`, "ENETUNREACH");
    if (!isIpv6 && this.isSet("IPV6_V6ONLY")) fail("ENETUNREACH");
    kernel.watcher.metPeer();
    this.#isIpv6 = isIpv6;
    this.#isConnecting = true;
    const source = { port: this.bound?.port, isReentrant: true };
    const stream =
      this.#stream ??
      this.#open((receiver) =>
        connectStream(kernel.owner, network.dial(kernel.owner, ip, port), receiver, source),
      );
    // The first call of a socket that does not block never has the outcome, even on loopback.
    if (isFirst && this.flags & O.NONBLOCK) return -E.EINPROGRESS;
    const attempt = (): number | null => {
      if (stream.ready() !== 0 && !stream.state.isBroken) return null;
      this.#isConnecting = false;
      if (stream.ready() === 0) return 0;
      this.#stream = null;
      return -(stream.takeError() || E.ECONNABORTED);
    };
    return {
      ...blocking(thread, this, "write", attempt),
      timeout: isFirst ? -E.EINPROGRESS : -E.EALREADY,
    };
  }

  send({ bytes }: Message): number | null {
    const stream = this.#stream ?? fail("EPIPE");
    return stream.ready() === 0 || stream.state.isBroken ? countOf(stream.write(bytes)) : null;
  }

  receive(size: number, peeks: boolean): Message | null {
    const stream = this.#stream ?? fail("ENOTCONN");
    if (peeks && this.unreadBytes > 0) return { bytes: stream.unread.subarray(0, size) };
    const bytes = Buffer.allocUnsafe(Math.min(size, this.unreadBytes));
    return countOf(stream.read(bytes)) === null ? null : { bytes };
  }

  override get unreadBytes(): number {
    return this.#stream?.unread.length ?? 0;
  }

  /** As Linux's `tcp_poll`. */
  override poll(): number {
    if (this.backlog !== null) return this.backlog.length > 0 ? POLL.IN : 0;
    if (this.#stream === null) return POLL.OUT | POLL.HUP;
    const { isBroken, hasError, hasRoom, endsReads, endsWrites } = this.#stream.state;
    return (
      (this.unreadBytes > 0 ? POLL.IN : 0) |
      (isBroken || endsReads ? POLL.IN | POLL.RDHUP : 0) |
      (isBroken || endsWrites || hasRoom ? POLL.OUT : 0) |
      (isBroken || (endsReads && endsWrites) ? POLL.HUP : 0) |
      (hasError ? POLL.ERR : 0)
    );
  }

  override shutdown(endsReads: boolean, endsWrites: boolean): void {
    if (this.backlog === null) {
      const stream = this.#established;
      if (endsReads) stream.set("closeRead", 1);
      if (endsWrites) stream.set("closeWrite", 1);
    } else if (endsReads) this.#stopListening();
    this.changed();
  }

  override takeError(): number {
    return this.#stream?.takeError() ?? 0;
  }

  override applyOptions(): void {
    for (const [name, value] of this.options) {
      const option = KEEPALIVE[name] ?? LIMITS[name];
      if (option !== undefined) this.#stream?.set(option, value.readInt32LE());
      if (name === "SO_LINGER")
        this.#stream?.set("linger", this.isSet(name) ? value.readInt32LE(4) : -1);
    }
  }

  #stopListening(): void {
    for (const [number, port] of portsOf(this.kernel)) {
      if (!port.listeners.delete(this) || port.listeners.size > 0) continue;
      port.close();
      portsOf(this.kernel).delete(number);
    }
    for (const waiting of this.backlog ?? []) {
      // A linger of zero resets the connection.
      waiting.options.set("SO_LINGER", ints(1, 0));
      waiting.applyOptions();
      waiting.release();
    }
    this.backlog = null;
  }

  protected override close(): void {
    super.close();
    if (this.backlog !== null) this.#stopListening();
    this.#stream?.close();
  }
}
