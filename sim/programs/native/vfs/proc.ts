/** The folders of processes in /proc, and the lookup of all made-up files. See proc_pid(5). */

import { basename, dirname } from "node:path/posix";
import { createHash, hashHex, hashText } from "../../../../core/kernel/index.js";
import { FileNode, isOfSdk } from "../../files/index.js";
import { SDK_DEVICE, SDK_FOLDER } from "../../runtime/index.js";
import { NO_BYTES, PAGE_BYTES, RLIMIT, S } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import {
  bitOf,
  type Description,
  type Ids,
  type Kernel,
  limitOf,
  SIG_IGN,
  type Thread,
} from "../kernel/index.js";
import { anonymousFileOf } from "./anonymous.js";
import { SdkDevice } from "./devices.js";
import { type Entry, IF_INET6, MACHINE_FILES, mountsOf } from "./machine.js";
import { entryOfNodeLines } from "./node-lines.js";
import { presentPath, Seekable } from "./open-files.js";
import { initOwner } from "./permissions.js";
import { ListedSocket, SOCKET_TABLES } from "./proc-net.js";
import { entryForVisitor, pidsSeenBy, taskSeenBy } from "./visitors.js";

/** The real use of memory differs from run to run. */
const RESIDENT_PAGES = 4096;
export const RESIDENT_KB: number = (RESIDENT_PAGES * PAGE_BYTES) / 1024;
const STAT_FIELDS = 52;

const listOf = (texts: readonly string[]): Buffer =>
  Buffer.from(texts.map((text) => `${text}\0`).join(""), "latin1");
const hex = (value: number): string => value.toString(16).padStart(8, "0");

function maps({ kernel, memory }: Thread): string {
  return memory
    .areas()
    .map(
      ({ from, to, permissions, offset, name }) =>
        `${hex(from)}-${hex(to)} ${permissions} ${hex(offset)} 00:00 0 ${name.startsWith("/memfd:") ? "" : (kernel.container?.mappedNames.get(name) ?? name)}\n`,
    )
    .join("");
}

/** The real counts differ from run to run, so each writable area has one dirty page. */
function smaps(thread: Thread): string {
  const withCounts = (line: string): string => {
    const kb = /^\S+ .w/.test(line) ? PAGE_BYTES / 1024 : 0;
    const counts = { Rss: kb, Pss: kb, Shared_Dirty: kb, Private_Dirty: 0 };
    return `${line}${Object.entries(counts)
      .map(([name, count]) => `\n${name}: ${count} kB`)
      .join("")}`;
  };
  return maps(thread).replace(/.+/g, withCounts);
}

function stat({ id, name, task }: Thread): string {
  const zeros = (from: number, to: number): string => " 0".repeat(to - from + 1);
  const ids = `${id} (${name}) S ${task.parentPid} ${task.group} ${task.session}`;
  const memory = `${RESIDENT_PAGES * PAGE_BYTES} ${RESIDENT_PAGES}`;
  return `${ids}${zeros(7, 19)} ${task.threads.length}${zeros(21, 22)} ${memory}${zeros(25, STAT_FIELDS)}\n`;
}

/** The sets of signals in `status`. */
function signalFields({ task, mask, pending }: Thread): Record<string, string> {
  const shown = (set: bigint): string => set.toString(16).padStart(16, "0");
  const setOf = (signals: readonly number[]): string =>
    shown(signals.reduce((set, signal) => set | bitOf(signal), 0n));
  const withHandler = (fits: (handler: number) => boolean): string =>
    setOf([...task.actions].flatMap(([signal, { handler }]) => (fits(handler) ? signal : [])));
  return {
    SigPnd: setOf(pending.map(({ signal }) => signal)),
    ShdPnd: setOf(task.pending.map(({ signal }) => signal)),
    SigBlk: shown(mask),
    SigIgn: withHandler((handler) => handler === SIG_IGN),
    SigCgt: withHandler((handler) => handler > SIG_IGN),
  };
}

