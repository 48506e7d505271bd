import { AF, fail, ints, NO_BYTES, struct, words } from "../abi/index.js";
import type { Kind, Thread } from "../kernel/index.js";
import { SOCKET_BUFFER_BYTES, Socket, TcpSocket, UdpSocket } from "../sockets/index.js";
import { scatter } from "./buffers.js";
import { fileOf } from "./kinds.js";
import { spanAt, TIMEVAL_NS } from "./timespec.js";

export const LEVEL = { IP: 0, SOCKET: 1, TCP: 6, UDP: 17, IPV6: 41 } as const;
const TCP_STATE = {
  ESTABLISHED: 1,
  SYN_SENT: 2,
  FIN_WAIT2: 5,
  CLOSE: 7,
  CLOSE_WAIT: 8,
  LISTEN: 10,
} as const;
const DEFAULT_TTL = 64;
const TCP_INFO_BYTES = 104;
const VALUE_BYTES_MAX = 256;
/** net.core.wmem_max and rmem_max of Linux 7. */
const BUFFER_BYTES_MAX = 4 << 20;
/** The defaults of tcp_wmem and tcp_rmem. */
const TCP_BUFFER_BYTES = { SO_SNDBUF: 16_384, SO_RCVBUF: 131_072 } as const;

/** By level, the options that are obeyed, or that cannot matter on the simulated network. Any other is accepted, and listed. */
export const SOCKET_OPTIONS: Readonly<Record<number, Readonly<Record<string, number>>>> = {
  [LEVEL.SOCKET]: {
    SO_REUSEADDR: 2,
    SO_TYPE: 3,
    SO_ERROR: 4,
    SO_BROADCAST: 6,
    SO_SNDBUF: 7,
    SO_RCVBUF: 8,
    SO_KEEPALIVE: 9,
    SO_PRIORITY: 12,
    SO_LINGER: 13,
    SO_REUSEPORT: 15,
    SO_PEERCRED: 17,
    SO_RCVTIMEO: 20,
    SO_SNDTIMEO: 21,
    SO_ACCEPTCONN: 30,
    SO_PROTOCOL: 38,
    SO_DOMAIN: 39,
  },
  [LEVEL.TCP]: {
    TCP_NODELAY: 1,
    TCP_MAXSEG: 2,
    TCP_CORK: 3,
    TCP_KEEPIDLE: 4,
    TCP_KEEPINTVL: 5,
    TCP_KEEPCNT: 6,
    TCP_DEFER_ACCEPT: 9,
    TCP_INFO: 11,
    TCP_QUICKACK: 12,
    TCP_USER_TIMEOUT: 18,
    TCP_FASTOPEN: 23,
  },
  [LEVEL.IP]: { IP_TOS: 1, IP_TTL: 2, IP_OPTIONS: 4, IP_RECVERR: 11, IP_ADD_MEMBERSHIP: 35 },
  [LEVEL.IPV6]: { IPV6_RECVERR: 25, IPV6_V6ONLY: 26, IPV6_TCLASS: 67 },
};

const NAMES = new Map(
  Object.entries(SOCKET_OPTIONS).map(([level, options]) => [
    Number(level),
    new Map(Object.entries(options).map(([name, number]) => [number, name])),
  ]),
);

/** These have a name only for that list. */
const UNHEEDED = /^option |IP_ADD_MEMBERSHIP/;

const within = (least: number, most: number) => (value: number) =>
  value < least || value > most ? fail("EINVAL") : value;
const onOrOff = (value: number): number => Number(value !== 0);
const readOnly = (): never => fail("ENOPROTOOPT");
/** Linux doubles the size, to leave room for its bookkeeping: see socket(7). */
const doubled = (least: number) => (bytes: number) =>
  Math.max(least, 2 * Math.min(bytes >>> 0, BUFFER_BYTES_MAX));

/** What Linux stores for the `int` that a program sets, as in `sk_setsockopt` and `do_tcp_setsockopt`. */
const STORED: Readonly<Record<string, (value: number) => number>> = {
  SO_SNDBUF: doubled(4_608),
  SO_RCVBUF: doubled(2_304),
  SO_REUSEADDR: onOrOff,
  SO_REUSEPORT: onOrOff,
  SO_BROADCAST: onOrOff,
  SO_KEEPALIVE: onOrOff,
  SO_TYPE: readOnly,
  SO_ERROR: readOnly,
  SO_PEERCRED: readOnly,
  SO_ACCEPTCONN: readOnly,
  SO_PROTOCOL: readOnly,
  SO_DOMAIN: readOnly,
  TCP_NODELAY: onOrOff,
  TCP_CORK: onOrOff,
  TCP_KEEPIDLE: within(1, 32_767),
  TCP_KEEPINTVL: within(1, 32_767),
  TCP_KEEPCNT: within(1, 127),
  TCP_INFO: readOnly,
  TCP_USER_TIMEOUT: within(0, Infinity),
  IP_TTL: (hops) => (hops === -1 ? DEFAULT_TTL : within(1, 255)(hops)),
  IPV6_V6ONLY: onOrOff,
};

