/** The calls that open files, and that change their size or make them durable. */

import { type FileNode, isOfSdk, OpenFile } from "../../files/index.js";
import { AT, fail, MAY, O, S } from "../abi/index.js";
import {
  absent,
  type Calls,
  closeDescriptor,
  type Description,
  full,
  ignored,
  install,
  type Named,
  partial,
  type Result,
  type Thread,
  type Wait,
} from "../kernel/index.js";
import {
  changeDisk,
  checkAccess,
  checkChangeable,
  checkMountWritable,
  compiledPythonOf,
  DiskFile,
  holdShared,
  IN,
  Inotify,
  initOwner,
  isOfPython,
  type Location,
  locate,
  lookUp,
  MachineNode,
  MadeUpFile,
  MEMFD_PREFIX,
  notify,
  Pipe,
  PipeEnd,
  pathOnDisk,
  SdkDevice,
  subjectOfFile,
  syncFiles,
} from "../vfs/index.js";
import {
  anyFlags,
  FILE,
  FOLDER,
  fileOf,
  flagsOf,
  INT,
  LONG,
  MODE,
  OF_NEW_DESCRIPTOR,
  PATH,
} from "./kinds.js";

/** Seals themselves are refused by `fcntl`. The last two are of Linux 6.3, and programs pass them first. */
const MFD = { CLOEXEC: 1, ALLOW_SEALING: 2, NOEXEC_SEAL: 8, EXEC: 0x10 } as const;
const FALLOC_FL_PUNCH_HOLE = 2;
const FALLOC_FL_KEEP_SIZE = 1;
/** The disk would sync a write with O_DSYNC in no time, and O_APPEND can change later. */
const OF_DISK = O.ACCMODE | O.CREAT | O.TRUNC;

function accessFor(flags: number): number {
  const mode = flags & O.ACCMODE;
  return (
    (mode === O.WRONLY ? 0 : MAY.READ) | (mode !== O.RDONLY || flags & O.TRUNC ? MAY.WRITE : 0)
  );
}

function openat(thread: Thread, folder: number, path: string, flags: number, mode: number): Result {
  const compiled = isOfPython(folder, path) && compiledPythonOf(thread).open(thread, path, flags);
  if (compiled) return install(thread, compiled, flags);
  if (flags & O.TMPFILE) {
    thread.kernel.lacks("O_TMPFILE");
    fail("EOPNOTSUPP");
  }
  const isExclusive = flags & O.CREAT && flags & O.EXCL;
  const location = locate(
    thread,
    folder,
    path,
    path.endsWith("/") || !(isExclusive || flags & O.NOFOLLOW),
    (flags & (O.ACCMODE | O.CREAT | O.EXCL)) === (O.WRONLY | O.CREAT),
  );
  const { node, hasSlash } = location;
  if (flags & O.CREAT && hasSlash) fail("EISDIR");
  if (node === null) {
    if (!(flags & O.CREAT)) fail("ENOENT");
    if (isOfSdk(location.path)) return install(thread, new SdkDevice(null), flags);
    checkChangeable(thread, location);
    const file = openOnDisk(thread, location, flags, mode);
    initOwner(thread, file.node, location.parent);
    return install(thread, file, flags);
  }
  if (isExclusive) fail("EEXIST");
  if ((flags & O.DIRECTORY || hasSlash) && !node.isDirectory) fail("ENOTDIR");
  if ((node.mode & S.IFMT) === S.IFIFO && !(flags & O.PATH)) return openFifo(thread, node, flags);
  return install(thread, openExisting(thread, { node, path: location.path }, flags), flags);
}

