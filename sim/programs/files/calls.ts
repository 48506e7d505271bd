/** The functions of `node:fs` that are one system call, by their names without `Sync`. They take the arguments of that twin. */
import fs from "node:fs";
import { join } from "node:path";
import { outside, type Process } from "../runtime/index.js";
import {
  bytesOf,
  encoded,
  flagsOf,
  integerOf,
  modeOf,
  optionsOf,
  pathOf,
  positionOf,
  rangeOf,
  timeOf,
  writes,
} from "./arguments.js";
import { type Disk, Sync } from "./disk.js";
import { Errno, fileError, unless } from "./errors.js";
import type { FileNode } from "./file-node.js";
import type { SyncCall } from "./journal.js";
import { link, mkdir, rename, rm, rmdir, symlink, unlink } from "./names.js";
import type { OpenFile } from "./open-file.js";
import { SdkFile } from "./sdk-device.js";

type Call = (disk: Disk, owner: Process, ...given: never[]) => unknown;

function absolute(owner: Process, given: unknown): string {
  const path = pathOf(given);
  const isWhole = path === "" || path.startsWith("/");
  return isWhole ? path : `${owner.directory ?? process.cwd()}/${path}`;
}

/** Gives the errors of `task` the name of a system call, and the paths as the program wrote them. */
function reporting<T>(syscall: string, paths: readonly unknown[], task: () => T): T {
  try {
    return task();
  } catch (error) {
    throw error instanceof Errno ? fileError(error.code, syscall, paths.map(pathOf)) : error;
  }
}

/** A call whose first arguments are paths. `call` gets them as absolute ones. */
const ofPaths =
  (syscall: string, call: Call, count = 1): Call =>
  (disk, owner, ...given: unknown[]) => {
    const all = given.slice(count);
    for (let i = count - 1; i >= 0; i--) all.unshift(absolute(owner, given[i]));
    return reporting(syscall, given.slice(0, count), () => call(disk, owner, ...(all as never[])));
  };

/** A call that only looks at an open file, or at a real one such as the standard input. */
const looksAtOpen =
  (name: string, look: (file: OpenFile, ...given: never[]) => unknown): Call =>
  (disk, owner, fd: number, ...rest: never[]) => {
    const file = disk.file(owner, fd, name);
    return file === undefined
      ? outside(() => Reflect.get(fs, `${name}Sync`)(fd, ...rest))
      : look(file, ...rest);
  };

function ownFile(disk: Disk, owner: Process, fd: number, name: string): OpenFile {
  const file = disk.file(owner, fd, name);
  if (file === undefined) throw owner.refuse(`fs.${name} of a real descriptor`);
  return file;
}

/** Owners, modes and times are not journaled. Of the `names`, `f…` takes a descriptor and `l…` follows no link. */
function setters(
  names: string,
  set: (node: FileNode, ...given: unknown[]) => void,
): Record<string, Call> {
  const setter =
    (name: string): Call =>
    (disk, owner, file: unknown, ...rest: unknown[]) => {
      const syscall = name.replace(/s$/, "");
      const { node } = name.startsWith("f")
        ? ownFile(disk, owner, file as number, syscall)
        : reporting(syscall, [file], () =>
            disk.overlay.find(absolute(owner, file), !name.startsWith("l")),
          );
      set(node, ...rest);
      node.times.ctime = Date.now();
    };
  return Object.fromEntries(names.split(" ").map((name) => [name, setter(name)]));
}

/** -1 keeps an ID, also as an unsigned number. */
const idOf = (name: string, given: unknown, old: number): number =>
  given === -1 || given === 0xffff_ffff ? old : integerOf(name, given);

const stat = (name: "stat" | "lstat"): Call =>
  ofPaths(name, ({ overlay }, _, path: string, options: unknown) => {
    const { bigint, throwIfNoEntry } = optionsOf(options);
    const look = (): object => overlay.find(path, name === "stat").node.stats(bigint === true);
    return throwIfNoEntry === false ? unless(look, "ENOENT", "ENOTDIR") : look();
  });

/** The bytes and the position in the arguments of `write` or `writev` after the descriptor. */
export function writtenBy([data, ...rest]: readonly unknown[]): readonly [Buffer, number | null] {
  if (Array.isArray(data))
    return rangeOf(Buffer.concat(data.map((buffer) => bytesOf(buffer))), [{ position: rest[0] }]);
  return typeof data === "string"
    ? [Buffer.from(data, rest[1] as BufferEncoding), positionOf(rest[0])]
    : rangeOf(data, rest);
}

