import type { IncomingMessage } from "node:http";
import { BlockList, isIP } from "node:net";
import type { Identity } from "../../../core/dashboard/index.js";

/** A set of IP addresses. */
export class Networks {
  readonly #list = new BlockList();

  /** Adds an address, or a network such as `10.0.0.0/8`. Returns false if the text is neither. */
  add(text: string): boolean {
    const [, address = "", prefix] = /^([^/%]*)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
    const version = isIP(address);
    const bitsMax = version === 4 ? 32 : 128;
    const bits = prefix === undefined ? bitsMax : Number(prefix);
    if (version === 0 || bits > bitsMax) return false;
    this.#list.addSubnet(address, bits, version === 4 ? "ipv4" : "ipv6");
    return true;
  }

  has(address: string | undefined): boolean {
    const version = isIP(address ?? "");
    return version !== 0 && this.#list.check(address ?? "", version === 4 ? "ipv4" : "ipv6");
  }
}

const LOOPBACK = new Networks();
for (const network of ["127.0.0.0/8", "::1"]) LOOPBACK.add(network);

export const isLoopback = (address: string): boolean => LOOPBACK.has(address);

/** A reverse proxy that the operator trusts. Its headers mean nothing in requests from elsewhere. */
export interface TrustedProxy {
  readonly from: Networks;
  /** Null if it logs nobody in. */
  readonly login: {
    /** The header with the user's name, in lower case. */
    readonly header: string;
    /** All other users are viewers. */
    readonly admins: readonly string[];
  } | null;
}

const USER_LENGTH_MAX = 128;

/** Returns the user that the proxy has logged in. */
export function proxyUser(
  { from, login }: TrustedProxy,
  request: IncomingMessage,
): Identity | null {
  if (login === null || !from.has(request.socket.remoteAddress)) return null;
  // If there are two, the proxy has passed on the client's own.
  const [value = "", second] = request.headersDistinct[login.header] ?? [];
  // Node reads headers as Latin-1.
  const name = Buffer.from(value, "latin1").toString();
  if (name === "" || name.length > USER_LENGTH_MAX || second !== undefined) return null;
  return { name, role: login.admins.includes(name) ? "admin" : "viewer" };
}

/** Returns the address of the client: behind the proxy, the last one in `X-Forwarded-For` that is not a proxy's. */
export function clientAddress(proxy: TrustedProxy | undefined, request: IncomingMessage): string {
  let address = request.socket.remoteAddress ?? "";
  if (proxy !== undefined) {
    const hops = String(request.headers["x-forwarded-for"] ?? "").split(",");
    while (proxy.from.has(address)) {
      const hop = hops.pop()?.trim() ?? "";
      if (isIP(hop) === 0) break;
      address = hop;
    }
  }
  return address.replace(/^::ffff:(?=\d+\.)/, "");
}