function openExisting(thread: Thread, named: Named, flags: number): Description {
  const { node, path } = named;
  const { kernel } = thread;
  if (flags & O.PATH) return new MadeUpFile(named, O.PATH);
  if (node instanceof MachineNode && node.opened !== undefined) return node.opened;
  if (node.isLink) fail("ELOOP");
  if (node.isDirectory && (accessFor(flags) & MAY.WRITE || flags & O.CREAT)) fail("EISDIR");
  checkAccess(thread, node, accessFor(flags));
  if (accessFor(flags) & MAY.WRITE) {
    checkMountWritable(thread, path);
    // Only the root of a container gets here. Docker lets it change the files of /etc, and not those of /proc and /sys.
    if (node instanceof MachineNode && !(node.mode & (MAY.WRITE << 6)))
      return path.startsWith("/etc/")
        ? kernel.refuse(`a change of ${path}`, "EROFS")
        : fail("EROFS");
  }
  if (node instanceof MachineNode)
    return node.open?.() ?? new MadeUpFile(named, flags, node.content);
  if ((node.mode & S.IFMT) === S.IFSOCK) fail("ENXIO");
  if (!node.isFile && !node.isDirectory) kernel.refuse(`the device ${path}`, "ENXIO");
  if (!(accessFor(flags) & MAY.WRITE) || node.nlink === 0)
    return new DiskFile(kernel, new OpenFile(kernel.owner, path, node, flags & O.ACCMODE), flags);
  if (kernel.host.pageCache.isSharedReal(node))
    kernel.giveUp(
      `reached a limit: it changes ${subjectOfFile(named)}, which it has mapped as a real file; remove that file, and let the program create it`,
    );
  return openOnDisk(thread, named, flags, 0);
}

function openOnDisk(
  thread: Thread,
  { node, path }: Pick<Location, "node" | "path">,
  flags: number,
  mode: number,
): DiskFile {
  const { kernel } = thread;
  const file = changeDisk(thread, { call: "open", path, names: node ? [] : [path] }, () =>
    kernel.disk.open(kernel.owner, pathOnDisk(kernel, path), flags & OF_DISK, mode & S.IALLUGO),
  );
  if (node === null || flags & O.TRUNC)
    notify(kernel, { node: file.node, path }, node === null ? IN.CREATE : IN.MODIFY);
  return new DiskFile(kernel, file, flags, path);
}

/** An end waits until the other side is opened: see fifo(7). */
function openFifo(thread: Thread, node: FileNode, flags: number): Result {
  const pipe = thread.kernel.host.fifos.getOrInsertComputed(node, () => new Pipe());
  const access = flags & O.ACCMODE;
  if (access === O.WRONLY && flags & O.NONBLOCK && !pipe.has("isReadable")) fail("ENXIO");
  const end = new PipeEnd(pipe, access);
  const fd = install(thread, end, flags);
  if (flags & O.NONBLOCK) return fd;
  const other = access === O.RDONLY ? "isWritable" : "isReadable";
  let hasMet = pipe.has(other);
  // The other side may be closed again before this thread runs.
  const meet = (): void => {
    hasMet ||= pipe.has(other);
  };
  end.watchers.add(meet);
  const done = (result: number): void => {
    end.watchers.delete(meet);
    if (result < 0) closeDescriptor(thread.task, fd);
  };
  return { attempt: () => (hasMet ? fd : null), queues: [end], signals: "restart", done };
}

function memfdCreate(thread: Thread, name: string, flags: number): number {
  const { kernel } = thread;
  const node = kernel.disk.overlay.create(S.IFREG | 0o777);
  initOwner(thread, node);
  const file = new OpenFile(kernel.owner, MEMFD_PREFIX + name, node, O.RDWR);
  return install(thread, new DiskFile(kernel, file, O.RDWR), flags & MFD.CLOEXEC ? O.CLOEXEC : 0);
}

function truncate(thread: Thread, path: string, size: number): void {
  const file = openExisting(thread, lookUp(thread, AT.FDCWD, path), O.WRONLY);
  if (file instanceof SdkDevice) return;
  if (!(file instanceof DiskFile)) fail("EINVAL");
  try {
    file.resize(thread, size);
  } finally {
    file.release();
  }
}

function ftruncate(thread: Thread, file: Description, size: number): void {
  if (file instanceof SdkDevice) return;
  if (!(file instanceof DiskFile)) fail("EINVAL");
  file.resize(thread, size);
}

function syncOne(thread: Thread, call: "fsync" | "fdatasync", file: Description): Result {
  if (file instanceof SdkDevice) return 0;
  return file instanceof DiskFile ? syncFiles(thread, call, [file]) : fail("EINVAL");
}

