/** The constants that several subjects need. `O.CREAT` is Linux's `O_CREAT`, and so on. */
import { constants } from "node:os";
import { CPU } from "../cpu/index.js";

export const SIG = constants.signals;
export const PAGE_BYTES = 4096;

export const O = {
  RDONLY: 0,
  WRONLY: 1,
  RDWR: 2,
  ACCMODE: 3,
  CREAT: 0x40,
  EXCL: 0x80,
  NOCTTY: 0x100,
  TRUNC: 0x200,
  APPEND: 0x400,
  NONBLOCK: 0x800,
  DSYNC: 0x1000,
  SYNC: 0x10_1000,
  ASYNC: 0x2000,
  ...CPU.abi.openFlags,
  NOATIME: 0x40000,
  CLOEXEC: 0x80000,
  PATH: 0x200000,
  TMPFILE: 0x400000,
} as const;

export const AT = {
  FDCWD: -100,
  SYMLINK_NOFOLLOW: 0x100,
  REMOVEDIR: 0x200,
  SYMLINK_FOLLOW: 0x400,
  EMPTY_PATH: 0x1000,
} as const;

export const S = {
  IFMT: 0o170000,
  IFSOCK: 0o140000,
  IFLNK: 0o120000,
  IFREG: 0o100000,
  IFDIR: 0o40000,
  IFCHR: 0o20000,
  IFIFO: 0o10000,
  ISUID: 0o4000,
  ISGID: 0o2000,
  ISVTX: 0o1000,
  IALLUGO: 0o7777,
} as const;

export const MAY = { EXEC: 1, WRITE: 2, READ: 4 } as const;
export const SEEK = { SET: 0, CUR: 1, END: 2, DATA: 3, HOLE: 4 } as const;

export const POLL = {
  IN: 1,
  PRI: 2,
  OUT: 4,
  ERR: 8,
  HUP: 0x10,
  NVAL: 0x20,
  RDNORM: 0x40,
  WRNORM: 0x100,
  RDHUP: 0x2000,
} as const;

export const PROT = { READ: 1, WRITE: 2, EXEC: 4 } as const;

export const MAP = {
  SHARED: 1,
  PRIVATE: 2,
  FIXED: 0x10,
  ANONYMOUS: 0x20,
  LOCKED: 0x2000,
  POPULATE: 0x8000,
  SYNC: 0x80000,
  FIXED_NOREPLACE: 0x100000,
} as const;

export const CLONE = {
  SIGNAL: 0xff,
  VM: 0x100,
  FS: 0x200,
  FILES: 0x400,
  SIGHAND: 0x800,
  PIDFD: 0x1000,
  VFORK: 0x4000,
  PARENT: 0x8000,
  THREAD: 0x10000,
  SYSVSEM: 0x40000,
  SETTLS: 0x80000,
  PARENT_SETTID: 0x100000,
  CHILD_CLEARTID: 0x200000,
  DETACHED: 0x400000,
  UNTRACED: 0x800000,
  CHILD_SETTID: 0x1000000,
} as const;

export const SA = {
  NOCLDWAIT: 2,
  RESTART: 0x1000_0000,
  NODEFER: 0x4000_0000,
  RESETHAND: 0x8000_0000,
} as const;

/** Values of `si_code`. */
export const SI = { USER: 0, KERNEL: 0x80, TIMER: -2, TKILL: -6 } as const;

export const RLIMIT = { DATA: 2, STACK: 3, CORE: 4, NPROC: 6, NOFILE: 7, COUNT: 16 } as const;

export const AF = { UNSPEC: 0, UNIX: 1, INET: 2, INET6: 10, NETLINK: 16 } as const;
export const SOCK = { STREAM: 1, DGRAM: 2, SEQPACKET: 5, TYPE_MASK: 0xf } as const;