function status(thread: Thread): string {
  const { id, name, task } = thread;
  const { uid, gid, groups, inheritable, permitted, effective, bounding } = task.credentials;
  const listed = (ids: Ids): string =>
    [ids.real, ids.effective, ids.saved, ids.effective].join("\t");
  const setOf = (bits: number): string => hex(bits >>> 0).padStart(16, "0");
  const size = `${RESIDENT_KB} kB`;
  const fields = {
    Name: name,
    State: "S (sleeping)",
    Tgid: task.pid,
    Pid: id,
    PPid: task.parentPid,
    TracerPid: 0,
    Uid: listed(uid),
    Gid: listed(gid),
    Groups: groups.join(" "),
    VmSize: size,
    VmHWM: size,
    VmRSS: size,
    Threads: task.threads.length,
    ...signalFields(thread),
    CapInh: setOf(inheritable),
    CapPrm: setOf(permitted),
    CapEff: setOf(effective),
    CapBnd: setOf(bounding),
    CapAmb: setOf(0),
  };
  return Object.entries(fields)
    .map(([key, value]) => `${key}:\t${value}\n`)
    .join("");
}

/** Each gets the thread that the folder is about. */
export const PROCESS_FILES: Readonly<Record<string, (thread: Thread) => Entry>> = {
  auxv: ({ task }) => task.image.auxiliaryVector,
  cgroup: () => "0::/\n",
  cmdline: ({ task }) => listOf(task.image.argv),
  comm: ({ name }) => ({ setting: `${name}\n` }),
  coredump_filter: () => ({ setting: "00000033\n" }),
  cwd: ({ kernel, task }) => ({ link: presentPath(kernel, task.directory) }),
  environ: ({ task }) => listOf(task.image.environment),
  exe: ({ task }) => ({ link: task.image.path }),
  fd: ({ task }) => ({ names: [...task.descriptors.keys()].sort((a, b) => a - b).map(String) }),
  limits: ({ task }) =>
    `Limit  Soft Limit  Hard Limit  Units\nMax open files  ${limitOf(task, RLIMIT.NOFILE).join("  ")}  files\n`,
  maps,
  mountinfo: ({ kernel }) =>
    mountsOf(kernel)
      .map(
        ({ path, type, device }, i) =>
          `${i + 1} 1 ${device >> 8}:${device & 0xff} / ${path} rw - ${type} ${type} rw\n`,
      )
      .join(""),
  mounts: ({ kernel }) =>
    mountsOf(kernel)
      .map(({ path, type }) => `${type} ${path} ${type} rw 0 0\n`)
      .join(""),
  oom_score_adj: () => ({ setting: "0\n" }),
  root: () => ({ link: "/" }),
  stat,
  statm: () => `${RESIDENT_PAGES} ${RESIDENT_PAGES} 0 0 0 0 0\n`,
  status,
  task: ({ task }) => ({ names: task.threads.map(({ id }) => String(id)) }),
};

/** The folder `net` and its tables, which are the same in /proc and in /proc/PID. @param name - relative to those */
function entryOfSockets(kernel: Kernel, name: string): Entry | undefined {
  if (!/^net(?:\/|$)/.test(name)) return undefined;
  if (name === "net") return { names: ["if_inet6", ...Object.keys(SOCKET_TABLES)] };
  const table = name.slice("net/".length);
  if (table === "if_inet6") return IF_INET6;
  return Object.hasOwn(SOCKET_TABLES, table) ? SOCKET_TABLES[table]?.(kernel) : undefined;
}

function linkTo(opened: Description, holder: Kernel, reader: Kernel): string {
  if (opened instanceof Seekable) return presentPath(holder, opened);
  if (opened instanceof ListedSocket) return `socket:[${anonymousFileOf(reader, opened).node.ino}]`;
  return "anon_inode:[simulated]";
}

/** @param reader - the line that looks, which is another one if it has a visitor */
function entryOfProcess(thread: Thread, name: string, reader: Kernel): Entry | undefined {
  if (name === "") return { names: [...Object.keys(PROCESS_FILES), "net"] };
  if (Object.hasOwn(PROCESS_FILES, name)) return PROCESS_FILES[name]?.(thread);
  if (name === "smaps" && CPU.needsSmaps) return smaps(thread);
  const opened = thread.task.descriptors.get(Number(/^fd\/(\d+)$/.exec(name)?.[1]))?.description;
  if (opened === undefined) return entryOfSockets(reader, name);
  return { link: linkTo(opened, thread.kernel, reader), opened };
}