function write(disk: Disk, owner: Process, fd: number, ...given: unknown[]): number {
  const [bytes, position] = writtenBy(given);
  // Loggers write to the standard streams in this way.
  if (fd === 1 || fd === 2) (fd === 1 ? process.stdout : process.stderr).write(bytes);
  else return disk.write(ownFile(disk, owner, fd, "write"), bytes, position);
  return bytes.length;
}

function readdir({ overlay }: Disk, owner: Process, path: unknown, options?: unknown): unknown[] {
  const { recursive, withFileTypes } = optionsOf(options);
  const listed: unknown[] = [];
  const folders = [{ below: "", folder: overlay.find(absolute(owner, path)).node }];
  for (const { below, folder } of folders) {
    const parentPath = below === "" ? pathOf(path) : join(pathOf(path), below);
    for (const [name, node] of overlay.list(folder)) {
      listed.push(
        withFileTypes
          ? node.dirent(encoded(name, options), parentPath)
          : encoded(join(below, name), options),
      );
      if (recursive && node.isDirectory) folders.push({ below: join(below, name), folder: node });
    }
  }
  return listed;
}

function readRest(file: OpenFile, options?: unknown): string | Buffer {
  const { encoding } = optionsOf(options);
  return encoding ? file.readRest().toString(encoding as BufferEncoding) : file.readRest();
}

function readPath(disk: Disk, owner: Process, path: string, options?: unknown): string | Buffer {
  const file = disk.open(owner, path, flagsOf(optionsOf(options).flag), 0o666);
  try {
    return readRest(file, options);
  } finally {
    file.close();
  }
}

/**
 * Begins the sync that a call asks for, unless the caller has. Undefined for a descriptor that is not on the disk.
 *
 * @throws EBADF
 */
export function syncOf(
  disk: Disk,
  owner: Process,
  name: string,
  [fd, how]: readonly unknown[],
): Sync | undefined {
  const file = disk.file(owner, fd as number, "fsync");
  if (how instanceof Sync) return how;
  if (file instanceof SdkFile) return undefined;
  // Go passes its `fdatasync` as an argument, because the faults of saved commands know both of its syncs as `fsync`.
  return file && disk.beginSync(file, [name, how].includes("fdatasync") ? "fdatasync" : "fsync");
}

const sync =
  (name: SyncCall): Call =>
  (disk, owner, ...given: unknown[]) => {
    const begun = syncOf(disk, owner, name, given);
    if (begun !== undefined) disk.endSync(begun);
  };

const STREAMS: ReadonlyMap<string, number> = new Map([
  ["/dev/stdout", 1],
  ["/dev/stderr", 2],
]);

/** The file that `copyFile` reads. As the mode of `open`, it gives its own to the copy, whatever the umask is. */
export class Original {
  constructor(
    readonly content: string | Buffer,
    readonly mode: number,
    readonly isTarget: boolean,
  ) {}
}

/** The calls that change no file, and so may be made between turns too. */
const LOOKS: Readonly<Record<string, Call>> = {
  stat: stat("stat"),
  lstat: stat("lstat"),
  fstat: looksAtOpen("fstat", ({ node }, options: unknown) =>
    node.stats(optionsOf(options).bigint === true),
  ),
  // Programs have the rights of root.
  access: ofPaths("access", ({ overlay }, _, path: string, mode: unknown) => {
    const executes = integerOf("mode", mode ?? 0, 0, 7) & fs.constants.X_OK;
    const { node } = overlay.find(path);
    if (executes && !node.isDirectory && !(node.mode & 0o111)) throw new Errno("EACCES");
  }),
  exists({ overlay }, owner, path: unknown) {
    try {
      overlay.find(absolute(owner, path));
      return true;
    } catch {
      return false;
    }
  },
  readlink: ofPaths("readlink", ({ overlay }, _, path: string, options: unknown) => {
    const { node } = overlay.find(path, false);
    if (!node.isLink) throw new Errno("EINVAL");
    return encoded(node.target, options);
  }),
  realpath: ofPaths("realpath", ({ overlay }, owner, path: string, options: unknown) =>
    encoded(overlay.find(path || absolute(owner, ".")).path, options),
  ),
  readdir: (disk, owner, path: unknown, options: unknown) =>
    reporting("scandir", [path], () => readdir(disk, owner, path, options)),
  readFile: (disk, owner, ...given) =>
    (typeof given[0] === "number" ? looksAtOpen("readFile", readRest) : ofPaths("open", readPath))(
      disk,
      owner,
      ...given,
    ),
  read: looksAtOpen("read", (file, buffer: unknown, ...rest: unknown[]) => {
    const [into, position] = rangeOf(buffer, rest);
    return into.length === 0 ? 0 : file.read(into, position);
  }),
  readv: looksAtOpen("readv", (file, buffers: unknown[], given: unknown) => {
    const position = positionOf(given);
    let count = 0;
    for (const buffer of buffers)
      count += file.read(bytesOf(buffer), position === null ? null : position + count);
    return count;
  }),
  close: (disk, owner, fd: number) => void (disk.file(owner, fd, "close") && disk.close(fd)),
};

