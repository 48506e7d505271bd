import { DatagramSocket, type Endpoint, QUEUED_MAX } from "../../linux/index.js";
import { LOOPBACK } from "../../net/index.js";
import { AF, fail, POLL } from "../abi/index.js";
import { attached, type Kernel } from "../kernel/index.js";
import { NAME_SERVER } from "../vfs/index.js";
import {
  ANY,
  familyOf,
  formatAddress,
  type InetAddress,
  isLoopback,
  parseAddress,
} from "./addresses.js";
import { InetSocket } from "./inet-socket.js";
import { answerQuery, DNS_PORT } from "./name-server.js";
import { countOf, type Message } from "./socket.js";

const isForMany = (ip: string): boolean => /\.255$|^2(?:2[4-9]|3\d)\./.test(ip);

/** One port of the network, with the sockets that share it. */
interface Port {
  readonly socket: DatagramSocket;
  readonly users: Set<UdpSocket>;
}

const portsOf = attached((_: Kernel) => new Map<number, Port>());

/** See udp(7). No ICMP reports a closed port. */
export class UdpSocket extends InetSocket {
  readonly #queue: Message[] = [];
  #remote: InetAddress | null = null;

  /** Programs connect to any foreign address to learn their own. */
  get name(): Buffer {
    const { ip = ANY, port = 0, isIpv6 = false } = this.bound ?? {};
    const remote = this.#remote;
    if (remote === null || ip !== ANY) return formatAddress(this.family, { ip, port }, isIpv6);
    const source =
      isLoopback(remote.ip) || remote.ip === ANY ? LOOPBACK : this.kernel.owner.address;
    return formatAddress(this.family, { ip: source, port }, remote.isIpv6);
  }

  get peerName(): Buffer {
    const remote = this.#remote ?? fail("ENOTCONN");
    return formatAddress(this.family, remote, remote.isIpv6);
  }

  override bind(address: Buffer): void {
    super.bind(address);
    this.#join();
  }

  connect(address: Buffer): void {
    const remote = familyOf(address) === AF.UNSPEC ? null : parseAddress(address);
    if (remote?.ip.startsWith("[")) fail("ENETUNREACH");
    this.#remote = remote;
    this.#join();
  }

  #join(): DatagramSocket {
    const local = this.autobind();
    const ports = portsOf(this.kernel);
    const port: Port = ports.get(local.port) ?? {
      socket: new DatagramSocket(local, null, () => UdpSocket.#distribute(port)),
      users: new Set(),
    };
    ports.set(local.port, port);
    port.users.add(this);
    return port.socket;
  }

  static #distribute({ socket, users }: Port): void {
    for (const { bytes, from } of socket.takeAll()) {
      const willing = [...users].filter(
        (each) => each.#remote === null || each.#remote.port === from.port,
      );
      const taker = willing.find(({ takesIpv4 }) => takesIpv4) ?? willing[0];
      if (taker !== undefined) taker.#take(bytes, from);
    }
  }

  #take(bytes: Buffer, from: Endpoint): void {
    if (this.#queue.length < QUEUED_MAX)
      this.#queue.push({ bytes, address: formatAddress(this.family, from, !this.takesIpv4) });
    this.changed();
  }

  send({ bytes, address }: Message): number | null {
    const { kernel } = this;
    const to =
      address === undefined ? (this.#remote ?? fail("EDESTADDRREQ")) : parseAddress(address);
    if (to.port === 0) fail("EINVAL");
    const socket = this.#join();
    if (to.ip === NAME_SERVER && to.port === DNS_PORT) {
      const answer = answerQuery(kernel, bytes);
      if (answer !== null) this.#take(answer, to);
      return bytes.length;
    }
    if (!isForMany(to.ip) && this.network.find(kernel.owner, to.ip) === undefined)
      kernel.refuse(`the address ${to.ip}:${to.port}`, "ENETUNREACH");
    kernel.metPeer();
    socket.remote = to;
    return countOf(socket.write(bytes));
  }

  receive(_: number, peeks: boolean): Message | null {
    return (peeks ? this.#queue[0] : this.#queue.shift()) ?? null;
  }

  override get unreadBytes(): number {
    return this.#queue[0]?.bytes.length ?? 0;
  }

  override poll(): number {
    return POLL.OUT | (this.#queue.length > 0 ? POLL.IN : 0);
  }

  protected override close(): void {
    super.close();
    for (const [number, { socket, users }] of portsOf(this.kernel)) {
      if (!users.delete(this) || users.size > 0) continue;
      socket.close();
      portsOf(this.kernel).delete(number);
    }
  }
}
