import { type FirstBoot, UNITS, UNKNOWN_CONTENTS } from "../models/ignition/index.js";
import { BASE_UNITS } from "../models/systemd/index.js";
import { baseName } from "../text/words/index.js";
import { CONTAINER_UNITS } from "./container-units.js";
import type { Family } from "./family.js";
import { serviceOfUnit } from "./services.js";
import { STOCK_NAMES, stockUnit } from "./stock-units.js";
import { systemctlCommand } from "./systemctl-command.js";
import { vendorUnits } from "./vendor.js";

/** A place where a config names a unit. */
interface Use {
  /** Without its instance. */
  readonly name: string;
  /** The file or link that names it; "" for a preset. */
  readonly path: string;
  /** Whether it starts the unit, now or at a boot. */
  readonly starts: boolean;
  /** Whether something fails if the unit is missing. */
  readonly isNeeded: boolean;
}

/** The units that a config uses, but whose files are neither in it nor in the model of the image. */
export interface UnseenUnits {
  /** Those that the real host may have, each with a file that does nothing. */
  readonly assumed: NonNullable<FirstBoot["assumedUnits"]>;
  /** Those that nothing installs. `isSure` is false if the image may have one, because not all its units are known. */
  readonly missing: readonly (Use & { readonly isSure: boolean })[];
  /** Names that the host has, the config's own first. */
  readonly known: readonly string[];
}

/** Units of today's images, without their type. As stock units they would change the runs of stored logs. */
const FURTHER: Partial<Record<Family, string>> = {
  flatcar: "amazon-ssm-agent flatcar-tmpfiles nvidia",
  "fedora-coreos": `NetworkManager NetworkManager-dispatcher NetworkManager-wait-online afterburn-checkin
    bootc-fetch-apply-updates bootloader-update chrony-wait dbus-broker dnsmasq fwupd fwupd-refresh nmstate ostree-remount
    podman-auto-update podman-kube@ podman-restart rpm-ostree-countme rpm-ostreed-automatic systemd-oomd systemd-zram-setup@`,
};
const FURTHER_OF_ALL = `boot-complete first-boot-complete iscsi multipathd nftables systemd-cryptsetup@ systemd-growfs@
  systemd-sysupdate-reboot systemd-time-wait-sync`;

/** Files and links that bring a system extension. */
const EXTENSION =
  /^\/(?:etc|var\/lib)\/(?:extensions|confexts|sysupdate[^/]*\.d)\/|\/enabled-sysext\.conf$/;

