/** The system calls that add, move and remove names. The order of their checks decides the error, and is that of Linux. */
import fs from "node:fs";
import type { Process } from "../runtime/index.js";
import type { Disk, SetName } from "./disk.js";
import { Errno, fileError, unless } from "./errors.js";
import type { Place } from "./overlay.js";

const { S_IFDIR, S_IFLNK } = fs.constants;

const isDots = ({ name }: Place): boolean => name === "." || name === "..";
const isBelow = (one: Place, other: Place): boolean => one.path.startsWith(`${other.path}/`);

function freePlace({ overlay }: Disk, path: string): Place {
  const place = overlay.locate(path);
  if (place.node !== null) throw new Errno("EEXIST");
  if (place.hasSlash) throw new Errno("ENOENT");
  return place;
}

export function rename(disk: Disk, owner: Process, oldPath: string, newPath: string): void {
  disk.changeNames(owner, "rename", newPath, (set) => {
    const { overlay } = disk;
    const [from, to] = [overlay.locate(oldPath), overlay.locate(newPath)];
    const { node } = from;
    if (isDots(from) || isDots(to)) throw new Errno("EBUSY");
    if (node === null) throw new Errno("ENOENT");
    if (isBelow(to, from)) throw new Errno("EINVAL");
    if (isBelow(from, to)) throw new Errno("ENOTEMPTY");
    if (!node.isDirectory && (from.hasSlash || to.hasSlash)) throw new Errno("ENOTDIR");
    if (node === to.node) return;
    if (!node.isDirectory && to.node?.isDirectory) throw new Errno("EISDIR");
    if (node.isDirectory && to.node !== null && overlay.list(to.node).length > 0)
      throw new Errno("ENOTEMPTY");
    set(from, null);
    set(to, node);
  });
}

export function link(disk: Disk, owner: Process, oldPath: string, newPath: string): void {
  disk.changeNames(owner, "link", newPath, (set) => {
    const { node } = disk.overlay.find(oldPath, false);
    const place = freePlace(disk, newPath);
    if (node.isDirectory) throw new Errno("EPERM");
    set(place, node);
  });
}

export function symlink(disk: Disk, owner: Process, target: string, path: string): void {
  if (target === "") throw new Errno("ENOENT");
  disk.changeNames(owner, "symlink", path, (set) =>
    set(freePlace(disk, path), Object.assign(disk.overlay.create(S_IFLNK | 0o777), { target })),
  );
}

export function unlink(disk: Disk, owner: Process, path: string): void {
  disk.changeNames(owner, "unlink", path, (set) => {
    const place = disk.overlay.locate(path);
    if (place.node === null) throw new Errno("ENOENT");
    if (place.node.isDirectory) throw new Errno("EISDIR");
    if (place.hasSlash) throw new Errno("ENOTDIR");
    set(place, null);
  });
}

interface Removal {
  readonly recursive?: unknown;
  readonly force?: unknown;
  readonly isSync?: boolean;
}

export function rmdir(disk: Disk, owner: Process, path: string, options?: Removal): void {
  disk.changeNames(owner, "rmdir", path, (set) => {
    const place = disk.overlay.locate(path);
    if (isDots(place)) throw new Errno(place.name === "." ? "EINVAL" : "ENOTEMPTY");
    if (place.node === null) throw new Errno("ENOENT");
    if (disk.overlay.list(place.node).length > 0 && !options?.recursive)
      throw new Errno("ENOTEMPTY");
    set(place, null);
  });
}

export function rm(disk: Disk, owner: Process, path: string, options?: Removal): void {
  disk.changeNames(owner, "rm", path, (set) => {
    const find = () => disk.overlay.find(path, false);
    // Of Node's three forms, only a recursive `rmSync` takes a path below a file for a missing one.
    const below = options?.isSync && options.recursive ? (["ENOTDIR"] as const) : [];
    const place = options?.force ? unless(find, "ENOENT", ...below) : find();
    if (place === undefined) return;
    if (place.node.isDirectory && !options?.recursive)
      throw Object.assign(fileError("EISDIR", "rm", [path]), { code: "ERR_FS_EISDIR" });
    if (isDots(place)) throw new Errno("EINVAL");
    set(place, null);
  });
}

/** Returns the first directory that it has made. */
export function mkdir(
  disk: Disk,
  owner: Process,
  path: string,
  mode: number,
  isRecursive: boolean,
): string | undefined {
  const { overlay } = disk;
  const reach = (at: string) => unless(() => overlay.locate(at), "ENOENT");
  const exists = (at: string): boolean => {
    if (!reach(at)?.node) return false;
    if (isRecursive && overlay.find(at).node.isDirectory) return true;
    throw new Errno("EEXIST");
  };
  let first: string | undefined;
  const make = (at: string, set: SetName): void => {
    if (isRecursive && at !== "" && reach(at) === undefined)
      make(at.slice(0, at.lastIndexOf("/")), set);
    if (exists(at)) return;
    set(overlay.locate(at), overlay.create(S_IFDIR | (mode & 0o1777 & ~owner.umask)));
    first ??= at;
  };
  if (!exists(path)) disk.changeNames(owner, "mkdir", path, (set) => make(path, set));
  return first;
}
