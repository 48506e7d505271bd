import { Disks, type OpenFile } from "../files/index.js";
import { failure, LOCK } from "../linux/index.js";
import type { Process } from "../runtime/index.js";

/** `flock` and the two kinds of `fcntl`. A POSIX lock belongs to its process, and the others to their open file. */
export type LockKind = "flock" | "posix" | "ofd";

interface Lock {
  readonly file: OpenFile;
  readonly kind: LockKind;
  readonly isExclusive: boolean;
}

/** By the disk of their host. */
const locks = new WeakMap<object, Set<Lock>>();

/** Directories and real files have no inode in the simulation. */
const isSame = (one: OpenFile, other: OpenFile): boolean =>
  (one.inode ?? one.path) === (other.inode ?? other.path);

const isOwn = ({ file, kind }: Lock, asker: OpenFile): boolean =>
  kind === "posix" ? file.owner === asker.owner && isSame(file, asker) : file === asker;

/** Takes, changes or releases an advisory lock on a whole file. Returns false if another one is in the way. */
export function tryLock(owner: Process, fd: number, how: number, kind: LockKind): boolean {
  const disk = Disks.of(owner);
  const file = disk.file(owner, fd, "flock");
  if (file === undefined) throw failure("EBADF");
  const held = locks.getOrInsert(disk, new Set());
  for (const lock of held)
    if (!lock.file.owner.isAlive || (lock.kind === kind && isOwn(lock, file))) held.delete(lock);
  if (how & LOCK.unlock) return true;
  const isExclusive = (how & LOCK.exclusive) !== 0;
  const isInWay = (lock: Lock): boolean =>
    isSame(lock.file, file) &&
    (lock.kind === "flock") === (kind === "flock") &&
    (lock.isExclusive || isExclusive);
  if ([...held].some(isInWay)) return false;
  held.add({ file, kind, isExclusive });
  return true;
}

/** Releases the locks that end when a descriptor is closed. */
export function releaseLocks(owner: Process, fd: number): void {
  const disk = Disks.of(owner);
  const [file, held] = [disk.file(owner, fd, "close"), locks.get(disk)];
  for (const lock of held ?? []) if (file !== undefined && isOwn(lock, file)) held?.delete(lock);
}
