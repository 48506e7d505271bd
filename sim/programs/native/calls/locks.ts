import { LOCK } from "../../linux/index.js";
import { fail, ints, shorts, wordAt, words } from "../abi/index.js";
import {
  type Description,
  describedAs,
  type Kernel,
  pidSeenBy,
  type Result,
  Task,
  type Thread,
} from "../kernel/index.js";
import { DiskFile, type Lock, noteSharedLock } from "../vfs/index.js";
import { noteLock } from "./sqlite.js";

const F_LOCK = { READ: 0, WRITE: 1, UNLOCK: 2 } as const;
const LOCK_SH = 1;
const FLOCK_BYTES = 32;

export function flock({ kernel }: Thread, file: Description, how: number): Result {
  const operation = how & ~LOCK.dontWait;
  if (![LOCK_SH, LOCK.exclusive, LOCK.unlock].includes(operation)) fail("EINVAL");
  if (!(file instanceof DiskFile)) return 0;
  const lock = {
    holder: file,
    isFlock: true,
    isExclusive: operation === LOCK.exclusive,
    from: 0,
    to: Infinity,
  };
  // As flock(2) says, a conversion gives up the old lock first.
  file.locks.unlock(lock);
  if (operation === LOCK.unlock) return 0;
  noteSharedLock(kernel, file.path, lock.isExclusive);
  return file.locks.take(lock, !(how & LOCK.dontWait));
}

/** The commands of `fcntl` that take a `struct flock`. */
export function lockRange(
  thread: Thread,
  fd: number,
  at: number,
  command: "get" | "set" | "wait",
  kind: "posix" | "ofd",
): Result {
  const { kernel, memory, task } = thread;
  const file = describedAs(thread, fd, DiskFile);
  const bytes = memory.read(at, FLOCK_BYTES);
  const [type, whence, length] = [bytes.readUInt16LE(), bytes.readUInt16LE(2), wordAt(bytes, 16)];
  const start = wordAt(bytes, 8) + ([0, file.position, file.node.size][whence] ?? fail("EINVAL"));
  const [from, to] = length < 0 ? [start + length, start] : [start, start + (length || Infinity)];
  if (from < 0 || type > F_LOCK.UNLOCK) fail("EINVAL");
  // Java locks single bytes near 2^63, where a number cannot tell neighbours apart.
  const lock = {
    holder: kind === "ofd" ? file : task,
    isFlock: false,
    isExclusive: type === F_LOCK.WRITE,
    from,
    to: to > from ? to : Infinity,
  };
  if (command === "get")
    return memory.write(at, describeLock(kernel, file.locks.conflictWith(lock)));
  if (type === F_LOCK.UNLOCK) return file.locks.unlock(lock);
  if (!(lock.isExclusive ? file.isWritable : file.isReadable)) fail("EBADF");
  noteSharedLock(kernel, file.path, lock.isExclusive);
  noteLock(thread, file.path, from);
  return file.locks.take(lock, command === "wait");
}

function describeLock(kernel: Kernel, lock: Lock | undefined): Buffer {
  if (lock === undefined) return shorts(F_LOCK.UNLOCK);
  const { isExclusive, from, to, holder } = lock;
  return Buffer.concat([
    ints(isExclusive ? F_LOCK.WRITE : F_LOCK.READ, 0),
    words(from, to === Infinity ? 0 : to - from),
    ints(holder instanceof Task ? pidSeenBy(kernel, holder) : -1),
  ]);
}
