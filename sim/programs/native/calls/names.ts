/** The calls on the names in folders. */
import { basename } from "node:path";
import { rename, rmdir, unless, unlink } from "../../files/index.js";
import {
  AT,
  aligned,
  bytesOfName,
  cString,
  fail,
  MAY,
  S,
  shorts,
  struct,
  words,
} from "../abi/index.js";
import {
  type Calls,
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
  checkSharedListing,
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
  noteSharedChange,
  notify,
  pathOnDisk,
  presentPath,
  Seekable,
} from "../vfs/index.js";
import { scatter } from "./buffers.js";
import { ADDRESS, FD, FOLDER, fileOf, flagsOf, INT, LONG, MODE, PATH, UNSIGNED } from "./kinds.js";

const RENAME = { NOREPLACE: 1, EXCHANGE: 2 } as const;
/** Of a `linux_dirent64`, before its name. */
const DIRENT_BYTES = 19;

function mkdirat(thread: Thread, folder: number, path: string, mode: number): void {
  const { kernel, task } = thread;
  if (isOfPython(folder, path) && compiledPythonOf(thread).hasFolder(thread, path)) return;
  const location = freeLocation(thread, folder, path);
  addName(
    thread,
    "mkdir",
    location,
    kernel.disk.overlay.create(S.IFDIR | (mode & 0o1777 & ~task.umask)),
  );
}

function mknodat(thread: Thread, folder: number, path: string, mode: number): void {
  const { kernel, task } = thread;
  const type = mode & S.IFMT || S.IFREG;
  if (type !== S.IFREG && type !== S.IFIFO && type !== S.IFSOCK) fail("EPERM");
  const location = freeLocation(thread, folder, path);
  addName(
    thread,
    "mknod",
    location,
    kernel.disk.overlay.create(type | (mode & S.IALLUGO & ~task.umask)),
  );
}

function symlinkat(thread: Thread, target: string, folder: number, path: string): void {
  const { kernel } = thread;
  const node = kernel.disk.overlay.create(S.IFLNK | 0o777);
  node.target = target || fail("ENOENT");
  addName(thread, "symlink", freeLocation(thread, folder, path), node);
}

function linkat(
  thread: Thread,
  fromFolder: number,
  fromPath: string,
  toFolder: number,
  toPath: string,
  flags = 0,
): void {
  const from =
    fromPath === "" && flags & AT.EMPTY_PATH
      ? baseOf(thread, fromFolder)
      : lookUp(thread, fromFolder, fromPath, (flags & AT.SYMLINK_FOLLOW) !== 0);
  const to = freeLocation(thread, toFolder, toPath);
  if (
    isOfMachine(thread.kernel, from.path) ||
    mountOf(thread.kernel, from.path) !== mountOf(thread.kernel, to.path)
  )
    fail("EXDEV");
  if (from.node.isDirectory) fail("EPERM");
  if (from.node.nlink === 0) fail("ENOENT");
  addName(thread, "link", to, from.node);
  // A write under the new name changes the old one too.
  noteSharedChange(thread.kernel, from.path, false);
}

function unlinkat(thread: Thread, folder: number, given: string, flags = 0): void {
  const { kernel } = thread;
  const location = locate(thread, folder, given, false);
  const { node, path, spelled } = location;
  if (node === null) fail("ENOENT");
  checkChangeable(thread, location);
  const [call, remove] = flags & AT.REMOVEDIR ? ["rmdir", rmdir] : ["unlink", unlink];
  if (node.isDirectory) checkSharedListing(kernel, path);
  changeDisk(thread, { call, path, names: [path] }, () =>
    remove(kernel.disk, kernel.owner, pathOnDisk(kernel, spelled)),
  );
  notify(kernel, { node, path }, IN.DELETE);
}

