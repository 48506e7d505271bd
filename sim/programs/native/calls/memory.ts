import { OpenFile } from "../../files/index.js";
import { fail, ints, MAP, O, PAGE_BYTES, PROT, struct, words } from "../abi/index.js";
import {
  absent,
  type Calls,
  type Description,
  full,
  ignored,
  LIMITS,
  partial,
  type Result,
  type Segment,
  type Thread,
} from "../kernel/index.js";
import { type Area, MemoryFile } from "../trace/index.js";
import { Device, DiskFile, holdShared, syncFiles, withinCopyLimit } from "../vfs/index.js";
import { ADDRESS, anyFlags, FILE, flagsOf, INT, LONG, MODE } from "./kinds.js";
import { seedRandomDevice } from "./random-device.js";

const MS = { ASYNC: 1, INVALIDATE: 2, SYNC: 4 } as const;
const IPC = { PRIVATE: 0, CREAT: 0o1000, EXCL: 0o2000, RMID: 0, SET: 1, STAT: 2 } as const;
const SHM_RDONLY = 0o10000;
const SHM_BYTES = { permissions: 48, whole: 112 } as const;
/** Programs map large files there as shared, and never change them. Copies would cost each start time and memory. */
const INSTALLED = /^\/(?:usr|opt|nix)\/|(?<!^\/var)\/lib\//;

/** Only a mapping of a file stops. */
function mmap(
  thread: Thread,
  at: number,
  size: number,
  protection: number,
  flags: number,
  description: Description,
  offset: number,
): number {
  const { kernel, real } = thread;
  if (description instanceof Device)
    return real.inject("mmap", at, size, protection, flags | MAP.ANONYMOUS, -1, 0);
  if (!(description instanceof DiskFile)) fail("ENODEV");
  const { file, node, path, memory, isReadable, isWritable } = description;
  const [isShared, cache] = [(flags & MAP.SHARED) !== 0, kernel.host.pageCache];
  if (!node.isFile) fail("ENODEV");
  if (!isReadable) fail("EACCES");
  // It would promise that stores are durable without a sync.
  if (flags & MAP.SYNC) fail("EOPNOTSUPP");
  // A mapping outlasts its descriptor.
  holdShared(kernel, path);
  // Nothing may fill real memory ahead of its use.
  const mapping = { at, size, protection, flags: flags & ~(MAP.POPULATE | MAP.LOCKED), offset };
  if (memory !== undefined)
    return real.mapFile(memory.path, isWritable ? O.RDWR : O.RDONLY, mapping);
  if (node.data === null && node.real !== null && (!isShared || INSTALLED.test(path))) {
    if (isShared) cache.shareReal(kernel, node);
    kernel.container?.mappedNames.set(node.real.path, path);
    const realPath = node.real.path;
    const result = real.mapFile(realPath, O.RDONLY, mapping);
    if (result > 0 && !isShared)
      seedRandomDevice(thread, { path, realPath, at: result, size, offset, protection });
    return result;
  }
  // Whatever its protection is now, `mprotect` can make such a mapping writable.
  const writer = isShared && isWritable ? file : null;
  const copy = cache.copyOf(
    kernel,
    withinCopyLimit(kernel, () => kernel.disk.overlay.ownData(node)),
    writer,
  );
  return real.mapFile(copy.path, writer === null ? O.RDONLY : O.RDWR, mapping);
}

/** The areas that cover a range. */
function areasIn({ memory }: Thread, at: number, size: number): Area[] {
  if (at % PAGE_BYTES !== 0) fail("EINVAL");
  const areas = memory.areas().filter(({ from, to }) => from < at + size && at < to);
  const covered = areas.reduce(
    (sum, { from, to }) => sum + Math.min(to, at + size) - Math.max(from, at),
    0,
  );
  return covered < size ? fail("ENOMEM") : areas;
}

