/** The calls that read and set the attributes of files. */

import type { FileNode } from "../../files/index.js";
import { AT, aligned, fail, ints, PAGE_BYTES, S, struct, wordAt, words } from "../abi/index.js";
import {
  absent,
  attached,
  type Calls,
  type Description,
  described,
  full,
  type Kernel,
  type Named,
  partial,
  type Thread,
  UID,
} from "../kernel/index.js";
import {
  changeDisk,
  checkAccess,
  IN,
  lookUp,
  MachineNode,
  mountOf,
  notify,
  Seekable,
  subjectOfFile,
} from "../vfs/index.js";
import { TIMEVAL_NS } from "./timespec.js";

const STRUCT_BYTES = { stat: 144, statx: 256, statfs: 120 } as const;
const STATX_BASIC_STATS = 0x7ff;
const UTIME = { NOW: 2 ** 30 - 1, OMIT: 2 ** 30 - 2 } as const;
/** About 100 GB, of which half is free. */
const SPACE = { blocks: 25e6, files: 6e6, nameBytes: 255, ST_VALID: 0x20 } as const;

const anonymousOf = attached((kernel: Kernel) =>
  attached((description: Description): Named => {
    const node = kernel.disk.overlay.create(description.mode);
    node.nlink = 1;
    return { node, path: "/dev/fd" };
  }),
);

const fileOfOpen = ({ kernel }: Thread, description: Description): Named =>
  description instanceof Seekable ? description : anonymousOf(kernel)(description);

const ofDescriptor = (thread: Thread, fd: number): Named =>
  fd === AT.FDCWD ? thread.task.directory : fileOfOpen(thread, described(thread, fd));

function ofPath(thread: Thread, folder: number, at: number, flags = 0): Named {
  const path = at === 0 && flags & AT.EMPTY_PATH ? "" : thread.memory.text(at);
  if (path === "" && flags & AT.EMPTY_PATH) return ofDescriptor(thread, folder);
  const follows = !(flags & AT.SYMLINK_NOFOLLOW);
  const found = lookUp(thread, folder, path, follows);
  return follows && found.node instanceof MachineNode && found.node.opened
    ? fileOfOpen(thread, found.node.opened)
    : found;
}

const ofName = (thread: Thread, at: number, flags = 0): Named =>
  ofPath(thread, AT.FDCWD, at, flags);

const stamp = (ms: number): Buffer =>
  words(Math.floor(ms / 1000), Math.floor((ms % 1000) * 1000) * 1000);
const sectorsOf = ({ size }: FileNode): number => aligned(size, PAGE_BYTES) / 512;
const deviceOf = (node: FileNode): number => (node instanceof MachineNode ? node.device : 0);

function stat({ memory }: Thread, { node, path }: Named, at: number): void {
  const { ino, nlink, mode, size, times } = node;
  const fields = [
    words(mountOf(path).device, ino, nlink),
    ints(mode, UID, UID, 0),
    words(deviceOf(node), size, PAGE_BYTES, sectorsOf(node)),
    ...[times.atime, times.mtime, times.ctime].map(stamp),
  ];
  memory.write(at, struct(STRUCT_BYTES.stat, ...fields));
}

function statx(
  thread: Thread,
  folder: number,
  pathAt: number,
  flags: number,
  _: number,
  at: number,
): void {
  const { node, path } = ofPath(thread, folder, pathAt, flags);
  const { ino, nlink, mode, size, times } = node;
  const fields = [
    ints(STATX_BASIC_STATS, PAGE_BYTES, 0, 0, nlink, UID, UID, mode),
    words(ino, size, sectorsOf(node), 0),
    ...[times.atime, times.birthtime, times.ctime, times.mtime].map(stamp),
    ...[deviceOf(node), mountOf(path).device].map((device) => ints(device >> 8, device & 0xff)),
  ];
  thread.memory.write(at, struct(STRUCT_BYTES.statx, ...fields));
}

function statfs({ memory }: Thread, { path }: Named, at: number): void {
  const { magic, device } = mountOf(path);
  const { blocks, files, nameBytes, ST_VALID } = SPACE;
  const counts = words(blocks, blocks / 2, blocks / 2, files, files / 2);
  memory.write(
    at,
    struct(
      STRUCT_BYTES.statfs,
      words(magic, PAGE_BYTES),
      counts,
      words(device, nameBytes, PAGE_BYTES, ST_VALID),
    ),
  );
}

function faccessat(thread: Thread, folder: number, at: number, wanted: number, flags = 0): void {
  checkAccess(ofPath(thread, folder, at, flags).node, wanted);
}

