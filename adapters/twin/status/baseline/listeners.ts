/** The sockets of TCP and UDP that listen, from `/proc/net`. */
import { SocketAddress } from "node:net";
import { type Listener, listenerName } from "../../../../core/operate/status/index.js";
import type { Look } from "../look.js";
import { CLUSTER_MANAGERS, noNames, type Sorted } from "./sorted.js";

const unconnected = (state: string): string =>
  `'s/^ *[0-9]*: \\([0-9A-F]*:....\\) [0:]* ${state} .*/\\1/p'`;

/** The kernel lists the sockets of TCP that listen (0A) first, so sed ends before the connections, of which a proxy has many. */
export const LISTENER_SCRIPT = `for t in tcp tcp6; do
  any "$R/proc/net/$t" && part $t sed -n -e ${unconnected("0A")} -e t -e '1!q' "$R/proc/net/$t"
done
for t in udp udp6; do any "$R/proc/net/$t" && part $t sed -n ${unconnected("07")} "$R/proc/net/$t"; done
part port-range cat "$R/proc/sys/net/ipv4/ip_local_port_range"
part reserved-ports cat "$R/proc/sys/net/ipv4/ip_local_reserved_ports"`;

/** The default of `ip_local_port_range`. Servers avoid it, so a port in it is taken for a random one. */
const USUAL_RANGE = { from: 32_768, to: 60_999 } as const;

/** The ports that change on a host with such a unit. */
const CHANGING_PORTS: readonly (readonly [unit: RegExp, from: number, to: number, only?: "udp"])[] =
  [
    // Forwarded X11.
    [/^sshd?[.@]/, 6_010, 6_099],
    [/^ceph-/, 6_800, 7_568],
    // bindresvport(3).
    [/^(?:rpc|nfs-|ypbind)/, 512, 1_023, "udp"],
    [CLUSTER_MANAGERS, 1, 65_535],
  ];

/** Clients of DHCP have these open only at times. */
const DHCP_CLIENT_PORTS: readonly number[] = [68, 546];

/** The kernel prints an address as words of 32 bits, in the byte order of the host. This assumes little endian. */
function decodeAddress(hex: string): string {
  const bytes = Buffer.from(hex, "hex").swap32();
  if (bytes.length === 4) return bytes.join(".");
  const address = bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:");
  return new SocketAddress({ address, family: "ipv6" }).address.replace(/^::ffff:(?=.*\.)/, "");
}

function listenersIn(
  look: Look,
  protocol: Listener["protocol"],
): (Listener & { address: string })[] {
  const text = `${look.text(protocol)}\n${look.text(`${protocol}6`)}`;
  return [...text.matchAll(/^([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4})$/gm)]
    .map(([, hex = "", port = ""]) => ({
      port: Number.parseInt(port, 16),
      protocol,
      address: decodeAddress(hex),
    }))
    .sort((a, b) => a.port - b.port || (a.address < b.address ? -1 : 1));
}

/** Returns whether Linux may choose a port at random on this host (ip-sysctl.rst). */
function ephemeralPorts(look: Look): { from: number; has: (port: number) => boolean } {
  const range = look.text("port-range").match(/\d+/g)?.map(Number) ?? [];
  const [from = USUAL_RANGE.from, to = USUAL_RANGE.to] = range;
  const reserved = [...look.text("reserved-ports").matchAll(/(\d+)(?:-(\d+))?/g)];
  const isReserved = (port: number): boolean =>
    reserved.some(([, first, last = first]) => port >= Number(first) && port <= Number(last));
  return { from, has: (port) => port >= from && port <= to && !isReserved(port) };
}

/** @param fixed - the addresses that the host must keep */
export function readListeners(
  look: Look,
  services: readonly string[],
  fixed: ReadonlySet<string>,
): Sorted & { readonly ephemeralFrom?: number } {
  const names = noNames();
  const ephemeral = ephemeralPorts(look);
  const changing = CHANGING_PORTS.filter(([unit]) => services.some((name) => unit.test(name)));
  for (const listener of [...listenersIn(look, "tcp"), ...listenersIn(look, "udp")]) {
    const { port, protocol, address } = listener;
    const name = listenerName(listener);
    const isFixed = fixed.has(address) || /^(?:0\.0\.0\.0|127\..*|::1?)$/.test(address);
    const changes = changing.some(
      ([, from, to, only = protocol]) => port >= from && port <= to && only === protocol,
    );
    if (changes) names.varying.push(name);
    else if (protocol === "udp") {
      // A client of UDP looks like a server, except for its port.
      const isClient = ephemeral.has(port) || DHCP_CLIENT_PORTS.includes(port);
      names[isClient || !isFixed ? "varying" : "required"].push(name);
    } else if (ephemeral.has(port) && port >= USUAL_RANGE.from) names.optional.push(name);
    else names.required.push(isFixed ? name : listenerName({ port, protocol, address: undefined }));
  }
  return { ...names, ...(ephemeral.from < USUAL_RANGE.from && { ephemeralFrom: ephemeral.from }) };
}
