/** The calls on the names in folders. */
import { basename } from "node:path";
import { rename, rmdir, unless, unlink } from "../../files/index.js";
import { AT, aligned, cString, fail, MAY, S, shorts, struct, words } from "../abi/index.js";
import {
  type Calls,
  checkFlags,
  describedAs,
  full,
  type Kernel,
  type Named,
  partial,
  type Thread,
} from "../kernel/index.js";
import {
  addName,
  baseOf,
  changeDisk,
  checkAccess,
  checkChangeable,
  compiledPythonOf,
  entriesOf,
  freeLocation,
  IN,
  isOfMachine,
  isOfPython,
  type Location,
  locate,
  lookUp,
  mountOf,
  notify,
  pathOnDisk,
  presentPath,
  Seekable,
} from "../vfs/index.js";
import { scatter } from "./buffers.js";

const RENAME = { NOREPLACE: 1, EXCHANGE: 2 } as const;
/** Of a `linux_dirent64`, before its name. */
const DIRENT_BYTES = 19;

function mkdirat(thread: Thread, folder: number, at: number, mode: number): void {
  const { kernel, memory, task } = thread;
  const path = memory.text(at);
  if (isOfPython(folder, path) && compiledPythonOf(thread)?.hasFolder(thread, path)) return;
  const location = freeLocation(thread, folder, path);
  addName(
    thread,
    "mkdir",
    location,
    kernel.disk.overlay.create(S.IFDIR | (mode & 0o1777 & ~task.umask)),
  );
}

function mknodat(thread: Thread, folder: number, at: number, mode: number): void {
  const { kernel, memory, task } = thread;
  const type = mode & S.IFMT || S.IFREG;
  if (type !== S.IFREG && type !== S.IFIFO && type !== S.IFSOCK) fail("EPERM");
  const location = freeLocation(thread, folder, memory.text(at));
  addName(
    thread,
    "mknod",
    location,
    kernel.disk.overlay.create(type | (mode & S.IALLUGO & ~task.umask)),
  );
}

function symlinkat(thread: Thread, targetAt: number, folder: number, at: number): void {
  const { kernel, memory } = thread;
  const node = kernel.disk.overlay.create(S.IFLNK | 0o777);
  node.target = memory.text(targetAt) || fail("ENOENT");
  addName(thread, "symlink", freeLocation(thread, folder, memory.text(at)), node);
}

function linkat(
  thread: Thread,
  fromFolder: number,
  fromAt: number,
  toFolder: number,
  toAt: number,
  flags = 0,
): void {
  const from = lookUp(
    thread,
    fromFolder,
    thread.memory.text(fromAt),
    (flags & AT.SYMLINK_FOLLOW) !== 0,
  );
  const to = freeLocation(thread, toFolder, thread.memory.text(toAt));
  if (
    isOfMachine(thread.kernel, from.path) ||
    mountOf(thread.kernel, from.path) !== mountOf(thread.kernel, to.path)
  )
    fail("EXDEV");
  if (from.node.isDirectory) fail("EPERM");
  addName(thread, "link", to, from.node);
}

function unlinkat(thread: Thread, folder: number, at: number, flags = 0): void {
  const { kernel, memory } = thread;
  const location = locate(thread, folder, memory.text(at), false);
  const { node, path, spelled } = location;
  if (node === null) fail("ENOENT");
  checkChangeable(thread, location);
  const [call, remove] = flags & AT.REMOVEDIR ? ["rmdir", rmdir] : ["unlink", unlink];
  changeDisk(thread, { call, path }, () =>
    remove(kernel.disk, kernel.owner, pathOnDisk(kernel, spelled)),
  );
  notify(kernel, { node, path }, IN.DELETE);
}

function renameat(
  thread: Thread,
  fromFolder: number,
  fromAt: number,
  toFolder: number,
  toAt: number,
  flags = 0,
): void {
  const { kernel, memory } = thread;
  const { disk, owner } = kernel;
  checkFlags(thread, "renameat2", flags, RENAME.NOREPLACE | RENAME.EXCHANGE);
  const fromPath = memory.text(fromAt);
  if (
    isOfPython(fromFolder, fromPath) &&
    compiledPythonOf(thread)?.rename(thread, fromPath, memory.text(toAt))
  )
    return;
  const from = locate(thread, fromFolder, fromPath, false);
  const to = locate(thread, toFolder, memory.text(toAt), false);
  const { node } = from;
  if (mountOf(thread.kernel, from.path) !== mountOf(thread.kernel, to.path)) fail("EXDEV");
  if (node === null || (flags & RENAME.EXCHANGE && to.node === null)) fail("ENOENT");
  if (flags & RENAME.NOREPLACE && to.node !== null) fail("EEXIST");
  checkChangeable(thread, from);
  checkChangeable(thread, to);
  // ext4 writes a file that replaces another one, and that includes the stores to its mappings.
  disk.mapped.collect(node.data);
  const change = {
    call: "rename",
    path: to.path,
    subject: `${basename(from.path)} to ${basename(to.path)}`,
  };
  changeDisk(thread, change, () =>
    flags & RENAME.EXCHANGE
      ? exchange(kernel, from, to)
      : rename(disk, owner, pathOnDisk(kernel, from.spelled), pathOnDisk(kernel, to.spelled)),
  );
  notify(kernel, { node, path: from.path }, IN.MOVED_FROM);
  notify(kernel, { node, path: to.path }, IN.MOVED_TO);
  if (to.node !== null) notify(kernel, { node: to.node, path: to.path }, IN.DELETE_SELF);
}

