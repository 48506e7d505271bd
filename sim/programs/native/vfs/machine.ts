/** What a program may learn of its machine: one CPU, one user, UTC. Nothing of it comes from the real one. */

import { versionOn } from "../../../scenario/index.js";
import type { Process } from "../../runtime/index.js";
import { fail, ints } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import {
  attached,
  CAP,
  type Description,
  type Kernel,
  LIMITS,
  type Thread,
  UID,
} from "../kernel/index.js";
import { Device } from "./devices.js";
import { viewedAt } from "./visitors.js";

export const KERNEL_RELEASE = "6.1.0";
export const NAME_SERVER = "127.0.0.53";
export const NAME_SERVER_OF_DOCKER = "127.0.0.11";

/** Whether a process is in a container of Compose, which finds the others only through Docker's name server. */
export function asksDocker({ run, node, host, unit }: Process): boolean {
  const isOfCompose =
    versionOn(run.simulation, node)?.services?.some((each) => each.host === host) === true;
  return isOfCompose && unit !== "";
}

/** The content of a made-up file. `opened` is a link that leads to a description, as those in /proc/PID/fd do. */
export type Entry =
  | string
  | Buffer
  | { readonly link: string; readonly opened?: Description }
  | { readonly names: readonly string[] }
  | { readonly setting: string }
  | { readonly device: number; open(): Description };

const OF_MACHINE =
  /^\/(?:(?:proc|sys|dev(?!\/shm\b))(?:\/|$)|etc\/(?:hosts|hostname|nsswitch\.conf|resolv\.conf|passwd|group|localtime|timezone|machine-id)$)/;
const OF_IMAGE = /^\/etc\/(?!host|resolv)/;

/** Whether a path without links is made up, and not on the disk. */
export function isOfMachine({ container }: Kernel, path: string): boolean {
  if (!OF_MACHINE.test(path)) return false;
  return (
    container === null ||
    !(OF_IMAGE.test(path) || (path.startsWith("/etc/") && container.mountedAt(path)))
  );
}

/** Where the disk has a path without links. */
export function pathOnDisk(kernel: Kernel, path: string): string {
  const [root = kernel.container, inside = path] = viewedAt(kernel, path) ?? [];
  return root?.pathOnDisk(inside) ?? path;
}

export const MEMORY_KB = {
  total: LIMITS.memoryBytes / 1024,
  free: (0.75 * LIMITS.memoryBytes) / 1024,
} as const;

const MEMINFO = {
  MemTotal: MEMORY_KB.total,
  MemFree: MEMORY_KB.free,
  MemAvailable: MEMORY_KB.free,
  Buffers: 0,
  Cached: 0,
  Active: 0,
  Inactive: 0,
  SwapTotal: 0,
  SwapFree: 0,
  Shmem: 0,
  Hugepagesize: 2048,
};

/** The devices with the major number 1. */
const memoryDevice = (minor: number, source?: (size: number) => Buffer): Entry => ({
  device: 0x100 | minor,
  open: () => new Device(source),
});

const uuidOf = (bytes: Buffer): string =>
  `${bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")}\n`;

function resolverFile({ kernel: { owner } }: Thread): string {
  if (asksDocker(owner)) return `nameserver ${NAME_SERVER_OF_DOCKER}\noptions ndots:0\n`;
  const search = owner.pod && `search ${owner.pod.searchDomains.join(" ")}\noptions ndots:5\n`;
  return `nameserver ${NAME_SERVER}\n${search ?? ""}`;
}

function hostsFile({ kernel }: Thread): string {
  const { pod } = kernel.owner;
  if (pod)
    return `127.0.0.1 localhost\n::1 localhost ip6-localhost\n${pod.hostsLines.join("\n")}\n`;
  const { scenario } = kernel.owner.run.simulation;
  // A supplied database listens on loopback, also if its URL names the host `db`.
  const local = scenario.procfile?.local_names ?? [];
  const lines = scenario.hosts
    .filter(({ name }) => name === kernel.owner.host || !asksDocker(kernel.owner))
    .map(({ address, name }) => `${local.includes(name) ? "127.0.0.1" : address} ${name}\n`);
  if (kernel.hostname !== kernel.owner.host)
    lines.unshift(`${kernel.owner.address} ${kernel.hostname}\n`);
  return `127.0.0.1 localhost\n::1 ip6-localhost\n${lines.join("")}`;
}

function cpuTimes({ kernel }: Thread): string {
  const times = `0 0 0 ${Math.floor(kernel.now / 1e7)} 0 0 0 0 0 0`;
  return `cpu  ${times}\ncpu0 ${times}\nctxt 0\nbtime ${kernel.pages.wallOffset / 1_000_000_000n}\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n`;
}

export const IF_INET6: string = `${"1".padStart(32, "0")} 01 80 10 80 lo\n`;

