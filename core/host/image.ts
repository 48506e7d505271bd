import { BASE_UNITS, type SystemdStimulus } from "../models/systemd/index.js";
import { type Family, familyOf } from "./family.js";
import type { HostState } from "./state.js";
import { lateSocket, serviceOfSocket, stockUnit } from "./stock-units.js";

/**
 * The files of the OS image that few hosts need: stock units, and files such as /etc/os-release.
 * systemd gets a file when a unit, a call or another stock unit first mentions it. The state of a
 * host that needs none of them is the same as without an image.
 */

const USR = "/usr/lib/systemd/system";

/** A file of /usr/lib/systemd/system. */
export interface UnitText {
  readonly name: string;
  readonly text: string;
}

/** A unit's name, also as part of a path. */
const UNIT_NAME =
  /[\w:.\\@-]+\.(?:service|socket|target|timer|path|mount|automount|slice|device)\b/g;

/** The files besides units, and their content on a host. */
const FILES: Readonly<Record<string, (host: HostState) => string>> = {
  "/etc/hostname": ({ config }) => `${config.name}\n`,
  "/etc/hosts": ({ config }) => `127.0.0.1 localhost\n${config.address} ${config.name}\n`,
  "/etc/machine-id": ({ config }) => `${config.machineId}\n`,
  "/etc/network-environment": networkEnvironment,
  "/etc/os-release": osRelease,
  "/etc/resolv.conf": () => "nameserver 8.8.8.8\n",
  "/run/metadata/coreos": metadata,
  "/run/metadata/flatcar": metadata,
  "/run/metadata/afterburn": (host) =>
    metadata(host)
      .replaceAll("COREOS_", "AFTERBURN_")
      .replaceAll("_EC2_", "_AWS_")
      .replaceAll("_GCE_", "_GCP_"),
  "/usr/lib/os-release": osRelease,
  "/usr/share/coreos/os-release": osRelease,
  "/usr/share/coreos/release": release,
  "/usr/share/coreos/update.conf": () => "GROUP=stable\n",
  "/etc/lsb-release": release,
  "/etc/ssl/certs/ca-certificates.crt": () => "",
  "/run/flannel/flannel_docker_opts.env": flannelOptions,
  "/run/flannel/subnet.env": flannelSubnet,
  "/run/flannel_docker_opts.env": flannelOptions,
};

const FILE_NAME = new RegExp(
  `(?:${Object.keys(FILES)
    .map((path) => path.replaceAll(".", "\\."))
    .join("|")})(?![\\w./-])`,
  "g",
);

/** Returns the version of the running OS, or the installed one if none runs. */
export function versionOf({ running, slots, config }: HostState): string {
  return (running === null ? null : slots[running].version) ?? config.osVersion;
}

function osRelease(host: HostState): string {
  const version = versionOf(host);
  const [name, id, home] = host.config.flatcar
    ? ["Flatcar Container Linux by Kinvolk", "flatcar", "https://flatcar.org/"]
    : ["CoreOS", "coreos", "https://coreos.com/"];
  return [
    name.includes(" ") ? `NAME="${name}"` : `NAME=${name}`,
    `ID=${id}`,
    `VERSION=${version}`,
    `VERSION_ID=${version}`,
    `PRETTY_NAME="${name} ${version}"`,
    `HOME_URL="${home}"`,
    "",
  ].join("\n");
}

function release(host: HostState): string {
  return `COREOS_RELEASE_VERSION=${versionOf(host)}\nCOREOS_RELEASE_BOARD=amd64-usr\n`;
}

/**
 * What coreos-metadata writes. A real one knows a single provider. A simulated host has no
 * provider, so it has the variables of all of them.
 */