function exchange(kernel: Kernel, one: Location, other: Location): void {
  const { disk, owner } = kernel;
  if (one.path.startsWith(`${other.path}/`) || other.path.startsWith(`${one.path}/`))
    fail("EINVAL");
  disk.changeNames(owner, "rename", other.path, (set) => {
    set(disk.overlay.locate(pathOnDisk(kernel, one.path)), other.node);
    set(disk.overlay.locate(pathOnDisk(kernel, other.path)), one.node);
  });
}

function readlinkat(
  thread: Thread,
  folder: number,
  pathAt: number,
  at: number,
  size: number,
): number {
  const path = thread.memory.text(pathAt);
  const { node } =
    path === "" && folder !== AT.FDCWD
      ? baseOf(thread, folder)
      : lookUp(thread, folder, path, false);
  if (!node.isLink || size <= 0) fail("EINVAL");
  return scatter(thread, [[at, size]], Buffer.from(node.target));
}

function getdents64(thread: Thread, fd: number, at: number, size: number): number {
  const folder = describedAs(thread, fd, Seekable, "ENOTDIR");
  if (!folder.node.isDirectory) fail("ENOTDIR");
  if (folder.position === 0)
    folder.listing = [
      [".", folder.node],
      ["..", unless(() => lookUp(thread, fd, "..").node) ?? folder.node],
      ...entriesOf(thread, folder),
    ];
  const records: Buffer[] = [];
  let room = size;
  for (const [name, { ino, mode }] of folder.listing.slice(folder.position)) {
    const length = aligned(DIRENT_BYTES + Buffer.byteLength(name) + 1, 8);
    room -= length;
    if (room < 0) break;
    folder.position++;
    records.push(
      struct(
        length,
        words(ino, folder.position),
        shorts(length),
        Buffer.of(mode >> 12),
        Buffer.from(name),
      ),
    );
  }
  return room < 0 && records.length === 0
    ? fail("EINVAL")
    : scatter(thread, [[at, size]], Buffer.concat(records));
}

export function enterFolder(thread: Thread, { node, path }: Named): void {
  if (!node.isDirectory) fail("ENOTDIR");
  checkAccess(thread, node, MAY.EXEC);
  thread.task.directory = { node, path };
}

function getcwd(thread: Thread, at: number, size: number): number {
  const { kernel, task } = thread;
  if (task.directory.node.nlink === 0) fail("ENOENT");
  const bytes = cString(presentPath(kernel, task.directory));
  return bytes.length > size ? fail("ERANGE") : scatter(thread, [[at, size]], bytes);
}

export const NAME_CALLS: Calls = {
  mkdir: full("li", (thread, at, mode) => mkdirat(thread, AT.FDCWD, at, mode)),
  mkdirat: full("ili", mkdirat),
  mknod: full("li", (thread, at, mode) => mknodat(thread, AT.FDCWD, at, mode)),
  mknodat: full("ili", mknodat),
  symlink: full("ll", (thread, target, at) => symlinkat(thread, target, AT.FDCWD, at)),
  symlinkat: full("lil", symlinkat),
  link: full("ll", (thread, from, to) => linkat(thread, AT.FDCWD, from, AT.FDCWD, to)),
  linkat: full("ilili", linkat),
  unlink: full("l", (thread, at) => unlinkat(thread, AT.FDCWD, at)),
  rmdir: full("l", (thread, at) => unlinkat(thread, AT.FDCWD, at, AT.REMOVEDIR)),
  unlinkat: full("ili", unlinkat),
  rename: full("ll", (thread, from, to) => renameat(thread, AT.FDCWD, from, AT.FDCWD, to)),
  renameat: full("ilil", renameat),
  renameat2: full("ilili", renameat),
  readlink: full("lli", (thread, path, at, size) => readlinkat(thread, AT.FDCWD, path, at, size)),
  readlinkat: full("illi", readlinkat),
  getdents64: partial("ili", getdents64, "Names are sorted, which is milder. They must be UTF-8"),
  chdir: full("l", (thread, at) =>
    enterFolder(thread, lookUp(thread, AT.FDCWD, thread.memory.text(at))),
  ),
  fchdir: full("i", (thread, fd) => enterFolder(thread, baseOf(thread, fd))),
  getcwd: full("ll", getcwd),
};
