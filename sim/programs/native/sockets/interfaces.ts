/** The network interfaces of a host, and the requests of netdevice(7) about them. */

import { LOOPBACK } from "../../net/index.js";
import { AF, cString, fail, ints, shorts, struct } from "../abi/index.js";
import type { Kernel, Thread } from "../kernel/index.js";
import { bytesOfIp, formatAddress } from "./addresses.js";

const IFF = { UP: 0x1, BROADCAST: 0x2, LOOPBACK: 0x8, RUNNING: 0x40, MULTICAST: 0x1000 } as const;
const ARPHRD = { ETHER: 1, LOOPBACK: 772 } as const;
const SIOCGIF = {
  NAME: 0x8910,
  CONF: 0x8912,
  FLAGS: 0x8913,
  ADDR: 0x8915,
  BRDADDR: 0x8919,
  NETMASK: 0x891b,
  MTU: 0x8921,
  HWADDR: 0x8927,
  INDEX: 0x8933,
} as const;
const IFNAMSIZ = 16;
const IFREQ_BYTES = 40;
/** Both 127.0.0.0 and the hosts' 10.0.0.0 have it. */
export const PREFIX_BITS = 8;

export interface Interface {
  readonly index: number;
  readonly name: string;
  readonly type: number;
  readonly flags: number;
  readonly mtu: number;
  readonly ip: string;
  readonly mac: Buffer;
}

export function interfacesOf({
  owner: { address },
}: Kernel): readonly [loopback: Interface, ethernet: Interface] {
  const up = IFF.UP | IFF.RUNNING;
  return [
    {
      index: 1,
      name: "lo",
      type: ARPHRD.LOOPBACK,
      flags: up | IFF.LOOPBACK,
      mtu: 65_536,
      ip: LOOPBACK,
      mac: Buffer.alloc(6),
    },
    {
      index: 2,
      name: "eth0",
      type: ARPHRD.ETHER,
      flags: up | IFF.BROADCAST | IFF.MULTICAST,
      mtu: 1500,
      ip: address,
      mac: Buffer.of(2, 0, ...bytesOfIp(address)),
    },
  ];
}

const sockaddrOf = (ip: string): Buffer => formatAddress(AF.INET, { ip, port: 0 }, false);
const ifreq = ({ name }: Interface, value: Buffer): Buffer =>
  struct(IFREQ_BYTES, struct(IFNAMSIZ, cString(name)), value);

const FIELDS: Readonly<Record<number, (of: Interface) => Buffer>> = {
  [SIOCGIF.NAME]: ({ index }) => ints(index),
  [SIOCGIF.INDEX]: ({ index }) => ints(index),
  [SIOCGIF.FLAGS]: ({ flags }) => shorts(flags),
  [SIOCGIF.ADDR]: ({ ip }) => sockaddrOf(ip),
  [SIOCGIF.BRDADDR]: ({ ip }) => sockaddrOf(ip.replace(/\.\d+/g, ".255")),
  [SIOCGIF.NETMASK]: () => sockaddrOf("255.0.0.0"),
  [SIOCGIF.MTU]: ({ mtu }) => ints(mtu),
  [SIOCGIF.HWADDR]: ({ type, mac }) => Buffer.concat([shorts(type), mac]),
};

/** Serves an `ioctl`. Returns false if it is not about interfaces. */
export function describeInterface(
  { kernel, memory }: Thread,
  request: number,
  at: number,
): boolean {
  const all = interfacesOf(kernel);
  if (request === SIOCGIF.CONF) {
    const listAt = memory.word(at + 8);
    const fitting = listAt === 0 ? all : all.slice(0, Math.floor(memory.int(at) / IFREQ_BYTES));
    memory.offer(listAt, Buffer.concat(fitting.map((each) => ifreq(each, sockaddrOf(each.ip)))));
    memory.write(at, ints(fitting.length * IFREQ_BYTES));
    return true;
  }
  const field = FIELDS[request];
  if (field === undefined) return false;
  const isMeant = ({ index, name }: Interface): boolean =>
    request === SIOCGIF.NAME ? index === memory.int(at + IFNAMSIZ) : name === memory.text(at);
  const found = all.find(isMeant) ?? fail("ENODEV");
  memory.write(at, ifreq(found, field(found)));
  return true;
}