/** These change no file either, but are only steps of Node's functions. */
export const STEPS: Readonly<Record<string, Call>> = {
  opendir: (disk, owner, path: unknown, options: unknown) =>
    reporting("opendir", [path], () =>
      readdir(disk, owner, path, { ...optionsOf(options), withFileTypes: true }),
    ),
  chdir: ofPaths("chdir", ({ overlay }, owner, given: string) => {
    const { node, path } = overlay.find(given);
    if (!node.isDirectory) throw new Errno("ENOTDIR");
    owner.directory = path;
  }),
  readOriginal: ofPaths(
    "copyfile",
    (disk, owner, from: string, to: string) => {
      const { node } = disk.overlay.find(from);
      const isTarget = unless(() => disk.overlay.find(to).node) === node;
      return new Original(readPath(disk, owner, from), modeOf(node.mode), isTarget);
    },
    2,
  ),
};

export const CALLS: Readonly<Record<string, Call>> = {
  ...LOOKS,
  ...setters("chmod fchmod", (node, mode) => node.chmod(modeOf(mode))),
  ...setters("chown fchown lchown", (node, uid, gid) =>
    Object.assign(node, { uid: idOf("uid", uid, node.uid), gid: idOf("gid", gid, node.gid) }),
  ),
  ...setters("utimes futimes lutimes", ({ times }, atime, mtime) =>
    Object.assign(times, { atime: timeOf(atime), mtime: timeOf(mtime) }),
  ),
  rm: ofPaths("lstat", rm),
  rmdir: ofPaths("rmdir", rmdir),
  unlink: ofPaths("unlink", unlink),
  rename: ofPaths("rename", rename, 2),
  link: ofPaths("link", link, 2),
  mkdir(disk, owner, given: unknown, options: unknown) {
    const { mode, recursive } = optionsOf(
      typeof options === "object" ? options : { mode: options },
    );
    const path = absolute(owner, given);
    const first = reporting("mkdir", [given], () =>
      mkdir(disk, owner, path, modeOf(mode ?? 0o777), recursive === true),
    );
    return recursive ? first?.slice(path.length - pathOf(given).length) : undefined;
  },
  mkdtemp(disk, owner, prefix: unknown, options: unknown) {
    const path = pathOf(prefix) + Math.random().toString(36).slice(2).padEnd(6, "0").slice(0, 6);
    reporting("mkdtemp", [path], () => mkdir(disk, owner, absolute(owner, path), 0o700, false));
    return encoded(path, options);
  },
  symlink: (disk, owner, target: unknown, path: unknown) =>
    reporting("symlink", [target, path], () =>
      symlink(disk, owner, pathOf(target), absolute(owner, path)),
    ),
  open: ofPaths("open", (disk, owner, path: string, flags: unknown, mode: unknown) => {
    if (STREAMS.has(path)) return STREAMS.get(path);
    const isCopy = mode instanceof Original;
    const file = disk.open(owner, path, flagsOf(flags), isCopy ? 0 : modeOf(mode ?? 0o666));
    if (isCopy) file.node.chmod(mode.mode);
    return disk.add(file);
  }),
  write,
  writev: write,
  ftruncate(disk, owner, fd: number, size: unknown) {
    const sizeBytes = Math.max(0, integerOf("len", size ?? 0, Number.MIN_SAFE_INTEGER));
    disk.truncate(ownFile(disk, owner, fd, "ftruncate"), sizeBytes);
  },
  fsync: sync("fsync"),
  fdatasync: sync("fdatasync"),
};

/** Whether a function changes or syncs files. */
export function changes(name: string, [first, second]: readonly unknown[]): boolean {
  if (name === "open") return writes(second);
  if (name === "write") return first !== 1 && first !== 2;
  return !Object.hasOwn(LOOKS, name) && !Object.hasOwn(STEPS, name);
}
