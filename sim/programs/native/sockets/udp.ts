import { DatagramSocket, type Endpoint, PAYLOAD_BYTES_MAX, QUEUED_MAX } from "../../linux/index.js";
import { isDatagramPortOpen, LOOPBACK } from "../../net/index.js";
import { AF, E, fail, ints, NO_BYTES, O, POLL } from "../abi/index.js";
import { attached, type Kernel } from "../kernel/index.js";
import type { InetRow } from "../vfs/index.js";
import {
  ANY,
  familyOf,
  formatAddress,
  type InetAddress,
  isLoopback,
  parseAddress,
} from "./addresses.js";
import { InetSocket } from "./inet-socket.js";
import { answerQuery, isNameServer } from "./name-server.js";
import { countOf, type Message, type Returned } from "./socket.js";

const BROADCAST = "255.255.255.255";
const isForMany = (ip: string): boolean => /\.255$|^2(?:2[4-9]|3\d)\./.test(ip);

/** What Linux counts against SO_RCVBUF for each datagram, beside its payload. */
const OVERHEAD_BYTES = 832;

/** How each family reports a closed port: the level and type of the control data, and the origin, type and code of the ICMP message. */
const PORT_UNREACHABLE = {
  ipv4: { level: 0, type: 11, icmp: Buffer.of(2, 3, 3, 0) },
  ipv6: { level: 41, type: 25, icmp: Buffer.of(3, 1, 4, 0) },
} as const;

/** One port of the network, with the sockets that share it. */
interface Port {
  readonly socket: DatagramSocket;
  readonly users: Set<UdpSocket>;
}

const portsOf = attached((_: Kernel) => new Map<number, Port>());

/** See udp(7). */
export class UdpSocket extends InetSocket {
  readonly #queue: Message[] = [];
  #remote: InetAddress | null = null;
  #queuedBytes = 0;
  /** Whether its peer's port was closed, and no call has reported that yet. */
  #wasRefused = false;
  readonly #returned: Returned[] = [];
  #endsReads = false;
  #endsWrites = false;

  /** Programs connect to any foreign address to learn their own. */
  get name(): Buffer {
    const { ip = ANY, port = 0, isIpv6 = false } = this.bound ?? {};
    const remote = this.#remote;
    if (remote === null || ip !== ANY) return formatAddress(this.family, { ip, port }, isIpv6);
    return formatAddress(this.family, { ip: this.#sourceFor(remote), port }, remote.isIpv6);
  }

  #sourceFor({ ip }: Endpoint): string {
    return isLoopback(ip) || ip === ANY ? LOOPBACK : this.kernel.owner.address;
  }

  get peerName(): Buffer {
    const remote = this.#remote ?? fail("ENOTCONN");
    return formatAddress(this.family, remote, remote.isIpv6);
  }

  override get row(): InetRow | null {
    if (this.bound === null) return null;
    const peer = this.#remote && this.peerName;
    const state = peer === null ? "CLOSE" : "ESTABLISHED";
    return { ...this.placeIn("udp", peer), state, queued: this.#queuedBytes };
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
    const port: Port = ports.getOrInsertComputed(local.port, () => ({
      socket: new DatagramSocket(local, null, () => UdpSocket.#distribute(port)),
      users: new Set(),
    }));
    port.users.add(this);
    return port.socket;
  }

  static #distribute({ socket, users }: Port): void {
    for (const { bytes, from } of socket.takeRefusals())
      for (const user of users) user.#refusedBy(from, bytes);
    for (const { bytes, from } of socket.takeAll()) {
      const willing = [...users].filter(
        (each) => each.#remote === null || each.#remote.port === from.port,
      );
      const taker = willing.find(({ takesIpv4 }) => takesIpv4) ?? willing[0];
      if (taker !== undefined) taker.#take(bytes, from);
    }
  }

  #take(bytes: Buffer, from: Endpoint, isIpv6 = !this.takesIpv4): void {
    if (this.#hasRoomFor(bytes)) {
      this.#queue.push({ bytes, address: formatAddress(this.family, from, isIpv6) });
      this.#queuedBytes += bytes.length + OVERHEAD_BYTES;
    }
    this.changed();
  }

  /** An empty queue takes a datagram of any size. */
  #hasRoomFor(bytes: Buffer): boolean {
    const limit = this.bufferBytes("SO_RCVBUF");
    if (limit === undefined) return this.#queue.length < QUEUED_MAX;
    return this.#queue.length === 0 || this.#queuedBytes + bytes.length + OVERHEAD_BYTES <= limit;
  }

