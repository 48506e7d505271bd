/** Labs whose hosts have more of Debian's packages. The usual root file system stays as it is, because other labs share it. */
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ensureRoot } from "./root.js";
import { type LabSettings, labPaths } from "./settings.js";
import { place, shell } from "./shell.js";

/**
 * Copies a lab's root file system with its keys into the subfolder `name`, and installs packages there. No service starts.
 * An existing copy is used as it is. Returns the settings of a lab on that copy.
 */
export function labCopyWith(
  usual: LabSettings,
  name: string,
  packages: string,
  say: (line: string) => void,
): LabSettings {
  const settings = { ...usual, directory: join(usual.directory, name) };
  if (existsSync(settings.directory)) return settings;
  ensureRoot(usual, say);
  const building = `${settings.directory}.building`;
  rmSync(building, { recursive: true, force: true });
  mkdirSync(building);
  shell('cd "$1"; cp -a root-2 *.pem id_* ssh_host_* "$2"', usual.directory, building);
  const { root } = labPaths({ ...usual, directory: building });
  place(root, "usr/sbin/policy-rc.d", "#!/bin/sh\nexit 101\n", 0o755);
  shell(
    `mkdir -p "$1/var/lib/apt/lists/partial" "$1/var/cache/apt/archives/partial"
cp /etc/resolv.conf /etc/hosts "$1/etc"; apt-config dump | grep -i '^Acquire::https\\?::Proxy' >"$1/etc/apt/apt.conf.d/proxy" || true
export DEBIAN_FRONTEND=noninteractive LC_ALL=C; chroot "$1" apt-get update
chroot "$1" apt-get -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install ${packages}
rm -r "$1/var/lib/apt" "$1/var/cache/apt" "$1/usr/sbin/policy-rc.d" "$1/etc/apt/apt.conf.d/proxy"
: >"$1/etc/resolv.conf"; echo 127.0.0.1 localhost >"$1/etc/hosts"`,
    root,
  );
  renameSync(building, settings.directory);
  return settings;
}
