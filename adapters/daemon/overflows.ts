/** The datagrams that Linux has dropped because a socket's buffer was full. Node offers no `SO_RXQ_OVFL`, but /proc has the count. */
import { readFileSync } from "node:fs";
import { type AddressInfo, SocketAddress } from "node:net";
import { endianness } from "node:os";

/** Returns the column `drops` of the UDP socket with this address, or 0 on a system without /proc. */
export function overflowsOf({ address, family, port }: AddressInfo): number {
  let table: string;
  try {
    table = readFileSync(family === "IPv6" ? "/proc/net/udp6" : "/proc/net/udp", "utf8");
  } catch {
    return 0;
  }
  const [withoutZone] = address.split("%");
  for (const [, hex = "", hexPort, drops] of table.matchAll(/^ *\d+: (\w+):(\w+) .* (\d+) *$/gm))
    if (Number(`0x${hexPort}`) === port && addressOf(hex) === withoutZone) return Number(drops);
  return 0;
}

/** The kernel prints an address as words of 32 bits, in the byte order of the CPU. */
function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, "hex");
  if (endianness() === "LE") bytes.swap32();
  if (bytes.length === 4) return bytes.join(".");
  const address = bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:");
  return new SocketAddress({ address, family: "ipv6" }).address;
}