  /** A socket without a peer gets the error only if it has asked for it: see IP_RECVERR in ip(7). */
  #refusedBy(by: Endpoint, bytes: Buffer): void {
    const wantsDetails = this.isSet("IP_RECVERR") || this.isSet("IPV6_RECVERR");
    if (this.#remote === null ? !wantsDetails : this.#remote.port !== by.port) return;
    if (wantsDetails && this.#returned.length < QUEUED_MAX) {
      const isIpv6 = this.#remote?.isIpv6 ?? !this.takesIpv4;
      const { level, type } = PORT_UNREACHABLE[this.family === AF.INET6 ? "ipv6" : "ipv4"];
      const { icmp } = PORT_UNREACHABLE[isIpv6 ? "ipv6" : "ipv4"];
      const offender = formatAddress(this.family, { ip: by.ip, port: 0 }, isIpv6);
      const data = Buffer.concat([ints(E.ECONNREFUSED), icmp, ints(0, 0), offender]);
      const address = formatAddress(this.family, by, isIpv6);
      this.#returned.push({ bytes, address, level, type, data });
    }
    this.#wasRefused = true;
    this.changed();
  }

  /** As in `sock_dequeue_err_skb`, the pending error becomes that of the next datagram. */
  override takeReturned(): Returned | null {
    const first = this.#returned.shift();
    if (first === undefined) return null;
    this.#wasRefused = this.#returned.length > 0;
    return first;
  }

  /** Delivers a datagram at once, as on loopback. False if it may be for another line. */
  #sendWithinLine(bytes: Buffer, to: InetAddress): boolean {
    const ip = to.ip === ANY ? LOOPBACK : to.ip;
    const { address, run } = this.kernel.owner;
    if (!isLoopback(ip) && ip !== address) return false;
    const users = portsOf(this.kernel).get(to.port)?.users;
    if (users === undefined && isDatagramPortOpen(run, to.port)) return false;
    const own = this.autobind();
    const from = { ip: own.ip === ANY ? this.#sourceFor(to) : own.ip, port: own.port };
    const willing = [...(users ?? [])].filter(
      (each) =>
        (to.isIpv6 ? each.bound?.isIpv6 : each.takesIpv4) &&
        (each.bound?.ip === ANY || each.bound?.ip === ip) &&
        (each.#remote === null || each.#remote.port === from.port),
    );
    // As in `compute_score`, a connected socket comes first. SO_REUSEPORT spreads the senders, and otherwise the newest wins.
    const connected = willing.find((each) => each.#remote !== null);
    const isSpread = willing.every((each) => each.isSet("SO_REUSEPORT"));
    const taker = connected ?? willing.at(isSpread ? from.port % willing.length : -1);
    if (taker === undefined) this.#refusedBy({ ip, port: to.port }, bytes);
    else taker.#take(bytes, from, to.isIpv6);
    return true;
  }

  send({ bytes, address }: Message): number | null {
    const { kernel } = this;
    const to =
      address === undefined ? (this.#remote ?? fail("EDESTADDRREQ")) : parseAddress(address);
    if (to.port === 0) fail("EINVAL");
    const socket = this.#join();
    if (bytes.length > PAYLOAD_BYTES_MAX) fail("EMSGSIZE");
    if (to.ip === BROADCAST && !this.isSet("SO_BROADCAST")) fail("EACCES");
    if (this.takeError() !== 0) fail("ECONNREFUSED");
    if (this.#endsWrites) fail("EPIPE");
    if (isNameServer(kernel, to)) {
      const answer = answerQuery(kernel, bytes);
      if (answer !== null) this.#take(answer, to);
      return bytes.length;
    }
    // The name server has an address of loopback too, so it must come first.
    if (this.#sendWithinLine(bytes, to)) return bytes.length;
    if (!isForMany(to.ip) && this.network.find(kernel.owner, to.ip) === undefined)
      kernel.refuse(`the address ${to.ip}:${to.port}`, "ENETUNREACH");
    kernel.watcher.metPeer();
    socket.remote = to;
    return countOf(socket.write(bytes));
  }

  receive(_: number, peeks: boolean): Message | null {
    if (this.takeError() !== 0) fail("ECONNREFUSED");
    const [first] = this.#queue;
    if (first === undefined)
      return this.#endsReads && !(this.flags & O.NONBLOCK) ? { bytes: NO_BYTES } : null;
    if (peeks) return first;
    this.#queue.shift();
    this.#queuedBytes -= first.bytes.length + OVERHEAD_BYTES;
    return first;
  }

  override takeError(): number {
    const error = this.#wasRefused ? E.ECONNREFUSED : 0;
    this.#wasRefused = false;
    return error;
  }

  /** As in `inet_shutdown`, it takes effect even if it fails. Programs wake a thread that way. */
  override shutdown(endsReads: boolean, endsWrites: boolean): void {
    this.#endsReads ||= endsReads;
    this.#endsWrites ||= endsWrites;
    this.changed();
    if (this.#remote === null) fail("ENOTCONN");
  }

  override get unreadBytes(): number {
    return this.#queue[0]?.bytes.length ?? 0;
  }

  override poll(): number {
    return (
      POLL.OUT |
      (this.#queue.length > 0 ? POLL.IN : 0) |
      (this.#endsReads ? POLL.IN | POLL.RDHUP : 0) |
      (this.#endsReads && this.#endsWrites ? POLL.HUP : 0) |
      (this.#wasRefused || this.#returned.length > 0 ? POLL.ERR : 0)
    );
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