function renameat(
  thread: Thread,
  fromFolder: number,
  fromPath: string,
  toFolder: number,
  toPath: string,
  flags = 0,
): void {
  const { kernel } = thread;
  const { disk, owner } = kernel;
  if (flags & RENAME.NOREPLACE && flags & RENAME.EXCHANGE) fail("EINVAL");
  if (isOfPython(fromFolder, fromPath) && compiledPythonOf(thread).rename(thread, fromPath, toPath))
    return;
  const from = locate(thread, fromFolder, fromPath, false);
  const to = locate(thread, toFolder, toPath, false);
  const { node } = from;
  if (mountOf(thread.kernel, from.path) !== mountOf(thread.kernel, to.path)) fail("EXDEV");
  if (node === null || (flags & RENAME.EXCHANGE && to.node === null)) fail("ENOENT");
  if (flags & RENAME.NOREPLACE && to.node !== null) fail("EEXIST");
  checkChangeable(thread, from);
  checkChangeable(thread, to);
  // The files of another container would move with their folder, or keep it from being replaced.
  for (const each of [from, to]) if (each.node?.isDirectory) checkSharedListing(kernel, each.path);
  // ext4 writes a file that replaces another one, and that includes the stores to its mappings.
  disk.mapped.collect(node.data);
  const change = {
    call: "rename",
    path: to.path,
    names: [to.path, from.path],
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
  path: string,
  at: number,
  size: number,
): number {
  const { node } =
    path === "" && folder !== AT.FDCWD
      ? baseOf(thread, folder)
      : lookUp(thread, folder, path, false);
  if (!node.isLink || size <= 0) fail("EINVAL");
  return scatter(thread, [[at, size]], bytesOfName(node.target));
}

const OPEN_FOLDER = fileOf(Seekable, "ENOTDIR");

function getdents64(thread: Thread, fd: number, at: number, size: number): number {
  const folder = OPEN_FOLDER.take(fd, thread, "getdents64");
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
    const bytes = bytesOfName(name);
    const length = aligned(DIRENT_BYTES + bytes.length + 1, 8);
    room -= length;
    if (room < 0) break;
    folder.position++;
    records.push(
      struct(length, words(ino, folder.position), shorts(length), Buffer.of(mode >> 12), bytes),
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

const LINK_FLAGS = flagsOf("AT_", { SYMLINK_FOLLOW: AT.SYMLINK_FOLLOW, EMPTY_PATH: AT.EMPTY_PATH });

export const NAME_CALLS: Calls = {
  mkdir: full([PATH, MODE], (thread, path, mode) => mkdirat(thread, AT.FDCWD, path, mode)),
  mkdirat: full([FOLDER, PATH, MODE], mkdirat),
  mknod: full([PATH, MODE], (thread, path, mode) => mknodat(thread, AT.FDCWD, path, mode)),
  mknodat: full([FOLDER, PATH, MODE], mknodat),
  symlink: full([PATH, PATH], (thread, target, path) => symlinkat(thread, target, AT.FDCWD, path)),
  symlinkat: full([PATH, FOLDER, PATH], symlinkat),
  link: full([PATH, PATH], (thread, from, to) => linkat(thread, AT.FDCWD, from, AT.FDCWD, to)),
  linkat: full([FOLDER, PATH, FOLDER, PATH, LINK_FLAGS], linkat),
  unlink: full([PATH], (thread, path) => unlinkat(thread, AT.FDCWD, path)),
  rmdir: full([PATH], (thread, path) => unlinkat(thread, AT.FDCWD, path, AT.REMOVEDIR)),
  unlinkat: full([FOLDER, PATH, flagsOf("AT_", { REMOVEDIR: AT.REMOVEDIR })], unlinkat),
  rename: full([PATH, PATH], (thread, from, to) => renameat(thread, AT.FDCWD, from, AT.FDCWD, to)),
  renameat: full([FOLDER, PATH, FOLDER, PATH], renameat),
  renameat2: full([FOLDER, PATH, FOLDER, PATH, flagsOf("RENAME_", RENAME)], renameat),
  readlink: full([PATH, ADDRESS, INT], (thread, path, at, size) =>
    readlinkat(thread, AT.FDCWD, path, at, size),
  ),
  readlinkat: full([FOLDER, PATH, ADDRESS, INT], readlinkat),
  getdents64: partial(
    [FD, ADDRESS, UNSIGNED],
    getdents64,
    "Names are sorted, which is milder. A real file is missing if its name is not UTF-8",
  ),
  chdir: full([PATH], (thread, path) => enterFolder(thread, lookUp(thread, AT.FDCWD, path))),
  fchdir: full([FD], (thread, fd) => enterFolder(thread, baseOf(thread, fd))),
  getcwd: full([ADDRESS, LONG], getcwd),
};
