import { AF, aligned, cString, E, fail, ints, POLL, shorts, struct } from "../abi/index.js";
import type { Kernel } from "../kernel/index.js";
import { bytesOfIp, IPV6_LOOPBACK, isLoopback } from "./addresses.js";
import { interfacesOf, PREFIX_BITS } from "./interfaces.js";
import { type Message, Socket } from "./socket.js";

const HEADER_BYTES = 16;
const NLMSG = { ERROR: 2, DONE: 3 } as const;
const NLM_F = { MULTI: 2, DUMP: 0x300 } as const;
const RTM = {
  NEWLINK: 16,
  GETLINK: 18,
  NEWADDR: 20,
  GETADDR: 22,
  NEWROUTE: 24,
  GETROUTE: 26,
} as const;
const IFLA = { ADDRESS: 1, IFNAME: 3, MTU: 4 } as const;
const IFA = { ADDRESS: 1, LOCAL: 2, LABEL: 3, F_PERMANENT: 0x80 } as const;
const RTA = { OIF: 4, PREFSRC: 7 } as const;
const RT = { SCOPE_HOST: 254, TABLE_MAIN: 254, PROT_BOOT: 3, UNICAST: 1 } as const;

const attribute = (type: number, value: Buffer): Buffer =>
  struct(aligned(4 + value.length, 4), shorts(4 + value.length, type), value);
const addressOf = (id: number): Buffer => ints(AF.NETLINK, id, 0);

function links(kernel: Kernel): Buffer[] {
  return interfacesOf(kernel).map(({ type, index, flags, name, mtu, mac }) =>
    Buffer.concat([
      shorts(AF.UNSPEC, type),
      ints(index, flags, 0),
      attribute(IFLA.IFNAME, cString(name)),
      attribute(IFLA.MTU, ints(mtu)),
      attribute(IFLA.ADDRESS, mac),
    ]),
  );
}

function addresses(kernel: Kernel): Buffer[] {
  const all = interfacesOf(kernel);
  const ofIpv4 = all.map(({ index, ip, name }) =>
    Buffer.concat([
      Buffer.of(AF.INET, PREFIX_BITS, IFA.F_PERMANENT, isLoopback(ip) ? RT.SCOPE_HOST : 0),
      ints(index),
      attribute(IFA.ADDRESS, bytesOfIp(ip)),
      attribute(IFA.LOCAL, bytesOfIp(ip)),
      attribute(IFA.LABEL, cString(name)),
    ]),
  );
  const ofIpv6 = [
    Buffer.of(AF.INET6, 128, IFA.F_PERMANENT, RT.SCOPE_HOST),
    ints(all[0].index),
    attribute(IFA.ADDRESS, IPV6_LOOPBACK),
  ];
  return [...ofIpv4, Buffer.concat(ofIpv6)];
}

/** Only the default route. */
function routes(kernel: Kernel): Buffer[] {
  const [, { index, ip }] = interfacesOf(kernel);
  const head = Buffer.of(AF.INET, 0, 0, 0, RT.TABLE_MAIN, RT.PROT_BOOT, 0, RT.UNICAST);
  return [
    Buffer.concat([
      head,
      ints(0),
      attribute(RTA.OIF, ints(index)),
      attribute(RTA.PREFSRC, bytesOfIp(ip)),
    ]),
  ];
}

/** Each body begins with its family. */
const DUMPS: Readonly<Record<number, { readonly type: number; bodies(kernel: Kernel): Buffer[] }>> =
  {
    [RTM.GETLINK]: { type: RTM.NEWLINK, bodies: links },
    [RTM.GETADDR]: { type: RTM.NEWADDR, bodies: addresses },
    [RTM.GETROUTE]: { type: RTM.NEWROUTE, bodies: routes },
  };

/** The lists of rtnetlink(7) that `getifaddrs` and its like read. */
export class NetlinkSocket extends Socket {
  readonly #id = this.kernel.newId();
  readonly #queue: Buffer[] = [];
  protected readonly dumps: typeof DUMPS = DUMPS;

  get name(): Buffer {
    return addressOf(this.#id);
  }

  get peerName(): Buffer {
    return addressOf(0);
  }

  /** No interface changes, so no group has messages. */
  bind(): void {}

  connect(): void {}

  send({ bytes }: Message): number {
    if (bytes.length < HEADER_BYTES) fail("EINVAL");
    const [request, family] = [bytes.readUInt16LE(4), bytes[HEADER_BYTES]];
    const reply = (type: number, flags: number, body: Buffer): Buffer =>
      Buffer.concat([
        ints(HEADER_BYTES + body.length),
        shorts(type, flags),
        ints(bytes.readInt32LE(8), this.#id),
        body,
      ]);
    const dump = bytes.readUInt16LE(6) & NLM_F.DUMP ? this.dumps[request] : undefined;
    if (dump === undefined) {
      const error = this.reject(request);
      this.#queue.push(reply(NLMSG.ERROR, 0, struct(4 + HEADER_BYTES, ints(-error), bytes)));
    } else {
      const isChoice = family === AF.INET || family === AF.INET6;
      for (const body of dump.bodies(this.kernel))
        if (!isChoice || body[0] === AF.UNSPEC || body[0] === family)
          this.#queue.push(reply(dump.type, NLM_F.MULTI, body));
      this.#queue.push(reply(NLMSG.DONE, NLM_F.MULTI, ints(0)));
    }
    this.changed();
    return bytes.length;
  }

  /** Notes a request that has no answer, and returns its errno. */
  protected reject(request: number): number {
    this.kernel.owner.refuse(`the netlink request ${request}`);
    return E.EOPNOTSUPP;
  }

  receive(_: number, peeks: boolean): Message | null {
    const bytes = peeks ? this.#queue[0] : this.#queue.shift();
    return bytes === undefined ? null : { bytes, address: this.peerName };
  }

  override poll(): number {
    return POLL.OUT | (this.#queue.length > 0 ? POLL.IN : 0);
  }
}

/** Answers as sock_diag(7) does on a Linux without the modules for it. `ss` then reads /proc/net, and prints no complaint. */
export class DiagnosticSocket extends NetlinkSocket {
  protected override readonly dumps: typeof DUMPS = {};

  protected override reject(): number {
    this.kernel.lacks("netlink's lists of sockets (/proc/net has them)");
    return E.ENOENT;
  }
}