function defaultBuffer(socket: Socket, option: keyof typeof TCP_BUFFER_BYTES): Buffer {
  return ints(socket instanceof TcpSocket ? TCP_BUFFER_BYTES[option] : SOCKET_BUFFER_BYTES);
}

function tcpStateOf(socket: Socket): number {
  if (socket instanceof TcpSocket) return TCP_STATE[socket.phase];
  return socket.backlog === null ? TCP_STATE.ESTABLISHED : TCP_STATE.LISTEN;
}

/** The values of the options that were not set, unless they are 0. */
const VALUES: Readonly<Record<string, (socket: Socket) => Buffer>> = {
  SO_TYPE: ({ type }) => ints(type),
  SO_DOMAIN: ({ family }) => ints(family),
  SO_PROTOCOL: (socket) =>
    ints(socket instanceof TcpSocket ? LEVEL.TCP : socket instanceof UdpSocket ? LEVEL.UDP : 0),
  SO_ERROR: (socket) => ints(socket.takeError()),
  SO_ACCEPTCONN: ({ backlog }) => ints(Number(backlog !== null)),
  SO_PEERCRED: ({ peerIds }) => peerIds,
  SO_SNDBUF: (socket) => defaultBuffer(socket, "SO_SNDBUF"),
  SO_RCVBUF: (socket) => defaultBuffer(socket, "SO_RCVBUF"),
  SO_LINGER: () => ints(0, 0),
  SO_RCVTIMEO: () => words(0, 0),
  SO_SNDTIMEO: () => words(0, 0),
  TCP_MAXSEG: () => ints(1448),
  TCP_KEEPIDLE: () => ints(7200),
  TCP_KEEPINTVL: () => ints(75),
  TCP_KEEPCNT: () => ints(9),
  TCP_INFO: (socket) => struct(TCP_INFO_BYTES, Buffer.of(tcpStateOf(socket))),
  IP_TTL: () => ints(DEFAULT_TTL),
  IP_OPTIONS: () => NO_BYTES,
};

export const SOCKET: Kind<Socket> = fileOf(Socket, "ENOTSOCK");

function nameOf({ kernel }: Thread, { family }: Socket, level: number, option: number): string {
  if (family === AF.UNIX && level !== LEVEL.SOCKET) fail("EOPNOTSUPP");
  const name = NAMES.get(level)?.get(option) ?? `option ${option} of level ${level}`;
  if (UNHEEDED.test(name)) kernel.lacks(`${name} of a socket`);
  return name;
}

/** Whether a socket has the protocol of a level. */
function hasLevel(socket: Socket, level: number): boolean {
  if (level === LEVEL.TCP) return socket instanceof TcpSocket;
  if (level === LEVEL.UDP) return socket instanceof UdpSocket;
  return level !== LEVEL.IPV6 || socket.family === AF.INET6;
}

/** Checks a value, and returns it as `getsockopt` gives it. */
function storedValue(socket: Socket, level: number, name: string, given: Buffer): Buffer {
  const value = struct(Math.max(given.length, 4), given);
  if (!hasLevel(socket, level)) fail("ENOPROTOOPT");
  const stored = STORED[name];
  if (stored === undefined) return value;
  // The options of IP also take a single byte.
  if (given.length < 4 && level !== LEVEL.IP) fail("EINVAL");
  return ints(stored(value.readInt32LE()));
}

export function setsockopt(
  thread: Thread,
  socket: Socket,
  level: number,
  option: number,
  at: number,
  size: number,
): void {
  const name = nameOf(thread, socket, level, option);
  const value = thread.memory.read(at, Math.min(size, VALUE_BYTES_MAX));
  if (name === "SO_LINGER" && size < 8) fail("EINVAL");
  if (name.endsWith("TIMEO"))
    socket.timeouts[name === "SO_RCVTIMEO" ? "read" : "write"] =
      spanAt(thread, at, TIMEVAL_NS) || Infinity;
  socket.options.set(name, storedValue(socket, level, name, value));
  socket.applyOptions();
}

export function getsockopt(
  thread: Thread,
  socket: Socket,
  level: number,
  option: number,
  at: number,
  sizeAt: number,
): void {
  const name = nameOf(thread, socket, level, option);
  if (!hasLevel(socket, level)) fail(socket.family === AF.INET ? "EOPNOTSUPP" : "ENOPROTOOPT");
  const value = socket.options.get(name) ?? VALUES[name]?.(socket) ?? ints(0);
  thread.memory.write(
    sizeAt,
    ints(scatter(thread, [[at, thread.memory.int(sizeAt) >>> 0]], value)),
  );
}
