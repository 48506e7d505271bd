/** The calls that read and set the attributes of files. */

import { type FileNode, isOfSdk } from "../../files/index.js";
import { SDK_DEVICE } from "../../runtime/index.js";
import { AT, fail, ints, MAY, PAGE_BYTES, S, struct, wordAt, words } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import {
  absent,
  CAP,
  type Calls,
  type Description,
  described,
  full,
  isCapable,
  isInGroup,
  type Named,
  partial,
  type Thread,
} from "../kernel/index.js";
import {
  actsAsOwner,
  anonymousFileOf,
  changeDisk,
  checkAccess,
  checkMountWritable,
  IN,
  initOwner,
  lookUp,
  MachineNode,
  mountOf,
  notify,
  ownerOf,
  SdkDevice,
  Seekable,
  subjectOfFile,
} from "../vfs/index.js";
import {
  ADDRESS,
  FILE,
  FILE_OR_PATH,
  FOLDER,
  flagsOf,
  INT,
  MODE,
  optional,
  PATH,
} from "./kinds.js";
import { TIMEVAL_NS } from "./timespec.js";

const STRUCT_BYTES = { statx: 256, statfs: 120 } as const;
const ST_SIZE_AT = 48;
const STATX_BASIC_STATS = 0x7ff;
const UTIME = { NOW: 2 ** 30 - 1, OMIT: 2 ** 30 - 2 } as const;
/** About 100 GB, of which half is free. */
const SPACE = { blocks: 25e6, files: 6e6, nameBytes: 255, ST_VALID: 0x20 } as const;

function fileOfOpen(thread: Thread, description: Description): Named {
  if (description instanceof Seekable) return description;
  if (description instanceof SdkDevice) return lookUp(thread, AT.FDCWD, SDK_DEVICE);
  const file = anonymousFileOf(thread.kernel, description);
  // A pipe or socket belongs to the first user who asks, which is milder than Linux.
  if (file.node.nlink === 0) initOwner(thread, file.node);
  file.node.nlink = 1;
  return file;
}

const ofDescriptor = (thread: Thread, fd: number): Named =>
  fd === AT.FDCWD ? thread.task.directory : fileOfOpen(thread, described(thread, fd));

function ofPath(thread: Thread, folder: number, given: string | undefined, flags = 0): Named {
  const path = given ?? (flags & AT.EMPTY_PATH ? "" : fail("EFAULT"));
  if (path === "" && flags & AT.EMPTY_PATH) return ofDescriptor(thread, folder);
  const follows = !(flags & AT.SYMLINK_NOFOLLOW);
  const found = lookUp(thread, folder, path, follows);
  return follows && found.node instanceof MachineNode && found.node.opened
    ? fileOfOpen(thread, found.node.opened)
    : found;
}

const ofName = (thread: Thread, path: string, flags = 0): Named =>
  ofPath(thread, AT.FDCWD, path, flags);

const NS = { perSecond: 1_000_000_000n, perMs: 1e6 } as const;
const msOf = (ns: bigint): number => Number(ns) / NS.perMs;

/** A time of a file as a `timespec`. */
function stampOf({ times, exactTimes }: FileNode, name: keyof FileNode["times"]): Buffer {
  const ms = times[name];
  const exact = name === "atime" || name === "mtime" ? exactTimes?.[name] : undefined;
  if (exact === undefined || msOf(exact) !== ms) {
    const seconds = Math.floor(ms / 1000);
    return words(seconds, Math.floor((ms - seconds * 1000) * 1000) * 1000);
  }
  // Before 1970 the seconds are negative, and the fraction is not.
  const fraction = ((exact % NS.perSecond) + NS.perSecond) % NS.perSecond;
  return words(Number((exact - fraction) / NS.perSecond), Number(fraction));
}

const deviceOf = (node: FileNode): number => (node instanceof MachineNode ? node.device : 0);

function stat({ kernel, memory }: Thread, { node, path }: Named, at: number): void {
  const { ino, nlink, mode, size } = node;
  const { uid, gid } = ownerOf(kernel, node);
  const layout = CPU.abi.stat;
  const bytes = struct(layout.bytes, words(mountOf(kernel, path).device, ino));
  ints(nlink).copy(bytes, layout.nlink);
  ints(mode).copy(bytes, layout.mode);
  ints(uid, gid).copy(bytes, layout.ids);
  words(deviceOf(node)).copy(bytes, layout.rdev);
  const stamps = (["atime", "mtime", "ctime"] as const).map((name) => stampOf(node, name));
  Buffer.concat([words(size, PAGE_BYTES, node.sectors()), ...stamps]).copy(bytes, ST_SIZE_AT);
  memory.write(at, bytes);
}