/** Faults and stories see it as an `fdatasync`. MS_ASYNC does nothing, as on Linux. */
function msync(thread: Thread, at: number, size: number, flags: number): Result {
  const { kernel } = thread;
  if (flags & MS.SYNC && flags & MS.ASYNC) fail("EINVAL");
  const [first, ...others] = areasIn(thread, at, size).flatMap((area) => {
    const mapped = kernel.host.pageCache.fileOf(kernel, area);
    if (mapped === undefined || !(flags & MS.SYNC)) return [];
    const file = new OpenFile(kernel.owner, mapped.path, mapped.node, mapped.flags);
    const shift = area.offset - area.from;
    const range = [Math.max(at, area.from) + shift, Math.min(at + size, area.to) + shift] as const;
    return { file, range };
  });
  return first === undefined ? 0 : syncFiles(thread, "fdatasync", [first, ...others]);
}

function mincore(thread: Thread, at: number, size: number, resultAt: number): void {
  areasIn(thread, at, size);
  thread.memory.write(resultAt, Buffer.alloc(Math.ceil(size / PAGE_BYTES), 1));
}

const segmentOf = ({ kernel }: Thread, id: number): Segment =>
  kernel.namespaces.ipc.segments.get(id) ?? fail("EINVAL");

function shmget({ kernel }: Thread, key: number, size: number, flags: number): number {
  const { segments } = kernel.namespaces.ipc;
  const [known] = [...segments].find(([, each]) => key !== IPC.PRIVATE && each.key === key) ?? [];
  if (known !== undefined) return flags & IPC.CREAT && flags & IPC.EXCL ? fail("EEXIST") : known;
  if (key !== IPC.PRIVATE && !(flags & IPC.CREAT)) fail("ENOENT");
  if (size <= 0 || size > LIMITS.memoryBytes) fail("EINVAL");
  let id = kernel.newId();
  // Each container counts by itself.
  while (segments.has(id)) id = kernel.newId();
  const file = new MemoryFile();
  file.resize(size);
  segments.set(id, { key, size, file, isRemoved: false });
  return id;
}

function shmat(thread: Thread, id: number, at: number, flags: number): number {
  const { real } = thread;
  const { file, size } = segmentOf(thread, id);
  const protection = flags & SHM_RDONLY ? PROT.READ : PROT.READ | PROT.WRITE;
  return real.withFile(file.path, O.RDWR, (fd) =>
    real.inject("mmap", at, size, protection, MAP.SHARED | (at && MAP.FIXED_NOREPLACE), fd, 0),
  );
}

function shmdt({ memory, real }: Thread, at: number): number {
  const { to } = memory.areas().find(({ from }) => from === at) ?? fail("EINVAL");
  return real.inject("munmap", at, to - at);
}

function shmctl(thread: Thread, id: number, command: number, at: number): void {
  const { kernel, memory } = thread;
  const segment = segmentOf(thread, id);
  if (command === IPC.RMID) {
    segment.key = IPC.PRIVATE;
    segment.isRemoved = true;
  } else if (command === IPC.STAT) {
    const attachments = kernel.namespaces.ipc.attachmentsOf(segment);
    const { uid, gid } = thread.task.credentials;
    const ids = [uid.effective, gid.effective];
    const permissions = struct(SHM_BYTES.permissions, ints(segment.key, ...ids, ...ids, 0o600));
    memory.write(
      at,
      struct(SHM_BYTES.whole, permissions, words(segment.size, 0, 0, 0, 0, attachments)),
    );
  } else if (command !== IPC.SET) kernel.refuse(`shmctl ${command}`, "EINVAL");
}

export const MEMORY_CALLS: Calls = {
  mmap: full([ADDRESS, LONG, anyFlags("PROT_", PROT), anyFlags("MAP_", MAP), FILE, LONG], mmap),
  msync: full([ADDRESS, LONG, flagsOf("MS_", MS)], msync),
  mincore: partial([ADDRESS, LONG, ADDRESS], mincore, "Every page is resident"),
  shmget: partial([INT, LONG, MODE], shmget, "A segment has no permissions, which is milder"),
  shmat: full([INT, ADDRESS, anyFlags("", { SHM_RDONLY })], shmat),
  shmdt: full([ADDRESS], shmdt),
  shmctl: full([INT, INT, ADDRESS], shmctl),
  ...ignored("mlock mlock2 munlock mlockall munlockall", "No effect"),
  ...absent(
    "get_mempolicy set_mempolicy mbind pkey_alloc membarrier",
    "ENOSYS",
    "Programs do without it",
    "routine",
  ),
};