function metadata({ config: { address, name } }: HostState): string {
  const addresses = [
    "AZURE_IPV4_DYNAMIC AZURE_IPV4_VIRTUAL CUSTOM_PRIVATE_IPV4 CUSTOM_PUBLIC_IPV4",
    "DIGITALOCEAN_IPV4_PRIVATE_0 DIGITALOCEAN_IPV4_PUBLIC_0 EC2_IPV4_LOCAL EC2_IPV4_PUBLIC",
    "GCE_IP_EXTERNAL_0 GCE_IP_LOCAL_0 OPENSTACK_IPV4_LOCAL OPENSTACK_IPV4_PUBLIC",
    "PACKET_IPV4_PRIVATE_0 PACKET_IPV4_PUBLIC_0 VAGRANT_VIRTUALBOX_PRIVATE_IPV4",
  ].flatMap((line) => line.split(" "));
  const providers = "AZURE DIGITALOCEAN EC2 GCE OPENSTACK PACKET VAGRANT_VIRTUALBOX".split(" ");
  return [
    ...addresses.map((variable) => `COREOS_${variable}=${address}\n`),
    ...providers.map((provider) => `COREOS_${provider}_HOSTNAME=${name}\n`),
  ].join("");
}

/** The subnet that flannel would lease for a host: its index as the third byte. */
function subnetOf({ config: { index } }: HostState): string {
  return `10.${1 + (index >> 8)}.${index & 255}.1/24`;
}

function flannelSubnet(host: HostState): string {
  const subnet = subnetOf(host);
  return `FLANNEL_NETWORK=10.1.0.0/16\nFLANNEL_SUBNET=${subnet}\nFLANNEL_MTU=1472\nFLANNEL_IPMASQ=true\n`;
}

function flannelOptions(host: HostState): string {
  return `DOCKER_OPT_BIP="--bip=${subnetOf(host)}"\nDOCKER_OPT_MTU="--mtu=1472"\n`;
}

/** What setup-network-environment writes, a program that many operators installed. */
function networkEnvironment({ config: { address } }: HostState): string {
  const names = ["DEFAULT", "ENS3", "ENS192", "ETH0", "ETH1"];
  return [...names.map((name) => `${name}_IPV4=${address}\n`), "LO_IPV4=127.0.0.1\n"].join("");
}

/** Adds the files of the image that a stimulus mentions, before systemd handles it. */
export function provideMentioned(host: HostState, stimulus: SystemdStimulus): void {
  switch (stimulus.kind) {
    case "file-changed":
      if (stimulus.text !== null && stimulus.path.includes("/systemd/system/")) {
        provide(host, `${stimulus.path} ${stimulus.text}`);
      }
      return;
    case "systemd-call": {
      const { request } = stimulus;
      const text = "text" in request ? request.text : "";
      if ("unit" in request) provide(host, `${request.unit} ${text}`);
      return;
    }
    default:
  }
}

/**
 * Returns the stock units for a boot, as part of the stimulus `boot`: those that files in /etc
 * mention. Files that depend on the OS version are written again.
 *
 * @param mentioned - a text that names further units
 */
export function stockUnitsAtBoot(
  host: HostState,
  vendor: readonly UnitText[],
  mentioned = "",
): UnitText[] {
  const { files, links } = host.systemd;
  const found = new Map<string, string>();
  const present = new Set([...vendor.map(({ name }) => name), ...Object.keys(BASE_UNITS)]);
  const isPresent = (name: string) => present.has(name);
  const isInstalled = (path: string) => path.startsWith("/etc/systemd/system/");
  for (const [path, text] of files) {
    if (isInstalled(path)) collect(`${path} ${text}`, found, isPresent, () => false);
    const content = host.files.has(path) ? undefined : FILES[path];
    if (content !== undefined) files.set(path, content(host));
  }
  for (const path of links.keys()) {
    if (isInstalled(path)) collect(path, found, isPresent, () => false);
  }
  collect(mentioned, found, isPresent, () => false);
  return [...found].map(([name, text]) => ({ name, text }));
}

function provide(host: HostState, text: string): void {
  const { systemd } = host;
  const found = new Map<string, string>();
  const isPresent = (name: string) => systemd.files.has(`${USR}/${name}`);
  const runs = (service: string) => {
    const state = systemd.units.get(service)?.service?.state ?? "dead";
    return state !== "dead" && state !== "failed";
  };
  collect(text, found, isPresent, runs);
  for (const [name, unit] of found) systemd.files.set(`${USR}/${name}`, unit);
  for (const { path, text: content } of filesFor(host, text)) {
    if (!systemd.files.has(path)) systemd.files.set(path, content);
  }
}

