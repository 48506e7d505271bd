/** Resolves paths over the disk and the made-up files, as in path_resolution(7). No link can lead into the real /proc or /dev. */

import { type FileNode, isOfSdk } from "../../files/index.js";
import { AT, fail, MAY, S } from "../abi/index.js";
import { describedAs, type Named, type Thread, UID } from "../kernel/index.js";
import { changeDisk } from "./changes.js";
import { IN, notify } from "./inotify.js";
import { isOfMachine, pathOnDisk } from "./machine.js";
import { presentPath, Seekable } from "./open-files.js";
import { actsAsOwner, checkAccess, checkMountWritable, initOwner } from "./permissions.js";
import { inodeOfPath, MachineNode, machineNode } from "./proc.js";
import { checkSharedListing, checkSharedLookup } from "./shared-volumes.js";
import { viewedAt } from "./visitors.js";

const MAXSYMLINKS = 40;
const NAME_MAX = 255;
const PATH_MAX = 4096;

/** What the servers of the real machine have left there would look like a second copy of the simulated one. */
const OF_REAL_SERVERS = /^\/run\/.*\.(?:pid|lock)$/;

/** Where a path leads. */
export interface Location {
  readonly parent: FileNode;
  /** Null if the name is free. */
  readonly node: FileNode | null;
  /** Absolute, and without links. */
  readonly path: string;
  /** The same with a last `.`, `..` or slash, which decide the errors of the calls that change names. */
  readonly spelled: string;
  /** Whether the path, or the target of its last link, ends in a slash, and so must name a folder. */
  readonly hasSlash: boolean;
}

/** Takes from a real file what changes from run to run. */
function tamed(node: FileNode, path: string): FileNode | null {
  if (node.real === null || node.real.origin || node.isTamed) return node;
  if ((node.mode & S.IFMT) === S.IFSOCK || OF_REAL_SERVERS.test(path)) return null;
  node.isTamed = true;
  node.uid = UID;
  node.gid = UID;
  node.ino = inodeOfPath(node.real.path);
  const time = node.isDirectory ? 0 : node.times.mtime;
  node.times = { atime: time, mtime: time, ctime: time, birthtime: time };
  // A checkout may be read-only, and the other engines write there too.
  node.mode |= MAY.WRITE << 6;
  return node;
}

function childOf(thread: Thread, parent: FileNode, name: string, path: string): FileNode | null {
  const node = findChild(thread, parent, name, path);
  if (node !== null) thread.kernel.watcher.sawFile(node, path);
  return node;
}

function findChild(thread: Thread, parent: FileNode, name: string, path: string): FileNode | null {
  const [container = thread.kernel.container, inside = path] = viewedAt(thread.kernel, path) ?? [];
  const mounted = container?.mountedAt(inside);
  // Such a mount may also be in /dev, as a pod's termination log is.
  if (mounted !== undefined && container?.mountOf(inside).isNull)
    return machineNode(thread, "/dev/null");
  if (isOfMachine(thread.kernel, path)) return machineNode(thread, path);
  if (mounted !== undefined) return tamed(mounted, path);
  const { overlay } = thread.kernel.disk;
  const found =
    parent instanceof MachineNode
      ? overlay.locate(pathOnDisk(thread.kernel, path)).node
      : overlay.child(parent, name);
  const node = found && tamed(found, path);
  if (node !== found) parent.entries.set(name, null);
  return node;
}

/** The entries of a folder, sorted by name. */
export function entriesOf(thread: Thread, folder: Named): [string, FileNode][] {
  const { node } = folder;
  const above = presentPath(thread.kernel, folder).replace(/\/$/, "");
  checkSharedListing(thread.kernel, above);
  const names = node instanceof MachineNode ? node.names : namesOnDisk(thread, node);
  return names.flatMap((name) => {
    const child = childOf(thread, node, name, `${above}/${name}`);
    return child === null ? [] : [[name, child]];
  });
}

/** The folder or file that a descriptor names in the calls that end in `at`. */
export const baseOf = (thread: Thread, fd: number): Named =>
  fd === AT.FDCWD ? thread.task.directory : describedAs(thread, fd, Seekable, "ENOTDIR");

function absolutePath(thread: Thread, fd: number, path: string): string {
  if (path === "") fail("ENOENT");
  if (path.length >= PATH_MAX) fail("ENAMETOOLONG");
  if (path.startsWith("/")) return path;
  const base = baseOf(thread, fd);
  return base.node.nlink === 0 ? fail("ENOENT") : `${presentPath(thread.kernel, base)}/${path}`;
}

const partsOf = (path: string): string[] => path.split("/").filter((part) => part !== "");

/**
 * @param follows - whether a link in the last part is followed
 * @param isBlind - whether the caller only writes the file, and does not learn whether it was there
 */