function setAttribute(
  thread: Thread,
  call: string,
  file: Named,
  set: (node: FileNode) => void,
): void {
  const { kernel } = thread;
  changeDisk(thread, { call, path: file.path, subject: subjectOfFile(file) }, () => {
    if (kernel.owner.failsCall) fail("EIO");
    set(file.node);
    file.node.times.ctime = kernel.owner.wallMs;
  });
  notify(kernel, file, IN.ATTRIB);
}

const chmod = (thread: Thread, file: Named, mode: number): void =>
  setAttribute(thread, "chmod", file, (node) => node.chmod(mode & S.IALLUGO));

/** Only root may give a file away. */
function chown(_: Named, ...ids: number[]): void {
  if (ids.some((id) => id !== -1 && id !== UID)) fail("EPERM");
}

function setTimes(thread: Thread, file: Named, at: number, unitNs: number): void {
  const given = at === 0 ? words(0, UTIME.NOW, 0, UTIME.NOW) : thread.memory.read(at, 32);
  setAttribute(thread, "utimes", file, ({ times }) => {
    for (const [i, name] of (["atime", "mtime"] as const).entries()) {
      const fraction = wordAt(given, 16 * i + 8);
      if (fraction === UTIME.NOW) times[name] = thread.kernel.owner.wallMs;
      else if (fraction !== UTIME.OMIT)
        times[name] = wordAt(given, 16 * i) * 1000 + (fraction * unitNs) / 1e6;
    }
  });
}

function umask({ task }: Thread, mask: number): number {
  const old = task.umask;
  task.umask = mask & 0o777;
  return old;
}

const DURABLE = "The change is durable at once, which is milder";
const HALF_FREE = "The disk is always half full";

export const ATTRIBUTE_CALLS: Calls = {
  stat: full("ll", (thread, path, at) => stat(thread, ofName(thread, path), at)),
  lstat: full("ll", (thread, path, at) =>
    stat(thread, ofName(thread, path, AT.SYMLINK_NOFOLLOW), at),
  ),
  fstat: full("il", (thread, fd, at) => stat(thread, ofDescriptor(thread, fd), at)),
  newfstatat: full("illi", (thread, folder, path, at, flags) =>
    stat(thread, ofPath(thread, folder, path, flags), at),
  ),
  statx: full("iliil", statx),
  statfs: partial("ll", (thread, path, at) => statfs(thread, ofName(thread, path), at), HALF_FREE),
  fstatfs: partial(
    "il",
    (thread, fd, at) => statfs(thread, ofDescriptor(thread, fd), at),
    HALF_FREE,
  ),
  access: full("li", (thread, at, wanted) => faccessat(thread, AT.FDCWD, at, wanted)),
  faccessat: full("ili", faccessat),
  faccessat2: full("ilii", faccessat),
  chmod: partial("li", (thread, at, mode) => chmod(thread, ofName(thread, at), mode), DURABLE),
  fchmod: partial(
    "ii",
    (thread, fd, mode) => chmod(thread, ofDescriptor(thread, fd), mode),
    DURABLE,
  ),
  fchmodat: partial(
    "ili",
    (thread, folder, at, mode) => chmod(thread, ofPath(thread, folder, at), mode),
    DURABLE,
  ),
  chown: full("lii", (thread, at, uid, gid) => chown(ofName(thread, at), uid, gid)),
  lchown: full("lii", (thread, at, uid, gid) =>
    chown(ofName(thread, at, AT.SYMLINK_NOFOLLOW), uid, gid),
  ),
  fchown: full("iii", (thread, fd, uid, gid) => chown(ofDescriptor(thread, fd), uid, gid)),
  fchownat: full("iliii", (thread, folder, at, uid, gid, flags) =>
    chown(ofPath(thread, folder, at, flags), uid, gid),
  ),
  utimes: partial(
    "ll",
    (thread, path, at) => setTimes(thread, ofName(thread, path), at, TIMEVAL_NS),
    DURABLE,
  ),
  utimensat: partial(
    "illi",
    (thread, folder, path, at, flags) =>
      setTimes(thread, ofPath(thread, folder, path, path === 0 ? AT.EMPTY_PATH : flags), at, 1),
    DURABLE,
  ),
  umask: full("i", umask),
  ...absent(
    "getxattr lgetxattr fgetxattr listxattr llistxattr flistxattr",
    "EOPNOTSUPP",
    "The disk has no extended attributes",
    "routine",
  ),
  ...absent(
    "setxattr lsetxattr fsetxattr removexattr lremovexattr fremovexattr",
    "EOPNOTSUPP",
    "The disk has no extended attributes",
  ),
  ...absent("fchmodat2", "ENOSYS", "Programs then use an older call", "routine"),
};
