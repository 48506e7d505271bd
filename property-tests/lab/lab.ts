import { spawn, spawnSync } from "node:child_process";
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createConnection } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { writeData, writeSlots } from "./disk.js";
import type { EtcdLine } from "./etcd-programs.js";
import { FIRMWARE_SCRIPT } from "./firmware.js";
import { labImage } from "./images.js";
import { ensureRoot } from "./root.js";
import { LAB_HOSTS_MAX, type LabHost, type LabSettings, labHost, labPaths } from "./settings.js";
import { hasLink, LabError, place, run, whyNoLab, whyNoVm } from "./shell.js";
import { vmCommand, vmDisk, writeVmDisk } from "./vm.js";

/** A host of the lab and its state. */
export interface LabHostStatus extends LabHost {
  readonly running: boolean;
  readonly ssh: boolean;
}

/** A virtual machine without KVM can take minutes. */
const BOOT_DEADLINE_MS = 300_000;

const KILL_DEADLINE_MS = 30_000;

/** How new hosts are installed. */
export interface LabOptions {
  /** Whether they form an etcd cluster, or the release line of that cluster. Default line: 3.4. */
  readonly etcd?: boolean | EtcdLine;
  /** Whether its members look like those of k3s. */
  readonly k3s?: boolean;
  /** Whether h1 is a virtual machine, with a kernel and GRUB of its own. */
  readonly vm?: boolean;
}

/**
 * Boots the hosts 1 … count that are not running, and waits until each accepts SSH connections. A new host has version 1 in
 * slot A. A host that was killed keeps its disk.
 */
export async function labUp(
  settings: LabSettings,
  count: number,
  say: (line: string) => void,
  { etcd = false, k3s = false, vm = false }: LabOptions = {},
): Promise<LabHost[]> {
  const reason = vm ? whyNoVm() : whyNoLab();
  if (reason !== null) throw new LabError(reason);
  if (!Number.isInteger(count) || count < 1 || count > LAB_HOSTS_MAX) {
    throw new LabError(`a lab has 1 to ${LAB_HOSTS_MAX} hosts, not ${count}`);
  }
  ensureRoot(settings, say);
  ensureBridge(settings);
  const hosts = Array.from({ length: count }, (_, i) => labHost(settings, i + 1));
  const paths = labPaths(settings);
  // Not /dev/shm, which may be too small or forbid running the hosts' programs.
  if (settings.isInMemory && !vm && !existsSync(paths.hosts))
    run("mount", "--mkdir", "-t", "tmpfs", "-o", "size=4g,mode=755", "tmpfs", paths.hosts);
  const line = typeof etcd === "string" ? etcd : "3.4";
  const cluster = { members: etcd ? hosts : [], line, isK3s: k3s };
  const diskOf = ({ name }: LabHost) => join(paths.host(name), "disk");
  const fresh = hosts.filter((host) => !existsSync(diskOf(host)));
  const newVm = vm && fresh[0] === hosts[0] ? fresh.shift() : undefined;
  if (newVm !== undefined) writeVmDisk(settings, newVm, cluster);
  const image = fresh.length === 0 ? "" : labImage(settings, "1").slot;
  for (const host of fresh) {
    writeSlots(diskOf(host), image);
    writeData(settings, diskOf(host), host, cluster);
  }
  writeFileSync(paths.hostList, hosts.map(({ name }) => `${name}\n`).join(""));
  for (const host of hosts) labOn(settings, host);
  await Promise.all(hosts.map((host) => awaitSsh(settings, host)));
  // As in a container, the first boot counts as good.
  if (newVm !== undefined)
    run("ssh", "-F", paths.sshConfig, newVm.name, "rauc status mark-good && sync");
  return hosts;
}

/**
 * Stops all hosts, and removes the bridge and the hosts' folders. The root file system and the keys are
 * kept for the next start.
 */
export async function labDown(settings: LabSettings): Promise<void> {
  for (const name of hostNames(settings)) await labKill(settings, name);
  const paths = labPaths(settings);
  if (settings.isInMemory) spawnSync("umount", ["--lazy", paths.hosts]);
  rmSync(paths.hosts, { recursive: true, force: true });
  if (hasLink(settings.bridge)) run("ip", "link", "del", settings.bridge);
}

/** Cuts the power of a host. Returns false if it was not running. */
export async function labKill(settings: LabSettings, name: string): Promise<boolean> {
  if (!isOn(settings, name)) return false;
  const folder = labPaths(settings).host(name);
  const container = `${settings.instance}${name}`;
  place(folder, "off", "");
  for (let waited = 0; isOn(settings, name); waited += 50) {
    if (waited > KILL_DEADLINE_MS) throw new LabError(`${name} does not end`);
    // The link goes first. Otherwise the kernel closes the host's connections, which a power cut doesn't.
    spawnSync("ip", ["link", "set", `vb-${container}`, "down"]);
    const nspawn = pidIn(join(folder, "pid"), `--machine=${container}`);
    for (const first of nspawn === null ? [] : readChildren(nspawn)) signal(first);
    const qemu = pidIn(join(folder, "power.pid"), vmDisk(settings, name));
    if (qemu !== null) signal(qemu);
    await sleep(50);
  }
  spawnSync("ip", ["link", "del", `vb-${container}`]);
  return true;
}

