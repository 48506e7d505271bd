/** Numbers of linux/amd64. Node's own are those of the system that the simulation runs on. */

export const ERRNO = {
  ESRCH: 3,
  EIO: 5,
  EAGAIN: 11,
  EINVAL: 22,
  EPIPE: 32,
  EDESTADDRREQ: 89,
  EMSGSIZE: 90,
  EADDRINUSE: 98,
  EADDRNOTAVAIL: 99,
  ENETUNREACH: 101,
  ECONNRESET: 104,
  ETIMEDOUT: 110,
  ECONNREFUSED: 111,
} as const;

/** By their numbers. */
export const SIGNALS: readonly string[] =
  `0 HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM
  STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS`
    .split(/\s+/)
    .map((name) => `SIG${name}`);

/** `O_SYNC` includes `O_DSYNC`. */
export const OPEN_FLAGS = {
  O_WRONLY: 0x1,
  O_RDWR: 0x2,
  O_CREAT: 0x40,
  O_EXCL: 0x80,
  O_TRUNC: 0x200,
  O_APPEND: 0x400,
  O_DSYNC: 0x1000,
  O_DIRECTORY: 0x10000,
  O_NOFOLLOW: 0x20000,
} as const;

export const LOCK = { exclusive: 2, dontWait: 4, unlock: 8 } as const;

/** Go takes the errno of a failed file call from `code`. */
export const failure = (code: string): Error => Object.assign(new Error(code), { code });
