import { AF, fail, ints, NO_BYTES, SOCK } from "../abi/index.js";
import {
  blocking,
  type Calls,
  full,
  install,
  type Kernel,
  type Kind,
  partial,
  type Thread,
  type Wait,
} from "../kernel/index.js";
import {
  DiagnosticSocket,
  NetlinkSocket,
  type Socket,
  TcpSocket,
  UdpSocket,
  UnixSocket,
} from "../sockets/index.js";
import { VISITORS } from "../vfs/index.js";
import { ADDRESS, flagsOf, INT, OF_NEW_DESCRIPTOR, oneOf } from "./kinds.js";
import { noteConnection } from "./polling.js";
import { getsockopt, LEVEL, SOCKET, setsockopt } from "./socket-options.js";

const SHUT = { RD: 0, WR: 1, RDWR: 2 } as const;
const NETLINK = { ROUTE: 0, SOCK_DIAG: 4 } as const;
const IPPROTO_MPTCP = 262;
const SOCKADDR_BYTES_MAX = 128;

export const addressAt = ({ memory }: Thread, at: number, size: number): Buffer =>
  size > SOCKADDR_BYTES_MAX ? fail("EINVAL") : memory.read(at, size);

/** The size that the program gets is that of the whole address, even if it was cut. */
export function putAddress(
  { memory }: Thread,
  at: number,
  sizeAt: number,
  address: Buffer = NO_BYTES,
): void {
  if (at === 0) return;
  memory.write(at, address.subarray(0, memory.int(sizeAt)));
  memory.write(sizeAt, ints(address.length));
}

function createSocket(kernel: Kernel, family: number, type: number, protocol: number): Socket {
  const isInet = family === AF.INET || family === AF.INET6;
  if (VISITORS.get(kernel)?.hasNetwork === false) fail("ENETUNREACH");
  if (family === AF.UNIX) return new UnixSocket(kernel, family, type);
  if (family === AF.NETLINK && protocol === NETLINK.ROUTE)
    return new NetlinkSocket(kernel, family, type);
  if (family === AF.NETLINK && protocol === NETLINK.SOCK_DIAG)
    return new DiagnosticSocket(kernel, family, type);
  if (isInet && type === SOCK.STREAM && [0, LEVEL.TCP].includes(protocol))
    return new TcpSocket(kernel, family, type);
  if (isInet && type === SOCK.DGRAM && [0, LEVEL.UDP].includes(protocol))
    return new UdpSocket(kernel, family, type);
  // Go tries it for each listener.
  if (protocol === IPPROTO_MPTCP) fail("EPROTONOSUPPORT");
  return kernel.refuse(
    `a socket of family ${family}, type ${type} and protocol ${protocol}`,
    "EPROTONOSUPPORT",
  );
}

function socketpair(thread: Thread, family: number, type: number, _: number, at: number): void {
  const { kernel, task, memory } = thread;
  if (family !== AF.UNIX) fail("EOPNOTSUPP");
  const one = new UnixSocket(kernel, family, type & SOCK.TYPE_MASK);
  const other = new UnixSocket(kernel, family, one.type);
  one.pair(other, task, task);
  memory.write(at, ints(install(thread, one, type), install(thread, other, type)));
}

function accept(thread: Thread, socket: Socket, at: number, sizeAt: number, flags = 0): Wait {
  return blocking(thread, socket, "read", () => {
    const next = (socket.backlog ?? fail("EINVAL")).shift();
    if (next === undefined) return null;
    noteConnection(thread.kernel);
    putAddress(thread, at, sizeAt, next.acceptedName);
    return install(thread, next, flags);
  });
}

/** The low bits are the type, and the others are flags. */
const TYPE = flagsOf("SOCK_", { ...OF_NEW_DESCRIPTOR, TYPE_MASK: SOCK.TYPE_MASK });
const TYPE_AND_FLAGS: Kind<number> = {
  ...TYPE,
  show: (type, thread) =>
    `${oneOf("SOCK_", SOCK).show(type & SOCK.TYPE_MASK, thread)}|${TYPE.show(type & ~SOCK.TYPE_MASK, thread)}`,
};

const OPTIONS_NOTE =
  "Keepalive, time-outs, `TCP_USER_TIMEOUT`, the sizes of buffers, reuse, `IP_RECVERR` and `IPV6_V6ONLY` are obeyed. `close` does not wait for a linger, which is milder. `TCP_INFO` has only the state. The others are only stored, and listed if they could matter";

export const SOCKET_CALLS: Calls = {
  socket: partial(
    [INT, TYPE_AND_FLAGS, INT],
    (thread, family, type, protocol) =>
      install(thread, createSocket(thread.kernel, family, type & SOCK.TYPE_MASK, protocol), type),
    "TCP, UDP, Unix, and netlink's lists of interfaces. With TCP or between lines, `::1` and all of `127.0.0.0/8` reach each other, which is milder",
  ),
  socketpair: full([INT, TYPE_AND_FLAGS, INT, ADDRESS], socketpair),
  bind: partial(
    [SOCKET, ADDRESS, INT],
    (thread, socket, at, size) => socket.bind(addressAt(thread, at, size), thread),
    "No port is privileged or in TIME_WAIT, which is milder",
  ),
  listen: partial(
    [SOCKET, INT],
    (thread, socket) => socket.listen(thread),
    "The backlog has no limit, which is milder",
  ),
  accept: full([SOCKET, ADDRESS, ADDRESS], accept),
  accept4: full([SOCKET, ADDRESS, ADDRESS, flagsOf("SOCK_", OF_NEW_DESCRIPTOR)], accept),
  connect: partial(
    [SOCKET, ADDRESS, INT],
    (thread, socket, at, size) => socket.connect(addressAt(thread, at, size), thread),
    "TCP keeps a bound port, but chooses its own address. Loopback takes no time within a line, as on Linux, but 30 µs between lines",
  ),
  shutdown: full([SOCKET, oneOf("SHUT_", SHUT)], (_, socket, how) =>
    socket.shutdown(how !== SHUT.WR, how !== SHUT.RD),
  ),
  getsockname: full([SOCKET, ADDRESS, ADDRESS], (thread, socket, at, sizeAt) =>
    putAddress(thread, at, sizeAt, socket.name),
  ),
  getpeername: full([SOCKET, ADDRESS, ADDRESS], (thread, socket, at, sizeAt) =>
    putAddress(thread, at, sizeAt, socket.peerName),
  ),
  setsockopt: partial([SOCKET, INT, INT, ADDRESS, INT], setsockopt, OPTIONS_NOTE),
  getsockopt: partial([SOCKET, INT, INT, ADDRESS, ADDRESS], getsockopt, OPTIONS_NOTE),
};