function statx(
  thread: Thread,
  folder: number,
  given: string | undefined,
  flags: number,
  _: number,
  at: number,
): void {
  const { kernel } = thread;
  const { node, path } = ofPath(thread, folder, given, flags);
  const { ino, nlink, mode, size } = node;
  const { uid, gid } = ownerOf(kernel, node);
  const fields = [
    ints(STATX_BASIC_STATS, PAGE_BYTES, 0, 0, nlink, uid, gid, mode),
    words(ino, size, node.sectors(), 0),
    ...(["atime", "birthtime", "ctime", "mtime"] as const).map((name) => stampOf(node, name)),
    ...[deviceOf(node), mountOf(kernel, path).device].map((device) =>
      ints(device >> 8, device & 0xff),
    ),
  ];
  thread.memory.write(at, struct(STRUCT_BYTES.statx, ...fields));
}

function statfs({ kernel, memory }: Thread, { path }: Named, at: number): void {
  const { magic, device } = mountOf(kernel, path);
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

function faccessat(thread: Thread, folder: number, given: string, wanted: number, flags = 0): void {
  const { node, path } = ofPath(thread, folder, given, flags);
  checkAccess(thread, node, wanted);
  if (wanted & MAY.WRITE) checkMountWritable(thread, path);
}

function setAttribute(
  thread: Thread,
  call: string,
  file: Named,
  set: (node: FileNode) => void,
): void {
  const { kernel } = thread;
  checkMountWritable(thread, file.path);
  changeDisk(thread, { call, path: file.path, subject: subjectOfFile(file) }, () => {
    if (kernel.owner.failsCall) fail("EIO");
    set(file.node);
    file.node.times.ctime = kernel.owner.wallMs;
  });
  notify(kernel, file, IN.ATTRIB);
}

/** Any user may set the attributes of the device for assertions, to no effect. C++'s SDK calls `fchmod`, and scripts call `touch`. */
const ignoresAttributes = (path: string): boolean => isOfSdk(path);

function chmod(thread: Thread, file: Named, mode: number): void {
  if (ignoresAttributes(file.path)) return;
  if (!actsAsOwner(thread, file.node)) fail("EPERM");
  setAttribute(thread, "chmod", file, (node) => node.chmod(mode & S.IALLUGO));
}

/** As Linux's `chown_ok` and `chgrp_ok`. It is no point for faults, because entry points call it for every file. */
function chown(thread: Thread, { node, path }: Named, givenUid: number, givenGid: number): void {
  if (ignoresAttributes(path)) return;
  const { credentials } = thread.task;
  const old = ownerOf(thread.kernel, node);
  checkMountWritable(thread, path);
  if (givenUid === -1 && givenGid === -1) return;
  const [uid, gid] = [
    givenUid === -1 ? old.uid : givenUid >>> 0,
    givenGid === -1 ? old.gid : givenGid >>> 0,
  ];
  const staysOwn =
    old.uid === credentials.uid.effective &&
    uid === old.uid &&
    (gid === old.gid || isInGroup(credentials, gid));
  if (!staysOwn && !isCapable(credentials, CAP.CHOWN)) fail("EPERM");
  node.uid = uid;
  node.gid = gid;
  if (!node.isDirectory) node.mode &= ~(S.ISUID | S.ISGID);
}

/** One of the two times of utimensat(2), in ns since 1970. */
function timeIn(given: Buffer, at: number, unitNs: number): bigint | keyof typeof UTIME {
  const fraction = wordAt(given, at + 8);
  if (unitNs === 1 && fraction === UTIME.NOW) return "NOW";
  if (unitNs === 1 && fraction === UTIME.OMIT) return "OMIT";
  if (fraction < 0 || fraction * unitNs >= NS.perSecond) fail("EINVAL");
  return given.readBigInt64LE(at) * NS.perSecond + BigInt(fraction * unitNs);
}

function setTimes(thread: Thread, file: Named, at: number, unitNs: number): void {
  if (ignoresAttributes(file.path)) return;
  const given = at === 0 ? null : thread.memory.read(at, 32);
  const atime = given === null ? "NOW" : timeIn(given, 0, unitNs);
  const mtime = given === null ? "NOW" : timeIn(given, 16, unitNs);
  if (!actsAsOwner(thread, file.node)) {
    if (atime !== "NOW" || mtime !== "NOW") fail("EPERM");
    checkAccess(thread, file.node, MAY.WRITE);
  }
  setAttribute(thread, "utimes", file, (node) => {
    for (const [name, time] of [
      ["atime", atime],
      ["mtime", mtime],
    ] as const) {
      if (time === "OMIT") continue;
      node.times[name] = time === "NOW" ? thread.kernel.owner.wallMs : msOf(time);
      if (time !== "NOW") node.exactTimes = { ...node.exactTimes, [name]: time };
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

const { SYMLINK_NOFOLLOW, EMPTY_PATH } = AT;
const OF_PATH = { SYMLINK_NOFOLLOW, EMPTY_PATH } as const;
const PATH_FLAGS = flagsOf("AT_", OF_PATH);
/** The last three only matter for automounts and network file systems. */
const STAT_FLAGS = flagsOf("AT_", {
  ...OF_PATH,
  NO_AUTOMOUNT: 0x800,
  STATX_FORCE_SYNC: 0x2000,
  STATX_DONT_SYNC: 0x4000,
});
const ACCESS = flagsOf("", { R_OK: MAY.READ, W_OK: MAY.WRITE, X_OK: MAY.EXEC });
const ACCESS_FLAGS = flagsOf("AT_", { ...OF_PATH, EACCESS: 0x200 });

export const ATTRIBUTE_CALLS: Calls = {
  stat: full([PATH, ADDRESS], (thread, path, at) => stat(thread, ofName(thread, path), at)),
  lstat: full([PATH, ADDRESS], (thread, path, at) =>
    stat(thread, ofName(thread, path, AT.SYMLINK_NOFOLLOW), at),
  ),
  fstat: full([FILE_OR_PATH, ADDRESS], (thread, file, at) =>
    stat(thread, fileOfOpen(thread, file), at),
  ),
  newfstatat: full(
    [FOLDER, optional(PATH), ADDRESS, STAT_FLAGS],
    (thread, folder, path, at, flags) => stat(thread, ofPath(thread, folder, path, flags), at),
  ),
  statx: full([FOLDER, optional(PATH), STAT_FLAGS, INT, ADDRESS], statx),
  statfs: partial(
    [PATH, ADDRESS],
    (thread, path, at) => statfs(thread, ofName(thread, path), at),
    HALF_FREE,
  ),
  fstatfs: partial(
    [FILE_OR_PATH, ADDRESS],
    (thread, file, at) => statfs(thread, fileOfOpen(thread, file), at),
    HALF_FREE,
  ),
  access: full([PATH, ACCESS], (thread, path, wanted) => faccessat(thread, AT.FDCWD, path, wanted)),
  faccessat: full([FOLDER, PATH, ACCESS], faccessat),
  faccessat2: full([FOLDER, PATH, ACCESS, ACCESS_FLAGS], faccessat),
  chmod: partial(
    [PATH, MODE],
    (thread, path, mode) => chmod(thread, ofName(thread, path), mode),
    DURABLE,
  ),
  fchmod: partial(
    [FILE, MODE],
    (thread, file, mode) => chmod(thread, fileOfOpen(thread, file), mode),
    DURABLE,
  ),
  fchmodat: partial(
    [FOLDER, PATH, MODE],
    (thread, folder, path, mode) => chmod(thread, ofPath(thread, folder, path), mode),
    DURABLE,
  ),
  chown: partial(
    [PATH, INT, INT],
    (thread, path, uid, gid) => chown(thread, ofName(thread, path), uid, gid),
    DURABLE,
  ),
  lchown: partial(
    [PATH, INT, INT],
    (thread, path, uid, gid) => chown(thread, ofName(thread, path, AT.SYMLINK_NOFOLLOW), uid, gid),
    DURABLE,
  ),
  fchown: partial(
    [FILE, INT, INT],
    (thread, file, uid, gid) => chown(thread, fileOfOpen(thread, file), uid, gid),
    DURABLE,
  ),
  fchownat: partial(
    [FOLDER, PATH, INT, INT, PATH_FLAGS],
    (thread, folder, path, uid, gid, flags) =>
      chown(thread, ofPath(thread, folder, path, flags), uid, gid),
    DURABLE,
  ),
  utimes: partial(
    [PATH, ADDRESS],
    (thread, path, at) => setTimes(thread, ofName(thread, path), at, TIMEVAL_NS),
    DURABLE,
  ),
  utimensat: partial(
    [FOLDER, optional(PATH), ADDRESS, PATH_FLAGS],
    (thread, folder, path, at, flags) =>
      setTimes(
        thread,
        ofPath(thread, folder, path, path === undefined ? AT.EMPTY_PATH : flags),
        at,
        1,
      ),
    DURABLE,
  ),
  umask: full([MODE], umask),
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