/** The names in each folder above the machine's files. */
const FOLDERS = new Map<string, Set<string>>();
for (const file of Object.keys(MACHINE_FILES))
  for (let path = file; path !== "/"; path = dirname(path))
    FOLDERS.getOrInsert(dirname(path), new Set()).add(basename(path));

/** Linux leaves the major number 60 to local use. */
const SDK_DEVICE_NUMBER = 60 << 8;

/** The folder and the device through which the SDKs of Antithesis report. A listing of /dev does not show them. */
function entryOfSdk({ kernel }: Thread, path: string): Entry | undefined {
  if (path === SDK_FOLDER) return { names: [basename(SDK_DEVICE)] };
  if (path !== SDK_DEVICE) return undefined;
  return { device: SDK_DEVICE_NUMBER, open: () => new SdkDevice(kernel.owner) };
}

/** Docker's /dev can be written, so a script that logs to the console only creates a file there that nobody reads. */
const takesConsole = ({ kernel: { container } }: Thread, path: string): boolean =>
  path === "/dev/console" && container !== null;

function entryAt(thread: Thread, path: string): Entry | undefined {
  const forVisitor = entryForVisitor(thread.kernel, path);
  if (forVisitor !== undefined) return forVisitor;
  const [, pid, tid = pid, name = ""] =
    /^\/proc\/(\d+)(?:\/task\/(\d+))?(?:\/(.*))?$/.exec(path) ?? [];
  if (pid !== undefined) {
    const task = taskSeenBy(thread.kernel, Number(pid));
    const subject =
      task?.status === null ? task.threads.find(({ id }) => id === Number(tid)) : undefined;
    return subject && entryOfProcess(subject, name, thread.kernel);
  }
  if (isOfSdk(path)) return entryOfSdk(thread, path);
  const entry =
    entryOfSockets(thread.kernel, path.replace(/^\/proc\//, "")) ??
    MACHINE_FILES[takesConsole(thread, path) ? "/dev/null" : path] ??
    entryOfNodeLines(thread, path);
  if (entry !== undefined) return typeof entry === "function" ? entry(thread) : entry;
  const names = FOLDERS.get(path);
  const pids = path === "/proc" ? pidsSeenBy(thread.kernel).map(String) : [];
  return names && { names: [...names, ...pids] };
}

/** The number of a file that the simulation has not made. It depends on nothing but the path. */
export function inodeOfPath(path: string): number {
  const hash = createHash();
  hashText(hash, path);
  return 2 ** 48 + Number.parseInt(hashHex(hash).slice(-12), 16);
}

/** A made-up file, as it is at one lookup. */
export class MachineNode extends FileNode {
  readonly content: Buffer = NO_BYTES;
  readonly names: readonly string[] = [];
  /** Of a device: `st_rdev`. */
  readonly device: number = 0;
  readonly open: (() => Description) | undefined;
  readonly opened: Description | undefined;

  constructor(
    private readonly path: string,
    entry: Entry,
  ) {
    super(inodeOfPath(path), S.IFREG | 0o444);
    this.nlink = 1;
    this.uid = 0;
    this.gid = 0;
    this.times = { atime: 0, mtime: 0, ctime: 0, birthtime: 0 };
    if (typeof entry === "string" || Buffer.isBuffer(entry)) this.content = Buffer.from(entry);
    else if ("setting" in entry) {
      this.mode = S.IFREG | 0o644;
      this.content = Buffer.from(entry.setting);
    } else if ("names" in entry) {
      this.mode = S.IFDIR | (path === SDK_FOLDER ? 0o777 : 0o555);
      this.names = entry.names;
    } else if ("link" in entry) {
      this.mode = S.IFLNK | 0o777;
      this.target = entry.link;
      this.opened = entry.opened;
    } else {
      this.mode = S.IFCHR | 0o666;
      this.device = entry.device;
      this.open = entry.open;
    }
  }

  override get size(): number {
    return this.path.startsWith("/proc/") ? 0 : this.content.length + this.target.length;
  }
}

export function machineNode(thread: Thread, path: string): MachineNode | null {
  const entry = entryAt(thread, path);
  if (entry === undefined) return null;
  const node = new MachineNode(path, entry);
  if (/^\/proc\/\d/.test(path)) initOwner(thread, node);
  return node;
}
