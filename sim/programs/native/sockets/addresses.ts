/** The simulated network has only IPv4. A host also has `::1`, and a socket of IPv6 reaches the others by mapped addresses. */

import type { Endpoint } from "../../linux/index.js";
import { LOOPBACK } from "../../net/index.js";
import { AF, fail, ints, shorts, struct } from "../abi/index.js";

export const ANY = "0.0.0.0";
const SOCKADDR_BYTES = { [AF.INET]: 16, [AF.INET6]: 28 } as const;
const MAPPED = Buffer.from("00000000000000000000ffff", "hex");
export const IPV6_LOOPBACK: Buffer = Buffer.from("1".padStart(32, "0"), "hex");
const IPV6_ANY = Buffer.alloc(16);

export interface InetAddress extends Endpoint {
  /** It was written as `::` or `::1`, and `ip` has its twin of IPv4. */
  readonly isIpv6: boolean;
}

export const bytesOfIp = (ip: string): Buffer => Buffer.from(ip.split(".").map(Number));
export const isLoopback = (ip: string): boolean => ip.startsWith("127.");

export function familyOf(address: Buffer): number {
  return address.length < 2 ? fail("EINVAL") : address.readUInt16LE();
}

/** Reads a `sockaddr_in` or `sockaddr_in6`. An address of IPv6 that no host has keeps its own form. */
export function parseAddress(bytes: Buffer): InetAddress {
  const family = familyOf(bytes);
  if (family !== AF.INET && family !== AF.INET6) fail("EAFNOSUPPORT");
  if (bytes.length < SOCKADDR_BYTES[family]) fail("EINVAL");
  const port = bytes.readUInt16BE(2);
  if (family === AF.INET) return { ip: bytes.subarray(4, 8).join("."), port, isIpv6: false };
  const ip = bytes.subarray(8, 24);
  if (ip.subarray(0, MAPPED.length).equals(MAPPED))
    return { ip: ip.subarray(MAPPED.length).join("."), port, isIpv6: false };
  if (ip.equals(IPV6_ANY)) return { ip: ANY, port, isIpv6: true };
  return {
    ip: ip.equals(IPV6_LOOPBACK)
      ? LOOPBACK
      : `[${ip.toString("hex").replace(/.{4}(?!$)/g, "$&:")}]`,
    port,
    isIpv6: true,
  };
}

/** The address and the port in a `sockaddr_in` or `sockaddr_in6`, as they are. */
export const splitAddress = (bytes: Buffer): { address: Buffer; port: number } => ({
  address: familyOf(bytes) === AF.INET ? bytes.subarray(4, 8) : bytes.subarray(8, 24),
  port: bytes.readUInt16BE(2),
});

export function formatAddress(family: number, { ip, port }: Endpoint, isIpv6: boolean): Buffer {
  const head = Buffer.concat([shorts(family), shorts(port).swap16()]);
  if (family === AF.INET) return struct(SOCKADDR_BYTES[AF.INET], head, bytesOfIp(ip));
  const mapped = isIpv6 && ip === LOOPBACK ? IPV6_LOOPBACK : Buffer.concat([MAPPED, bytesOfIp(ip)]);
  return struct(SOCKADDR_BYTES[AF.INET6], head, ints(0), ip === ANY ? IPV6_ANY : mapped);
}
