/** The tables of sockets in /proc/net, from which `ss`, `netstat` and `lsof` learn who has a port. See proc_net(5). */

import { ProgramNetwork, type SeenSocket } from "../../net/index.js";
import { Description, type Kernel, UID } from "../kernel/index.js";
import { anonymousFileOf } from "./anonymous.js";

/** The numbers of include/net/tcp_states.h. UDP uses two of them. */
const STATES = {
  ESTABLISHED: 1,
  SYN_SENT: 2,
  FIN_WAIT2: 5,
  CLOSE: 7,
  CLOSE_WAIT: 8,
  LISTEN: 10,
} as const;

export interface InetRow {
  readonly table: "tcp" | "tcp6" | "udp" | "udp6";
  /** The address has 4 or 16 bytes, in the order of the network. */
  readonly local: { readonly address: Buffer; readonly port: number };
  readonly remote: InetRow["local"];
  readonly state: keyof typeof STATES;
  /** The unread bytes, or the connections that wait at a listener. */
  readonly queued: number;
}

export interface UnixRow {
  readonly table: "unix";
  readonly type: number;
  readonly state: "listening" | "connected" | "unconnected";
  /** An abstract name begins with `@`. Empty if the socket has no name. */
  readonly path: string;
}

/** A socket, as /proc knows it. */
export abstract class ListedSocket extends Description {
  /** Null if no table has it, as with a socket of TCP that neither listens nor has a connection. */
  get row(): InetRow | UnixRow | null {
    return null;
  }
}

type Owned<Row> = Row & { readonly uid: number; readonly inode: number };

/** The sockets that native processes hold in the network namespace of a line. */
function heldRows(kernel: Kernel): Owned<InetRow | UnixRow>[] {
  const tasks = [...kernel.host.lines]
    .filter(({ namespaces }) => namespaces.abstractSockets === kernel.namespaces.abstractSockets)
    .flatMap((line) => [...line.tasks.values()]);
  const holders = new Map<ListedSocket, number>();
  for (const { descriptors, credentials } of tasks)
    for (const { description } of descriptors.values())
      if (description instanceof ListedSocket && !holders.has(description))
        holders.set(description, credentials.uid.effective);
  return [...holders].flatMap(([socket, uid]) => {
    const { row } = socket;
    return row === null ? [] : { ...row, uid, inode: anonymousFileOf(kernel, socket).node.ino };
  });
}

const heldInetRows = (kernel: Kernel): Owned<InetRow>[] =>
  heldRows(kernel).filter((row) => row.table !== "unix");

const STATE_OF_PHASE: Readonly<Record<SeenSocket["state"], InetRow["state"]>> = {
  established: "ESTABLISHED",
  "syn-sent": "SYN_SENT",
  "fin-wait": "FIN_WAIT2",
  "close-wait": "CLOSE_WAIT",
  listen: "LISTEN",
};

/**
 * Adds the sockets of TCP that only the network knows: those of the engines for Node and Go, and connections that are closed or not
 * yet accepted. They have the inode 0, as a socket without a descriptor has on Linux.
 */
function tcpRows(kernel: Kernel): Owned<InetRow>[] {
  const held = heldInetRows(kernel).filter(({ table }) => table.startsWith("tcp"));
  // A socket of IPv6 spells an address differently, so only the ports are compared.
  const portsOf = ({ local, remote }: InetRow | SeenSocket): string =>
    `${local.port} ${remote.port}`;
  const known = new Set(held.map(portsOf));
  const endOf = ({ ip, port }: SeenSocket["local"]): InetRow["local"] => ({
    address: Buffer.from(ip.split(".").map(Number)),
    port,
  });
  const others = ProgramNetwork.of(kernel.owner)
    .socketsSeenBy(kernel.owner)
    .filter((seen) => !known.has(portsOf(seen)))
    .map(
      ({ local, remote, state }): Owned<InetRow> => ({
        table: "tcp",
        local: endOf(local),
        remote: endOf(remote),
        state: STATE_OF_PHASE[state],
        queued: 0,
        uid: UID,
        inode: 0,
      }),
    );
  const all = [...held, ...others];
  // Linux lists the listeners first.
  const listens = ({ state }: InetRow): boolean => state === "LISTEN";
  return [...all.filter(listens), ...all.filter((row) => !listens(row))];
}

