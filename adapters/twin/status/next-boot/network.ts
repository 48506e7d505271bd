/**
 * The addresses and routes that no configuration has. The managers say which devices are theirs. They cannot say what the next boot
 * gives a device, because they remember what they have read, and know nothing of scripts. So the files are searched.
 */
import { isIPv6, SocketAddress } from "node:net";
import type { BootRisk } from "../../../../core/operate/status/index.js";
import { readAddresses, readRoutes, type Units } from "../baseline/index.js";
import type { Look } from "../look.js";

/** The settings of the managers, their leases, and the places of scripts that a boot runs. */
const PLACES = `etc/network etc/netplan etc/systemd/network run/systemd/network usr/lib/systemd/network etc/NetworkManager
etc/sysconfig/network* etc/networkd-dispatcher etc/dhcpcd.conf etc/wireguard etc/openvpn etc/frr etc/conf.d proc/cmdline
var/lib/dhcp var/lib/dhclient run/systemd/netif/leases run/NetworkManager/devices
etc/systemd/system etc/rc.local etc/rc.d etc/init.d etc/crontab etc/cron.d var/spool/cron usr/local/bin usr/local/sbin`;

/** A manager that does not run is not asked, because D-Bus would start it. Only addresses leave the host, and no keys. */
export const NETWORK_FILE_SCRIPT = `if have ip; then
have networkctl && systemctl -q is-active systemd-networkd && part networkd networkctl list --no-legend
have nmcli && systemctl -q is-active NetworkManager && part network-manager nmcli -t -f DEVICE,STATE device
any "$R/run/network/ifstate" && part ifupdown cat "$R/run/network/ifstate"
part network-files sh -c 'cd "$0/"; find -L ${PLACES.replaceAll("\n", " ")} -type f -size -256 -exec grep -hI "[0-9]" {} + 2>&1 |
  sed "s/#.*//" | grep -oE "Permission denied$|find: not found|([0-9]+[.]){3}[0-9]+|[0-9a-fA-F]{1,4}:[0-9a-fA-F]*:[0-9a-fA-F:]*" | sort -u' "$R"
fi`;

const canonical = (address: string): string =>
  isIPv6(address) ? new SocketAddress({ address, family: "ipv6" }).address : address;

const firstWords = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, word = ""]) => word);

export function networkRisks(look: Look, { services, active }: Units): BootRisk[] {
  const ofIfupdown = firstWords(look.text("ifupdown"), /^([^=\s]+)=/gm);
  // nm-cloud-setup adds the addresses and routes that the cloud's metadata has.
  const connected = active.has("nm-cloud-setup.timer") ? "" : look.text("network-manager");
  // Any other device belongs to the program that made it, such as a VPN.
  const managed = new Set([
    "lo",
    ...firstWords(look.text("networkd"), /^ *\d+ (\S+) .* configur(?:ed|ing) *$/gm),
    ...firstWords(connected, /^(.+):connected$/gm),
    ...ofIfupdown,
  ]);
  // dhclient adds its routes as a person would.
  const leased = firstWords(look.text("addresses"), /^\d+: (\S+)\s+inet .* dynamic /gm);
  const addresses = readAddresses(look, services).placed;
  const routes = readRoutes(look, services).placed.filter(
    ({ device }) => !(leased.includes(device) && ofIfupdown.includes(device)),
  );
  const written = new Set(look.text("network-files").split("\n").map(canonical));
  const unwritten = [...addresses, ...routes].filter(
    ({ address, device }) =>
      managed.has(device) && !written.has(address) && !/^(?:127\.|169\.254\.|::1$)/.test(address),
  );
  if (unwritten.length === 0) return [];
  if (written.has("Permission denied")) look.doubt("nextBoot", "the network's settings need root");
  else if (written.has("find: not found")) look.doubt("nextBoot", "the host has no program find");
  else if (!look.hasSucceeded("network-files")) look.miss("nextBoot", "network-files");
  else return unwritten.map(({ name }) => ({ name, reason: "is in no configuration" }));
  return [];
}