function fallocate(
  thread: Thread,
  file: DiskFile,
  mode: number,
  offset: number,
  size: number,
): void {
  if (offset < 0 || size <= 0) fail("EINVAL");
  if (!file.isWritable) fail("EBADF");
  const range = [offset, offset + size] as const;
  const canPunch = file.node.isFile && file.memory === undefined;
  if (mode === (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE) && canPunch) {
    file.punch(thread, range);
    return;
  }
  if (mode & ~FALLOC_FL_KEEP_SIZE) {
    thread.kernel.lacks(canPunch ? `the mode ${mode} of fallocate` : "holes in files");
    fail("EOPNOTSUPP");
  }
  if (mode === 0 && offset + size > file.node.size) file.resize(thread, offset + size);
  file.node.data?.reserved.add(range);
}

function sync(thread: Thread): Wait {
  const { owner, disk } = thread.kernel;
  const files = [...disk.overlay.tree()].flatMap(([path, node]) =>
    node.data === null && !node.isDirectory
      ? []
      : { file: new OpenFile(owner, path, node, O.RDONLY) },
  );
  return syncFiles(thread, "fsync", [
    { file: new OpenFile(owner, "/", disk.overlay.root, O.RDONLY) },
    ...files,
  ]);
}

const inotifyInit = (thread: Thread, flags = 0): number =>
  install(thread, new Inotify(thread.kernel), flags);

function inotifyAddWatch(thread: Thread, inotify: Inotify, path: string, mask: number): number {
  const watched = lookUp(thread, AT.FDCWD, path, !(mask & IN.DONT_FOLLOW));
  holdShared(thread.kernel, watched.path);
  return inotify.watch(watched.node, mask);
}

/** Linux ignores unknown flags of `open`. */
const OPEN_FLAGS = anyFlags("O_", O);

const OPEN_NOTE =
  "`O_TMPFILE` gives EOPNOTSUPP. A write with `O_DIRECT` still needs a sync, as on a disk with a volatile cache. Its offset and length must be multiples of 512, but its address and reads are not checked";

export const OPEN_CALLS: Calls = {
  open: partial(
    [PATH, OPEN_FLAGS, MODE],
    (thread, path, flags, mode) => openat(thread, AT.FDCWD, path, flags, mode),
    OPEN_NOTE,
  ),
  openat: partial([FOLDER, PATH, OPEN_FLAGS, MODE], openat, OPEN_NOTE),
  creat: full([PATH, MODE], (thread, path, mode) =>
    openat(thread, AT.FDCWD, path, O.WRONLY | O.CREAT | O.TRUNC, mode),
  ),
  memfd_create: full([PATH, flagsOf("MFD_", MFD)], memfdCreate),
  truncate: full([PATH, LONG], truncate),
  ftruncate: full([FILE, LONG], ftruncate),
  fallocate: partial(
    [fileOf(DiskFile, "ENODEV"), INT, LONG, LONG],
    fallocate,
    "It allocates and punches holes, but has no other modes. A later write can still meet a full disk, which is harsher",
  ),
  fsync: full([FILE], (thread, file) => syncOne(thread, "fsync", file)),
  fdatasync: full([FILE], (thread, file) => syncOne(thread, "fdatasync", file)),
  sync: full([], sync),
  syncfs: full([FILE], sync),
  inotify_init: full([], inotifyInit),
  inotify_init1: full([flagsOf("IN_", OF_NEW_DESCRIPTOR)], inotifyInit),
  inotify_add_watch: partial(
    [fileOf(Inotify), PATH, anyFlags("IN_", IN)],
    inotifyAddWatch,
    "Only changes are reported, and no opening or reading",
  ),
  inotify_rm_watch: full([fileOf(Inotify), INT], (_, inotify, id) => inotify.unwatch(id)),
  ...ignored(
    "sync_file_range fadvise64 readahead",
    "No effect. On Linux they make nothing durable either",
  ),
  ...absent("openat2", "ENOSYS", "Programs then use an older call", "routine"),
};
