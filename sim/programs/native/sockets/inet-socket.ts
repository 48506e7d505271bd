import { ProgramNetwork } from "../../net/index.js";
import { AF, fail } from "../abi/index.js";
import { attached, type Kernel } from "../kernel/index.js";
import type { InetRow } from "../vfs/index.js";
import {
  ANY,
  familyOf,
  formatAddress,
  type InetAddress,
  parseAddress,
  splitAddress,
} from "./addresses.js";
import { Socket } from "./socket.js";

/** SIN6_LEN_RFC2133. */
const SOCKADDR_IN6_BYTES_MIN = 24;

const boundOf = attached((_: Kernel) => new Set<InetSocket>());

/** What TCP and UDP share: the rules of `bind` in ip(7) and ipv6(7). */
export abstract class InetSocket extends Socket {
  bound: InetAddress | null = null;
  protected readonly network: ProgramNetwork = ProgramNetwork.of(this.kernel.owner);

  get takesIpv4(): boolean {
    return !this.bound?.isIpv6 || (this.bound.ip === ANY && !this.isSet("IPV6_V6ONLY"));
  }

  bind(bytes: Buffer): void {
    const { owner } = this.kernel;
    const address = this.parseOwn(bytes);
    if (this.bound !== null) fail("EINVAL");
    if (this.network.find(owner, address.ip)?.node !== owner.node) fail("EADDRNOTAVAIL");
    if (this.isSet("IPV6_V6ONLY") && !address.isIpv6) fail("EINVAL");
    this.bound = { ...address, port: address.port || this.network.freePort() };
    if (this.hasRival) {
      this.bound = null;
      fail("EADDRINUSE");
    }
    boundOf(this.kernel).add(this);
  }

  /** Reads an address that must be of its own family. One of IPv4 is too short for a socket of IPv6. */
  protected parseOwn(bytes: Buffer): InetAddress {
    const address = parseAddress(bytes);
    if (familyOf(bytes) === this.family) return address;
    return fail(bytes.length < SOCKADDR_IN6_BYTES_MIN ? "EINVAL" : "EAFNOSUPPORT");
  }

  /** Its place in /proc/net. @param peer - a `sockaddr`, or null if it has no peer */
  protected placeIn(
    protocol: "tcp" | "udp",
    peer: Buffer | null,
  ): Pick<InetRow, "table" | "local" | "remote"> {
    return {
      table: this.family === AF.INET6 ? `${protocol}6` : protocol,
      local: splitAddress(this.name),
      remote: splitAddress(peer ?? formatAddress(this.family, { ip: ANY, port: 0 }, false)),
    };
  }

  /** Chooses a port, unless it has one. */
  protected autobind(): InetAddress {
    this.bound ??= { ip: ANY, port: this.network.freePort(), isIpv6: this.family === AF.INET6 };
    boundOf(this.kernel).add(this);
    return this.bound;
  }

  protected get hasRival(): boolean {
    return [...boundOf(this.kernel)].some((other) => {
      const [mine, theirs] = [this.bound, other.bound];
      if (other === this || other.type !== this.type || mine === null || theirs?.port !== mine.port)
        return false;
      const both = (option: string): boolean => this.isSet(option) && other.isSet(option);
      if (both("SO_REUSEPORT") || (both("SO_REUSEADDR") && other.backlog === null)) return false;
      const shareFamily = (this.takesIpv4 && other.takesIpv4) || (mine.isIpv6 && theirs.isIpv6);
      return shareFamily && (mine.ip === theirs.ip || mine.ip === ANY || theirs.ip === ANY);
    });
  }

  protected override close(): void {
    boundOf(this.kernel).delete(this);
  }
}