/** The hosts that have a folder in this lab. */
export async function labStatus(settings: LabSettings): Promise<LabHostStatus[]> {
  const hosts = hostNames(settings).map((name) => labHost(settings, Number(name.slice(1))));
  return Promise.all(
    hosts.map(async (host) => {
      const running = isOn(settings, host.name);
      return { ...host, running, ssh: running && (await answers(host)) };
    }),
  );
}

function hostNames(settings: LabSettings): string[] {
  const { hosts } = labPaths(settings);
  if (!existsSync(hosts)) return [];
  return readdirSync(hosts)
    .filter((name) => /^h\d+$/.test(name))
    .sort((left, right) => Number(left.slice(1)) - Number(right.slice(1)));
}

function ensureBridge(settings: LabSettings): void {
  if (hasLink(settings.bridge)) return;
  // Without an address of its own, a bridge changes it whenever the host with the lowest one reboots.
  const octets = settings.network.split(".").map((octet) => Number(octet).toString(16));
  run(
    "ip",
    "link",
    "add",
    settings.bridge,
    "address",
    `02:00:${octets.join(":")}:01`,
    "type",
    "bridge",
  );
  run("ip", "addr", "add", `${settings.network}.1/24`, "dev", settings.bridge);
  run("ip", "link", "set", settings.bridge, "up");
}

/** Switches on a host of the lab that is off, and returns without waiting for its boot. */
export function labOn(settings: LabSettings, host: LabHost): void {
  if (isOn(settings, host.name)) return;
  const folder = labPaths(settings).host(host.name);
  rmSync(join(folder, "off"), { force: true });
  const command = existsSync(vmDisk(settings, host.name)) ? vmCommand : containerCommand;
  const [program = "", ...words] = command(settings, host);
  const log = openSync(join(folder, "console.log"), "a");
  const child = spawn(program, words, { detached: true, stdio: ["ignore", log, log] });
  closeSync(log);
  child.on("error", (error) => {
    throw new LabError(`cannot run ${program}: ${error.message}`);
  });
  child.unref();
  place(folder, "power.pid", `${child.pid}\n`);
}

/** Writes the files of a container, and returns the command that runs it. */
function containerCommand(settings: LabSettings, host: LabHost): string[] {
  const paths = labPaths(settings);
  const folder = paths.host(host.name);
  mkdirSync(join(folder, "run"), { recursive: true });
  const network = `[Match]\nName=host0\n[Network]\nAddress=${host.address}/24\nLinkLocalAddressing=no\n`;
  place(folder, "host0.network", network);
  place(folder, "firmware", FIRMWARE_SCRIPT);
  return [
    "unshare",
    "--mount",
    "bash",
    join(folder, "firmware"),
    folder,
    paths.root,
    host.container,
    "--quiet",
    "--register=no",
    "--keep-unit",
    "--console=pipe",
    "--boot",
    "--link-journal=no",
    `--hostname=${host.name}`,
    `--uuid=${host.machineId}`,
    `--network-bridge=${settings.bridge}`,
    `--bind-ro=${join(folder, "host0.network")}:/etc/systemd/network/10-host0.network`,
  ];
}

async function awaitSsh(settings: LabSettings, host: LabHost): Promise<void> {
  const deadline = performance.now() + BOOT_DEADLINE_MS;
  // An emulated sshd may need seconds for its banner.
  const timeoutMs = existsSync(vmDisk(settings, host.name)) ? 10_000 : 1_000;
  while (performance.now() < deadline) {
    if (await answers(host, timeoutMs)) return;
    if (!isOn(settings, host.name)) break;
    await sleep(200);
  }
  const console = join(labPaths(settings).host(host.name), "console.log");
  const tail = existsSync(console) ? readFileSync(console, "utf8").split("\n").slice(-8) : [];
  throw new LabError(`${host.name} did not come up; the end of ${console}:\n${tail.join("\n")}`);
}

/** True if the host's sshd sends its banner. */
function answers(host: LabHost, timeoutMs = 1_000): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host: host.address, port: 22 });
    const done = (answer: boolean): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(timeoutMs, () => done(false));
    socket.once("error", () => done(false));
    socket.once("data", (banner) => done(banner.toString("latin1").startsWith("SSH-")));
  });
}

function isOn(settings: LabSettings, name: string): boolean {
  const folder = labPaths(settings).host(name);
  return pidIn(join(folder, "power.pid"), folder) !== null;
}

/** The process id in a file; null if that process has ended. Its command line must have `word`, because ids are reused. */
function pidIn(file: string, word: string): number | null {
  try {
    const pid = Number(readFileSync(file, "utf8"));
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(word) ? pid : null;
  } catch {
    return null;
  }
}

function readChildren(pid: number): number[] {
  try {
    const text = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
    return text === "" ? [] : text.split(" ").map(Number);
  } catch {
    return [];
  }
}

function signal(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It has already ended.
  }
}
