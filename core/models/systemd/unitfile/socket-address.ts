import { parseUnsigned } from "./quantity.js";

/**
 * Whether systemd can listen on an address (socket_address_parse): a path, `@NAME` of the abstract
 * namespace, a port, `IPV4:PORT`, `[IPV6]:PORT` or `vsock:CID:PORT`.
 */
export function isSocketAddress(text: string): boolean {
  if (text.startsWith("/")) return true;
  if (text.startsWith("@")) return text.length > 1;
  const vsock = /^vsock:(.*):([^:]*)$/.exec(text);
  if (vsock !== null) {
    const [, cid = "", port = ""] = vsock;
    return (cid === "" || parseUnsigned(cid) !== null) && parseUnsigned(port) !== null;
  }
  const ipv6 = /^\[([0-9a-fA-F:.]*:[0-9a-fA-F:.]*)\]:([^:]*)$/.exec(text);
  if (ipv6 !== null) return isPort(ipv6[2] ?? "");
  const ipv4 = /^([0-9.]+):([^:]*)$/.exec(text);
  if (ipv4 !== null) return isIpv4(ipv4[1] ?? "") && isPort(ipv4[2] ?? "");
  return isPort(text);
}

function isPort(text: string): boolean {
  const port = parseUnsigned(text);
  return port !== null && port > 0 && port < 65_536;
}

function isIpv4(text: string): boolean {
  const parts = text.split(".");
  return (
    parts.length === 4 &&
    parts.every((part) => /^(?:0|[1-9][0-9]{0,2})$/.test(part) && Number(part) < 256)
  );
}