/** A command that runs a script from the network. */
const DOWNLOADED_SCRIPT =
  /\b(?:curl|wget)\s.*(?:\|.*\b(?:ba)?sh\b|\.sh\b)|\b(?:ba)?sh\s.*\((?:curl|wget)\s/;

/** Commands that can bring units. */
const INSTALLERS: readonly RegExp[] = [
  /\b(?:rpm-ostree|bootc)\s.*\b(?:install|rebase|override|switch)\b/,
  /\b(?:(?:micro)?dnf5?|yum|apt(?:-get)?|zypper|k0s)\s.*\binstall\b/,
  /\b(?:rpm|dpkg)\s+(?:-[iU]|--install)/,
  /\b(?:systemd-sysext|systemd-sysupdate|portablectl)\s.*\b(?:merge|refresh|update|attach)\b/,
  DOWNLOADED_SCRIPT,
  /\bansible-(?:playbook|pull)\s|\btar\s.*\s\/(?:usr\/local\/?)?(?:\s|$)/m,
  /(?:\b(?:cp|mv|ln|install|tee|tar|curl|wget)\s|>).*\/(?:systemd\/system|containers\/systemd|extensions)\b/,
];

/** Finds the units that a config uses without having them. It misses a name that a script computes. */
export function unseenUnits(firstBoot: FirstBoot, family: Family): UnseenUnits {
  const { files, links } = firstBoot;
  const known = [
    ...Object.keys({ ...files, ...links })
      .filter((path) => path === `${UNITS}/${baseName(path)}`)
      .map((path) => withoutInstance(baseName(path))),
    ...[...vendorUnits(false, family), ...CONTAINER_UNITS].map(({ name }) => name),
    ...Object.keys(BASE_UNITS),
    ...STOCK_NAMES,
  ];
  const isRemote = (name: string) => files[`${UNITS}/${name}`] === UNKNOWN_CONTENTS;
  const named = usesIn(firstBoot);
  const implied = named.some(isOfKubernetes) ? [] : impliedUses(firstBoot);
  const isUnseen = (name: string) =>
    isRemote(name) ||
    implied.some((use) => use.name === name) ||
    (!known.includes(name) && stockUnit(name) === null);
  const further = `${FURTHER[family] ?? ""} ${FURTHER_OF_ALL}`.split(/\s+/);
  // Users build the images of the other families themselves.
  const isOpen = FURTHER[family] === undefined || installsSoftware(firstBoot);
  const mayExist = ({ name }: Use) =>
    isOpen ||
    isRemote(name) ||
    further.includes(stemOf(name)) ||
    Object.keys(files).some((path) => path.endsWith(`/lib/systemd/system/${name}`)) ||
    files[`/etc/containers/systemd/${stemOf(name)}.container`] === UNKNOWN_CONTENTS;
  const uses = [...named, ...implied].filter(({ name }) => isUnseen(name));
  const names = new Set(
    uses
      .filter(mayExist)
      // A socket, timer or path doesn't start without its service.
      .flatMap(({ name }) => [name, name.replace(/\.(?:socket|timer|path)$/, ".service")])
      .filter(isUnseen),
  );
  return {
    assumed: [...names].sort().map((name) => ({
      name,
      text: standInFile(name, names),
      isStarted: uses.some((use) => use.name === name && use.starts),
    })),
    missing: uses
      .filter((use) => use.starts && !mayExist(use))
      .map((use) => ({ ...use, isSure: isOfKubernetes(use) })),
    known,
  };
}

const isOfKubernetes = ({ name }: Use): boolean => serviceOfUnit(name)?.role === "kubernetes";
const stemOf = (name: string): string => name.replace(/\.\w+$/, "");
const withoutInstance = (name: string): string => name.replace(/@.*\./, "@.");

/** Returns the units and scripts by path, without the lines that are only for readers. */
function codeOf({ files }: FirstBoot): [string, string][] {
  const prose = /^[ \t]*(?:[#;].*|Description=.*|echo [^\n;&|>]*)$/gm;
  return Object.entries(files)
    .filter(
      ([path, text]) =>
        path.startsWith(`${UNITS}/`) || path.endsWith(".sh") || text.startsWith("#!"),
    )
    .map(([path, text]) => [path, text.replace(prose, "").replaceAll("\\\n", " ")]);
}

/** Returns the paths of system extensions, and of remote scripts. */
function installerFiles({ files, links }: FirstBoot): string[] {
  return Object.keys({ ...files, ...links }).filter(
    (path) =>
      // A link to /dev/null removes an extension of the image.
      (EXTENSION.test(path) && links[path] !== "/dev/null") ||
      (files[path] === UNKNOWN_CONTENTS && /\.sh$|install/.test(path)),
  );
}

function installsSoftware(firstBoot: FirstBoot): boolean {
  return (
    installerFiles(firstBoot).length > 0 ||
    codeOf(firstBoot).some(([, code]) => INSTALLERS.some((command) => command.test(code)))
  );
}

/** An extension or a downloaded script that is named after Kubernetes starts it, although the config names no unit. */
function impliedUses(firstBoot: FirstBoot): Use[] {
  const sources = [
    ...installerFiles(firstBoot).map(
      (path) => [path, baseName(path).replace(/^kubernetes\b/, "kubelet")] as const,
    ),
    ...codeOf(firstBoot).map(([path, code]) => {
      const lines = code.split("\n").filter((line) => DOWNLOADED_SCRIPT.test(line));
      return [path, lines.join(" ")] as const;
    }),
  ];
  const implied = sources.flatMap(([path, text]) =>
    text
      .split(/[\W_]+/)
      .map((word) => ({ name: `${word}.service`, path, starts: true, isNeeded: false })),
  );
  return implied.filter(
    (use) => isOfKubernetes(use) && !(`${UNITS}/${use.name}` in firstBoot.files),
  );
}

/** Mounts, swaps and devices are left out, because generators and the kernel make them. */
function usesIn(firstBoot: FirstBoot): Use[] {
  const uses: Use[] = [];
  const add = (unit: string, path: string, isNeeded: boolean, starts = true): void => {
    const name = withoutInstance(unit);
    if (/^[\w:.-]+@?\.(?:service|socket|timer|path|target)$/.test(name))
      uses.push({ name, path, starts, isNeeded });
  };
  for (const [unit, isEnabled] of Object.entries(firstBoot.presets))
    if (isEnabled) add(unit, "", false);
  for (const path of Object.keys(firstBoot.links)) {
    const kind = /\.(wants|requires|upholds)\/[^/]+$/.exec(path)?.[1];
    if (kind !== undefined && path.startsWith(`${UNITS}/`))
      add(baseName(path), path, kind === "requires");
  }
  for (const [path, code] of codeOf(firstBoot)) {
    const dependencies = /^[ \t]*(?:(Wants|Upholds)|Requires|Requisite|BindsTo|Unit)[ \t]*=(.*)/gm;
    for (const [, weak, units = ""] of code.matchAll(dependencies)) {
      for (const unit of units.split(/\s+/)) add(unit, path, weak === undefined);
    }
    for (const [, line = ""] of code.matchAll(/\bsystemctl[ \t]+(.*?)(?: \d>|[;&|)<>#]|$)/gm)) {
      const words = line.replace(/["']/g, "").match(/\S+/g) ?? [];
      for (const request of systemctlCommand("systemctl", words)?.calls ?? []) {
        const starts = /^(?:enable|start|restart|reload-or-restart)$/.test(request.call);
        if ("unit" in request) add(request.unit, path, true, starts);
      }
    }
  }
  return uses;
}

/** @param all - the names of all assumed units */
function standInFile(name: string, all: ReadonlySet<string>): string {
  const stem = stemOf(name);
  // systemd refuses to start a socket after its service.
  const order = all.has(`${stem}.socket`) ? `Wants=${stem}.socket\nAfter=${stem}.socket\n` : "";
  const type = all.has(`${stem}.timer`) ? "Type=oneshot" : "Restart=on-failure";
  const sections: Readonly<Record<string, string>> = {
    // The program keeps the unit's suffix, so that no modelled program has its name.
    service: `${order}[Service]\n${type}\nExecStart=/usr/libexec/${name}\n`,
    socket: `[Socket]\nListenStream=/run/${stem}.sock\n`,
    timer: "[Timer]\nOnCalendar=daily\n",
    path: `[Path]\nPathExists=/run/${name}\n`,
  };
  const section = sections[name.slice(stem.length + 1)] ?? "";
  return `[Unit]\nDescription=${stem}\n${section}[Install]\nWantedBy=multi-user.target\n`;
}
