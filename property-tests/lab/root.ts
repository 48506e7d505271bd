import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BOOT_STATE_SCRIPT } from "./firmware.js";
import { LAB_HOSTS_MAX, type LabSettings, labHost, labPaths } from "./settings.js";
import { link, place, run } from "./shell.js";

const SUITE = "bookworm";

const PACKAGES = [
  "systemd",
  "systemd-sysv",
  "dbus",
  "iproute2",
  "openssh-server",
  "sudo",
  "curl",
  "etcd-server",
  "etcd-client",
  "rauc",
  "rauc-service",
];

const MASKED = [
  "apt-daily.timer",
  "apt-daily-upgrade.timer",
  "dpkg-db-backup.timer",
  "fstrim.timer",
  "e2scrub_all.timer",
  "e2scrub_reap.service",
  "systemd-networkd-wait-online.service",
];

/** RAUC's settings for two slots on these devices. */
export function raucConfig(bootLoader: string, devices: readonly [string, string]): string {
  const slots = devices.map(
    (device, i) => `[slot.rootfs.${i}]\ndevice=${device}\ntype=raw\nbootname=${"AB"[i]}\n`,
  );
  return `[system]\ncompatible=lab\ndata-directory=/disk/rauc\n${bootLoader}\n[keyring]\npath=/etc/rauc/keyring.pem\n${slots.join("")}`;
}

/**
 * Creates the root file system, which all hosts share read-only, and the keys, if they are missing.
 * Takes about two minutes the first time. An unfinished root file system is built again.
 */
export function ensureRoot(settings: LabSettings, say: (line: string) => void): void {
  const paths = labPaths(settings);
  mkdirSync(settings.directory, { recursive: true, mode: 0o755 });
  ensureKey(paths.identity, "orrery-lab");
  ensureKey(paths.hostKey, "orrery-lab-host");
  if (!existsSync(paths.certificate)) {
    const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=lab -days 3650".split(" ");
    run("openssl", ...request, "-keyout", paths.signingKey, "-out", paths.certificate);
  }
  writeSshFiles(settings);
  if (existsSync(paths.root)) return;
  const building = `${paths.root}.building`;
  rmSync(building, { recursive: true, force: true });
  say(
    `building a Debian ${SUITE} root file system in ${paths.root}; this happens once and takes about two minutes`,
  );
  run("debootstrap", "--variant=minbase", `--include=${PACKAGES.join()}`, SUITE, building);
  furnishSystem(building);
  furnishLogins(building, settings);
  furnishRauc(building, settings);
  renameSync(building, paths.root);
}

function ensureKey(path: string, comment: string): void {
  if (!existsSync(path))
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", path);
}

/** All hosts have the same host key, that of the lab. The SSH configuration gives them their names. */
function writeSshFiles(settings: LabSettings): void {
  const paths = labPaths(settings);
  const [type, key] = readFileSync(`${paths.hostKey}.pub`, "utf8").split(" ");
  const hosts = Array.from({ length: LAB_HOSTS_MAX }, (_, i) => labHost(settings, i + 1));
  writeFileSync(
    paths.knownHosts,
    hosts.map(({ address }) => `${address} ${type} ${key}\n`).join(""),
  );
  const names = hosts.map(({ name, address }) => `Host ${name}\n  HostName ${address}\n`);
  const all = `Host *\n  User root\n  IdentityFile "${paths.identity}"\n  IdentitiesOnly yes\n  UserKnownHostsFile "${paths.knownHosts}"\n`;
  writeFileSync(paths.sshConfig, `${names.join("")}${all}`);
}

function furnishSystem(root: string): void {
  // Without these files a host uses the id and the name that its container gets.
  place(root, "etc/machine-id", "");
  for (const path of ["var/lib/dbus/machine-id", "etc/hostname", "var/cache/apt", "var/lib/apt"]) {
    rmSync(join(root, path), { recursive: true, force: true });
  }
  place(root, "etc/resolv.conf", "");
  for (const unit of ["systemd-networkd.service", "ssh.service"]) {
    link(root, `etc/systemd/system/multi-user.target.wants/${unit}`, `/lib/systemd/system/${unit}`);
  }
  for (const unit of MASKED) link(root, `etc/systemd/system/${unit}`, "/dev/null");
  place(
    root,
    "etc/systemd/system/etcd.service.d/lab.conf",
    "[Unit]\nConditionPathExists=/disk/etcd.env\n[Service]\nEnvironmentFile=/disk/etcd.env\nRestartSec=1\n",
  );
}

/** `root` may do everything. `core` has sudo, and a key that allows no forwarding and no terminal. */
function furnishLogins(root: string, settings: LabSettings): void {
  const paths = labPaths(settings);
  const key = readFileSync(`${paths.identity}.pub`, "utf8");
  run("chroot", root, "useradd", "--create-home", "--password", "*", "core");
  place(root, "etc/sudoers.d/core", "Defaults !fqdn\ncore ALL=(ALL) NOPASSWD: ALL\n", 0o440);
  place(root, "root/.ssh/authorized_keys", key, 0o600);
  place(root, "home/core/.ssh/authorized_keys", `restrict ${key}`);
  place(root, "etc/ssh/sshd_config.d/lab.conf", "PermitRootLogin prohibit-password\nUseDNS no\n");
  for (const type of ["rsa", "ecdsa", "ed25519"]) {
    rmSync(join(root, `etc/ssh/ssh_host_${type}_key`), { force: true });
    rmSync(join(root, `etc/ssh/ssh_host_${type}_key.pub`), { force: true });
  }
  place(root, "etc/ssh/ssh_host_ed25519_key", readFileSync(paths.hostKey, "utf8"), 0o600);
}

function furnishRauc(root: string, settings: LabSettings): void {
  const backend = "usr/lib/lab/boot-state";
  const bootLoader = `bootloader=custom\n[handlers]\nbootloader-custom-backend=/${backend}`;
  place(root, "etc/rauc/system.conf", raucConfig(bootLoader, ["/disk/A.img", "/disk/B.img"]));
  place(root, "etc/rauc/keyring.pem", readFileSync(labPaths(settings).certificate, "utf8"));
  place(root, backend, BOOT_STATE_SCRIPT, 0o755);
  // RAUC mounts a bundle through a loop device, which a container doesn't have by itself.
  const loops = Array.from({ length: 64 }, (_, i) => `b! /dev/loop${i} 0600 - - - 7:${i}\n`);
  const devices = `c! /dev/loop-control 0600 - - - 10:237\n${loops.join("")}`;
  place(root, "etc/tmpfiles.d/loop.conf", devices);
}