/** By path. Their folders exist too. */
export const MACHINE_FILES: Readonly<Record<string, Entry | ((thread: Thread) => Entry)>> = {
  "/dev/fd": { link: "/proc/self/fd" },
  "/dev/null": memoryDevice(3),
  "/dev/random": ({ kernel }) => memoryDevice(8, (size) => kernel.random(size)),
  "/dev/stderr": { link: "/proc/self/fd/2" },
  "/dev/stdin": { link: "/proc/self/fd/0" },
  "/dev/stdout": { link: "/proc/self/fd/1" },
  "/dev/tty": { device: 0x500, open: () => fail("ENXIO") },
  "/dev/urandom": ({ kernel }) => memoryDevice(9, (size) => kernel.random(size)),
  "/dev/zero": memoryDevice(5, (size) => Buffer.alloc(size)),
  "/etc/group": `root:x:0:\napp:x:${UID}:\nnogroup:x:65534:\n`,
  "/etc/hostname": ({ kernel }) => `${kernel.hostname}\n`,
  "/etc/hosts": hostsFile,
  "/etc/localtime": { link: "/usr/share/zoneinfo/Etc/UTC" },
  "/etc/machine-id": ({ kernel }) => `${ints(1, 0, 0, kernel.owner.node).toString("hex")}\n`,
  "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n",
  "/etc/passwd": `root:x:0:0::/root:/bin/sh\napp:x:${UID}:${UID}::/tmp:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n`,
  "/etc/resolv.conf": resolverFile,
  "/etc/timezone": "Etc/UTC\n",
  "/proc/cpuinfo": CPU.abi.cpuinfo,
  "/proc/filesystems": "\text4\nnodev\tproc\nnodev\ttmpfs\n",
  "/proc/loadavg": "0.00 0.00 0.00 1/1 1\n",
  "/proc/meminfo": Object.entries(MEMINFO)
    .map(([name, kb]) => `${name}: ${kb} kB\n`)
    .join(""),
  "/proc/mounts": { link: "self/mounts" },
  "/proc/net/if_inet6": IF_INET6,
  "/proc/self": ({ task }) => ({ link: `${task.pid}` }),
  "/proc/stat": cpuTimes,
  "/proc/sys/fs/file-max": "1048576\n",
  "/proc/sys/kernel/cap_last_cap": `${CAP.LAST}\n`,
  "/proc/sys/kernel/hostname": ({ kernel }) => `${kernel.hostname}\n`,
  "/proc/sys/kernel/ngroups_max": "65536\n",
  "/proc/sys/kernel/osrelease": `${KERNEL_RELEASE}\n`,
  "/proc/sys/kernel/pid_max": "4194304\n",
  "/proc/sys/kernel/random/boot_id": ({ kernel: { owner } }) =>
    uuidOf(ints(1, 0, owner.node, owner.run.simulation.hosts[owner.node]?.boots ?? 0)),
  "/proc/sys/kernel/random/uuid": ({ kernel }) => uuidOf(kernel.random(16)),
  "/proc/sys/net/core/somaxconn": "4096\n",
  "/proc/sys/net/ipv4/ip_local_port_range": "32768\t60999\n",
  "/proc/sys/vm/max_map_count": "1048576\n",
  "/proc/sys/vm/overcommit_memory": "1\n",
  "/proc/thread-self": ({ task, id }) => ({ link: `${task.pid}/task/${id}` }),
  "/proc/uptime": ({ kernel }) => `${(kernel.now / 1e9).toFixed(2)} 0.00\n`,
  "/proc/version": `Linux version ${KERNEL_RELEASE} (simulated) #1 SMP\n`,
  "/sys/devices/system/cpu/cpu0/online": "1\n",
  "/sys/devices/system/cpu/online": "0\n",
  "/sys/devices/system/cpu/possible": "0\n",
  "/sys/devices/system/cpu/present": "0\n",
  "/sys/kernel/mm/transparent_hugepage/hpage_pmd_size": "2097152\n",
  "/sys/kernel/mm/transparent_hugepage/enabled": "always madvise [never]\n",
};

export interface Mount {
  readonly path: string;
  readonly type: string;
  /** `st_dev`, and `f_type` of statfs(2). */
  readonly device: number;
  readonly magic: number;
}

const TMPFS_MAGIC = 0x01021994;
const ROOT: Mount = { path: "/", type: "ext4", device: 0x801, magic: 0xef53 };

/** Each has a device of its own. MariaDB would take a log on that of /dev/shm for persistent memory, and never sync it. */
const MOUNTS: readonly Mount[] = [
  ROOT,
  { path: "/proc", type: "proc", device: 2, magic: 0x9fa0 },
  { path: "/sys", type: "sysfs", device: 3, magic: 0x62656572 },
  { path: "/dev", type: "devtmpfs", device: 4, magic: TMPFS_MAGIC },
  { path: "/dev/shm", type: "tmpfs", device: 5, magic: TMPFS_MAGIC },
  { path: "/run", type: "tmpfs", device: 6, magic: TMPFS_MAGIC },
];

/** A container has /run in its layer. */
export const mountsOf = attached(({ container }: Kernel): readonly Mount[] => {
  if (container === null) return MOUNTS;
  const own = container.mounts
    .slice(1)
    .map(({ target: path, type }, i) =>
      type === "tmpfs"
        ? { path, type, device: MOUNTS.length + i, magic: TMPFS_MAGIC }
        : { ...ROOT, path, device: ROOT.device + 1 },
    );
  return [...MOUNTS.filter(({ type }) => type !== "tmpfs"), ...own];
});

export const mountOf = (kernel: Kernel, path: string): Mount =>
  mountsOf(kernel).findLast((mount) => `${path}/`.startsWith(`${mount.path}/`)) ?? ROOT;