export function locate(
  thread: Thread,
  fd: number,
  given: string,
  follows: boolean,
  isBlind = false,
): Location {
  const { kernel } = thread;
  kernel.witness(given);
  const whole = absolutePath(thread, fd, given);
  const parts = partsOf(whole);
  const root = { node: kernel.container?.node ?? tamed(kernel.disk.overlay.root, "/"), path: "" };
  const trail: { node: FileNode | null; path: string }[] = [];
  let hasSlash = given.endsWith("/");
  for (let links = 0; ;) {
    const { node: parent, path: above } = trail.at(-1) ?? root;
    if (!parent?.isDirectory) fail(parent === null ? "ENOENT" : "ENOTDIR");
    checkAccess(thread, parent, MAY.EXEC);
    const name = parts.shift() ?? ".";
    if (Buffer.byteLength(name) > NAME_MAX) fail("ENAMETOOLONG");
    if (name === "..") trail.pop();
    else if (name !== ".")
      trail.push({
        node: childOf(thread, parent, name, `${above}/${name}`),
        path: `${above}/${name}`,
      });
    const { node, path } = trail.at(-1) ?? root;
    if (!isBlind || parts.length > 0) checkSharedLookup(kernel, path);
    // Linux limits only what one call is given, but the disk here knows each file by its whole path.
    if (node === null && path.length >= PATH_MAX)
      kernel.refuse(`a file whose absolute path has ${PATH_MAX} bytes or more`, "ENAMETOOLONG");
    if (node === null && isOfMachine(kernel, path) && !isOfSdk(path))
      kernel.lacks(path.replace(/\/\d+/g, "/N"));
    const opened = node instanceof MachineNode && parts.length === 0 ? node.opened : undefined;
    if (follows && opened instanceof Seekable)
      return { parent, node: opened.node, path: opened.path, spelled: opened.path, hasSlash };
    if (node?.isLink && opened === undefined && (follows || parts.length > 0)) {
      if (++links > MAXSYMLINKS) fail("ELOOP");
      hasSlash ||= parts.length === 0 && node.target.endsWith("/");
      trail.splice(node.target.startsWith("/") ? 0 : -1);
      parts.unshift(...partsOf(node.target));
    } else if (parts.length === 0)
      return {
        parent,
        node,
        path: path || "/",
        spelled: `${above}/${name}${hasSlash ? "/" : ""}`,
        hasSlash,
      };
  }
}

/** The same for a path that must exist. */
export function lookUp(thread: Thread, fd: number, given: string, follows = true): Named {
  const { node, path, hasSlash } = locate(thread, fd, given, follows || given.endsWith("/"));
  if (node === null) fail("ENOENT");
  if (hasSlash && !node.isDirectory) fail("ENOTDIR");
  return { node, path };
}

/** Checks that a name may be added or removed. */
export function checkChangeable(thread: Thread, { parent, node, path }: Location): void {
  if (isOfMachine(thread.kernel, path)) fail("EACCES");
  checkMountWritable(thread, path);
  checkAccess(thread, parent, MAY.WRITE);
  if (node && parent.mode & S.ISVTX && !actsAsOwner(thread, node) && !actsAsOwner(thread, parent))
    fail("EPERM");
  if (thread.kernel.container?.mountedAt(path)) fail("EBUSY");
}

/** Where a new name goes. */
export function freeLocation(thread: Thread, fd: number, given: string): Location {
  const location = locate(thread, fd, given, false);
  if (location.node !== null) fail("EEXIST");
  checkChangeable(thread, location);
  return location;
}

/** Gives a free name to a node. */
export function addName(
  thread: Thread,
  call: string,
  { parent, path, spelled }: Location,
  node: FileNode,
): void {
  const { kernel } = thread;
  const { disk, owner } = kernel;
  if (spelled.endsWith("/") && !node.isDirectory) fail("ENOENT");
  if (call !== "link") initOwner(thread, node, parent);
  changeDisk(thread, { call, path, names: [path] }, () =>
    disk.changeNames(owner, call, path, (set) =>
      set(disk.overlay.locate(pathOnDisk(kernel, path)), node),
    ),
  );
  notify(kernel, { node, path }, IN.CREATE);
}

/** Other processes of the real machine change these at any time. */
const SHARED_FOLDERS: readonly unknown[] = ["/tmp", "/var/tmp", "/dev/shm"];

/** A shared folder shows only the names that this host has used, unless the user's own files are directly in it. */
function namesOnDisk({ kernel, task }: Thread, folder: FileNode): string[] {
  if (SHARED_FOLDERS.includes(folder.real?.path) && task.directory.node !== folder) {
    const known = [...folder.entries].filter(([, node]) => node !== null);
    if (!known.some(([, node]) => node?.isFile && node.real))
      return known.map(([name]) => name).sort();
  }
  return kernel.disk.overlay.list(folder).map(([name]) => name);
}
