/** Addresses and routes, as `ip` prints them. */
import type { Look } from "../look.js";
import { CLUSTER_MANAGERS, noNames, type Sorted } from "./sorted.js";

/** Routes of the kernel follow from the addresses. Those of routing daemons change, and may be a million. */
export const NETWORK_SCRIPT = `if have ip; then
part addresses ip -o addr show
part routes sh -c 'for p in boot static dhcp; do echo "protocol $p"; ip -o route show table all protocol $p || exit; done'
fi`;

/** The devices of containers, guests and dial-in tunnels. */
const PASSING_DEVICES =
  /^(?:veth|docker|br-[0-9a-f]{12}|podman|cni|cali|cilium|lxc|lxdbr|incusbr|flannel|kube-|nodelocaldns|tunl|vxlan\.calico|weave|virbr|vnet|v[ebz]-|tap|tun|ppp)/;

const FAILOVER = /^(?:keepalived|ucarp|vip-manager|ctdb)[.@]/;

/** Whether a service moves addresses and routes to another host, where they may stay. */
const hasFailover = (services: readonly string[]): boolean =>
  services.some((name) => FAILOVER.test(name) || CLUSTER_MANAGERS.test(name));

/** A required address or route that a person may have added. A configuration of it would have `address`. */
interface Placed {
  readonly name: string;
  readonly address: string;
  readonly device: string;
}

type Network = Sorted & { readonly placed: readonly Placed[] };

/** `fixed` has the required addresses without their prefix lengths. */
export function readAddresses(
  look: Look,
  services: readonly string[],
): Network & { readonly fixed: ReadonlySet<string> } {
  const names = noNames();
  const placed: Placed[] = [];
  const mayMove = hasFailover(services);
  const lines = look.text("addresses").matchAll(/^\d+: (\S+)\s+inet6? ([^\s/]+)(\/\d+)?(.*)$/gm);
  for (const [, device = "", address = "", length = "", flags = ""] of lines) {
    const isUnusable = / (?:tentative|dadfailed) /.test(flags);
    if (isUnusable || PASSING_DEVICES.test(device) || / scope link /.test(flags)) continue;
    const isSingle = length === (address.includes(":") ? "/128" : "/32");
    const floats = mayMove && (isSingle || / (?:secondary|nodad|deprecated) /.test(flags));
    const varies = floats || / (?:dynamic|temporary) /.test(flags);
    const name = `address ${address}${length}`;
    names[varies ? "varying" : "required"].push(name);
    if (!varies) placed.push({ name, address, device });
  }
  return { ...names, placed, fixed: new Set(placed.map(({ address }) => address)) };
}

export function readRoutes(look: Look, services: readonly string[]): Network {
  const names = noNames();
  const mayMove = hasFailover(services);
  const placed: Placed[] = [];
  let protocol = "";
  for (const line of look.text("routes").split("\n")) {
    if (line.startsWith("protocol ")) protocol = line.slice("protocol ".length);
    const isLeased = protocol === "dhcp";
    const [, target] = /^((?:[a-z]+ )?(?:default|[\da-f]*[.:][\da-f.:/]+))(?: |$)/.exec(line) ?? [];
    const field = (key: string) => new RegExp(`\\s${key} (?:inet6 )?(\\S+)`).exec(line)?.[1];
    const [gateway, device, table] = [field("via"), field("dev"), field("table")];
    if (target === undefined || PASSING_DEVICES.test(device ?? "")) continue;
    const route = `route ${target}${table === undefined ? "" : ` table ${table}`}`;
    const isDefault = target === "default";
    // The next lease may name another gateway, so any default route will do.
    if (isDefault) names[isLeased ? "required" : "varying"].push(route);
    const varies = isLeased || field("expires") !== undefined || (mayMove && !isDefault);
    // Devices may get other names with a new kernel.
    const name = gateway === undefined ? route : `${route} via ${gateway}`;
    names[varies ? "varying" : "required"].push(name);
    // `ip route add` gives the protocol boot, and managers give static.
    const address = isDefault ? gateway : target.replace(/^[a-z]+ |\/\d+$/g, "");
    if (!varies && protocol === "boot" && address !== undefined)
      placed.push({ name, address, device: device ?? "lo" });
  }
  return { ...names, placed };
}