/** Returns the files of the image, and of programs, that units with this text need. The user's own files are left out. */
export function filesFor(host: HostState, text: string): { path: string; text: string }[] {
  const files = new Map<string, string>();
  for (const [path] of text.matchAll(FILE_NAME)) {
    // A modelled flanneld writes its files itself.
    if (path.startsWith("/run/flannel") && host.containers !== undefined) continue;
    const content = FILES[path];
    if (content !== undefined) files.set(path, content(host));
  }
  for (const [, path = ""] of text.matchAll(/^\s*EnvironmentFile=(\/\S+)/gm)) {
    const isAssumed = isWrittenByProgram(host, path) || isFromInstaller(host, path);
    if (!files.has(path) && isAssumed) files.set(path, "");
  }
  // The contents of programs don't matter, so they are only there for the conditions that ask for them.
  for (const [, path = ""] of text.matchAll(/^\s*(?:Condition|Assert)\w+=[|!\s]*(\/\S+)/gm)) {
    if (hasProgram(host, path)) files.set(path, "\x7fELF");
  }
  return [...files].flatMap(([path, text]) => (host.files.has(path) ? [] : { path, text }));
}

/** Programs in /usr/bin of every image. */
const PROGRAMS =
  `awk bash cat chmod chown cp curl cut date echo env false find grep gzip hostname ip journalctl ln ls mkdir
  mount mv rm sed sh sleep ssh sudo systemctl systemd-run tar test touch true`.split(/\s+/);

/** Further programs, by family. The images have docker also if the scenario doesn't model it. */
const PROGRAMS_OF: Partial<Record<Family, string>> = {
  coreos:
    "coreos-cloudinit docker etcd2 etcdctl fleetctl fleetd git locksmithctl rkt toolbox update_engine_client wget",
  flatcar:
    "containerd coreos-cloudinit crictl ctr docker etcdctl git jq locksmithctl runc toolbox update_engine_client wget",
  "fedora-coreos": "afterburn containerd docker jq ostree podman rpm-ostree runc skopeo toolbox",
};

function hasProgram({ config }: HostState, path: string): boolean {
  const name = /^(?:\/usr)?\/bin\/(.+)$/.exec(path)?.[1];
  if (name === undefined) return false;
  const own = PROGRAMS_OF[familyOf(config)] ?? (config.containers === undefined ? "" : "docker");
  return PROGRAMS.includes(name) || own.split(" ").includes(name);
}

/**
 * Whether a program of the user data seems to write a file: the path also occurs elsewhere than in
 * EnvironmentFile=. Programs write nothing here, but a unit that needs the file has to start.
 */
function isWrittenByProgram({ config }: HostState, path: string): boolean {
  return [config.cloudConfig, ...Object.values(config.ignition?.files ?? {})]
    .flatMap((text) => text.split("\n"))
    .some((line) => line.includes(path) && !line.includes("EnvironmentFile="));
}

/** Whether a file is on the boot or OEM partition, which whoever installs the host fills before Ignition runs. */
function isFromInstaller({ config }: HostState, path: string): boolean {
  return config.ignition !== undefined && /^\/(?:boot|oem|usr\/share\/oem)\//.test(path);
}

/**
 * Adds the stock units that a text mentions, and those that they mention, unless they are present.
 */
function collect(
  text: string,
  found: Map<string, string>,
  isPresent: (name: string) => boolean,
  runs: (service: string) => boolean,
): void {
  for (const [mentioned] of text.matchAll(UNIT_NAME)) {
    const name = mentioned.replace(/@.*\./, "@.");
    if (found.has(name) || isPresent(name)) continue;
    const unit = stockUnit(name);
    if (unit === null) continue;
    const service = name.endsWith(".socket") ? serviceOfSocket(name) : null;
    const isLate = service !== null && runs(service);
    const file = isLate ? lateSocket(name) : unit;
    found.set(name, file);
    if (service !== null && !isLate && isPresent(service)) {
      const dropIn = `[Unit]\nWants=${name}\nAfter=${name}\n`;
      found.set(`${service}.d/10-socket.conf`, dropIn);
    }
    collect(file, found, isPresent, runs);
  }
}