const hex = (value: number, digits: number): string =>
  value.toString(16).toUpperCase().padStart(digits, "0");
const padded = (value: number, width: number): string => String(value).padStart(width);

/** Linux shows no addresses of the kernel to an ordinary user. */
const POINTER = "0".repeat(16);

/** The columns that TCP and UDP share, from the local address to the inode. No timer runs, and nothing waits to be sent. */
function inetColumns({ local, remote, state, queued, uid, inode }: Owned<InetRow>): string {
  // Each word of an address is printed as a number of this little-endian machine.
  const shown = ({ address, port }: InetRow["local"]): string =>
    `${Buffer.from(address).swap32().toString("hex").toUpperCase()}:${hex(port, 4)}`;
  const queues = `00000000:${hex(queued, 8)} 00:00000000 00000000`;
  return `${shown(local)} ${shown(remote)} ${hex(STATES[state], 2)} ${queues} ${padded(uid, 5)} ${padded(0, 8)} ${inode}`;
}

const COLUMNS = "st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode";
const HEADER = {
  ipv4: `  sl  local_address rem_address   ${COLUMNS}`,
  ipv6: `  sl  local_address                         remote_address                        ${COLUMNS}`,
} as const;
const OF_DATAGRAMS = " ref pointer drops";
/** The lines of two tables have a fixed width. */
const WIDTH = { tcp: 149, udp: 127 } as const;

const textOf = (lines: readonly string[], width = 0): string =>
  lines.map((line) => `${line.padEnd(width)}\n`).join("");

/** As `get_tcp4_sock` and `get_tcp6_sock`. */
const tcpLines = (kernel: Kernel, table: InetRow["table"]): string[] =>
  tcpRows(kernel)
    .filter((row) => row.table === table)
    .map((row, i) => `${padded(i, 4)}: ${inetColumns(row)} 1 ${POINTER} 100 0 0 10 0`);

/** As `udp4_format_sock` and `__ip6_dgram_sock_seq_show`. */
const udpLines = (kernel: Kernel, table: InetRow["table"]): string[] =>
  heldInetRows(kernel)
    .filter((row) => row.table === table)
    .map((row, i) => `${padded(i, 5)}: ${inetColumns(row)} 2 ${POINTER} 0`);

const SO_ACCEPTCON = 0x10000;
const SS = { UNCONNECTED: 1, CONNECTED: 3 } as const;

/** As `unix_seq_show`. */
function unixLine({ type, state, inode, path }: Owned<UnixRow>): string {
  const flags = hex(state === "listening" ? SO_ACCEPTCON : 0, 8);
  const number = hex(state === "connected" ? SS.CONNECTED : SS.UNCONNECTED, 2);
  const columns = `${POINTER}: 00000002 00000000 ${flags} ${hex(type, 4)} ${number} ${padded(inode, 5)}`;
  return path === "" ? columns : `${columns} ${path}`;
}

function unixTable(kernel: Kernel): string {
  const rows = heldRows(kernel).filter((row) => row.table === "unix");
  return textOf(["Num       RefCount Protocol Flags    Type St Inode Path", ...rows.map(unixLine)]);
}

/** By name. No program can make a raw socket or one for packets, so those tables are empty. */
export const SOCKET_TABLES: Readonly<Record<string, (kernel: Kernel) => string>> = {
  packet: () => textOf(["sk               RefCnt Type Proto  Iface R Rmem   User   Inode"]),
  raw: () => textOf([HEADER.ipv4 + OF_DATAGRAMS]),
  raw6: () => textOf([HEADER.ipv6 + OF_DATAGRAMS]),
  tcp: (kernel) => textOf([HEADER.ipv4, ...tcpLines(kernel, "tcp")], WIDTH.tcp),
  tcp6: (kernel) => textOf([HEADER.ipv6, ...tcpLines(kernel, "tcp6")]),
  udp: (kernel) =>
    textOf([` ${HEADER.ipv4}${OF_DATAGRAMS}`, ...udpLines(kernel, "udp")], WIDTH.udp),
  udp6: (kernel) => textOf([HEADER.ipv6 + OF_DATAGRAMS, ...udpLines(kernel, "udp6")]),
  unix: unixTable,
};
