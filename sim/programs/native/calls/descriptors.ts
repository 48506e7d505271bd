import { bigWord, E, fail, ints, O, PAGE_BYTES, POLL, RLIMIT, SI, SIG } from "../abi/index.js";
import {
  type Calls,
  closeDescriptor,
  Description,
  described,
  descriptorOf,
  full,
  install,
  limitOf,
  partial,
  type Result,
  sendSignal,
  signalInfo,
  type Thread,
} from "../kernel/index.js";
import { describeInterface, Socket } from "../sockets/index.js";
import { Output, PIPE_BYTES, Pipe, PipeEnd, Terminal } from "../vfs/index.js";
import { ADDRESS, FD, FILE, flagsOf, INT, LONG, OF_NEW_DESCRIPTOR, UNSIGNED } from "./kinds.js";
import { flock, lockRange } from "./locks.js";

const F = {
  DUPFD: 0,
  GETFD: 1,
  SETFD: 2,
  GETFL: 3,
  SETFL: 4,
  GETLK: 5,
  SETLK: 6,
  SETLKW: 7,
  SETOWN: 8,
  GETOWN: 9,
  OFD_GETLK: 36,
  OFD_SETLK: 37,
  OFD_SETLKW: 38,
  DUPFD_CLOEXEC: 1030,
  SETPIPE_SZ: 1031,
  GETPIPE_SZ: 1032,
  SET_RW_HINT: 1036,
} as const;
const FIO = { NREAD: 0x541b, NBIO: 0x5421, NCLEX: 0x5450, CLEX: 0x5451, ASYNC: 0x5452 } as const;
/** They ask whether a descriptor is a terminal, a file can be cloned or has attributes, or a network card has counters. */
const NOT_HERE = {
  TCGETS: 0x5401,
  TIOCGPGRP: 0x540f,
  TIOCGWINSZ: 0x5413,
  TCGETS2: 0x802c542a,
  SIOCETHTOOL: 0x8946,
  FICLONE: 0x40049409,
  FS_IOC_GETFLAGS: 0x80086601,
  // MySQL asks each file for the atomic writes of Fusion-io.
  DFS_IOCTL_ATOMIC_WRITE_SET: 0x40049502,
};
const SETTABLE = O.APPEND | O.NONBLOCK | O.ASYNC | O.DIRECT | O.NOATIME;
/** No process shares its descriptors here, so `UNSHARE` has nothing to do. */
const CLOSE_RANGE = { UNSHARE: 2, CLOEXEC: 4 } as const;
/** The default of /proc/sys/fs/pipe-max-size. */
const PIPE_BYTES_MAX = 1 << 20;
const EFD_SEMAPHORE = 1;
const EVENT_COUNT_MAX = 2n ** 64n - 2n;

/** See eventfd(2). */
class EventCounter extends Description {
  override readonly isOfHost = true;
  constructor(
    private count: bigint,
    private readonly isSemaphore: boolean,
  ) {
    super();
  }

  override poll(): number {
    return (this.count > 0n ? POLL.IN : 0) | (this.count < EVENT_COUNT_MAX ? POLL.OUT : 0);
  }

  override read(size: number): Buffer | null {
    if (size < 8) fail("EINVAL");
    if (this.count === 0n) return null;
    const taken = this.isSemaphore ? 1n : this.count;
    this.count -= taken;
    this.changed();
    return bigWord(taken);
  }

  override write(bytes: Buffer): number | null {
    const added = bytes.length === 8 ? bytes.readBigUInt64LE() : fail("EINVAL");
    if (added > EVENT_COUNT_MAX) fail("EINVAL");
    if (this.count + added > EVENT_COUNT_MAX) return null;
    this.count += added;
    this.changed();
    return 8;
  }
}

const eventfd = (thread: Thread, count: number, flags = 0): number =>
  install(thread, new EventCounter(BigInt(count), (flags & EFD_SEMAPHORE) !== 0), flags);

function pipe(thread: Thread, at: number, flags = 0): void {
  const buffer = new Pipe();
  thread.memory.write(
    at,
    ints(
      ...[O.RDONLY, O.WRONLY].map((access) => install(thread, new PipeEnd(buffer, access), flags)),
    ),
  );
}

function dup2(thread: Thread, from: number, to: number, flags = 0): number {
  const { task } = thread;
  const description = described(thread, from);
  if (to < 0 || to >= limitOf(task, RLIMIT.NOFILE)[0]) fail("EBADF");
  if (from === to) return to;
  if (task.descriptors.has(to)) closeDescriptor(task, to);
  return install(thread, description, flags & O.CLOEXEC, to);
}

function closeRange({ task }: Thread, from: number, to: number, flags: number): void {
  if (from > to) fail("EINVAL");
  for (const [fd, descriptor] of task.descriptors) {
    if (fd < from || fd > to) continue;
    if (flags & CLOSE_RANGE.CLOEXEC) descriptor.closesOnExec = true;
    else closeDescriptor(task, fd);
  }
}

function setFlags(thread: Thread, fd: number, which: number, values: number): void {
  const description = described(thread, fd);
  description.flags = (description.flags & ~which) | (values & which);
}

function setCloseOnExec(thread: Thread, fd: number, closes: boolean): void {
  descriptorOf(thread, fd).closesOnExec = closes;
}

function setSignalOwner(thread: Thread, fd: number, pid: number): void {
  const description = described(thread, fd);
  const signal = (): void => {
    const task = thread.kernel.tasks.get(description.signalOwner);
    if (
      task &&
      description.references > 0 &&
      description.flags & O.ASYNC &&
      description.poll() & POLL.IN
    )
      sendSignal(task, signalInfo(SIG.SIGIO, SI.KERNEL));
  };
  if (description.signalOwner === 0) description.watchers.add(signal);
  description.signalOwner = pid | 0;
}

function pipeSizeOf(thread: Thread, fd: number): number {
  const end = described(thread, fd);
  if (end instanceof PipeEnd) return end.pipe.capacity;
  return end instanceof Output ? PIPE_BYTES : fail("EBADF");
}

/** As Linux's `pipe_set_size`. */
function resizePipe(thread: Thread, fd: number, size: number): number {
  const end = described(thread, fd);
  if (!(end instanceof PipeEnd)) return pipeSizeOf(thread, fd);
  if ((size | 0) < 0) fail("EINVAL");
  const capacity = 2 ** Math.ceil(Math.log2(Math.max(size | 0, PAGE_BYTES)));
  if (capacity > PIPE_BYTES_MAX) fail("EPERM");
  if (capacity < end.unreadBytes) fail("EBUSY");
  end.pipe.capacity = capacity;
  end.pipe.changed();
  return capacity;
}

function duplicate(thread: Thread, fd: number, given: number, flags = 0): number {
  const lowest = given >>> 0;
  if (lowest > 0 && lowest >= limitOf(thread.task, RLIMIT.NOFILE)[0]) fail("EINVAL");
  return install(thread, described(thread, fd), flags, lowest);
}

type Commands = Readonly<Record<number, (thread: Thread, fd: number, argument: number) => Result>>;

const FCNTL: Commands = {
  [F.DUPFD]: duplicate,
  [F.DUPFD_CLOEXEC]: (thread, fd, lowest) => duplicate(thread, fd, lowest, O.CLOEXEC),
  [F.GETFD]: (thread, fd) => Number(descriptorOf(thread, fd).closesOnExec),
  [F.SETFD]: (thread, fd, flags) => setCloseOnExec(thread, fd, (flags & 1) !== 0),
  [F.GETFL]: (thread, fd) => described(thread, fd).flags,
  [F.SETFL]: (thread, fd, flags) => setFlags(thread, fd, SETTABLE, flags),
  [F.GETLK]: (thread, fd, at) => lockRange(thread, fd, at, "get", "posix"),
  [F.SETLK]: (thread, fd, at) => lockRange(thread, fd, at, "set", "posix"),
  [F.SETLKW]: (thread, fd, at) => lockRange(thread, fd, at, "wait", "posix"),
  [F.OFD_GETLK]: (thread, fd, at) => lockRange(thread, fd, at, "get", "ofd"),
  [F.OFD_SETLK]: (thread, fd, at) => lockRange(thread, fd, at, "set", "ofd"),
  [F.OFD_SETLKW]: (thread, fd, at) => lockRange(thread, fd, at, "wait", "ofd"),
  [F.SETOWN]: setSignalOwner,
  [F.GETOWN]: (thread, fd) => described(thread, fd).signalOwner,
  [F.SETPIPE_SZ]: resizePipe,
  [F.GETPIPE_SZ]: pipeSizeOf,
  [F.SET_RW_HINT]: () => 0,
};

function fcntl(thread: Thread, fd: number, command: number, argument: number): Result {
  return (FCNTL[command] ?? thread.kernel.refuse(`fcntl ${command}`, "EINVAL"))(
    thread,
    fd,
    argument,
  );
}

const IOCTL: Commands = {
  [FIO.NREAD]: (thread, fd, at) => thread.memory.write(at, ints(described(thread, fd).unreadBytes)),
  [FIO.NBIO]: (thread, fd, at) =>
    setFlags(thread, fd, O.NONBLOCK, thread.memory.int(at) ? O.NONBLOCK : 0),
  [FIO.ASYNC]: (thread, fd, at) =>
    setFlags(thread, fd, O.ASYNC, thread.memory.int(at) ? O.ASYNC : 0),
  [FIO.CLEX]: (thread, fd) => setCloseOnExec(thread, fd, true),
  [FIO.NCLEX]: (thread, fd) => setCloseOnExec(thread, fd, false),
};

function ioctl(thread: Thread, fd: number, request: number, at: number): Result {
  const file = described(thread, fd);
  if (file instanceof Socket && describeInterface(thread, request, at)) return 0;
  if (file instanceof Terminal && file.control(thread, request, at)) return 0;
  if (Object.values(NOT_HERE).includes(request)) return -E.ENOTTY;
  return (IOCTL[request] ?? thread.kernel.refuse(`ioctl 0x${request.toString(16)}`, "ENOTTY"))(
    thread,
    fd,
    at,
  );
}

export const DESCRIPTOR_CALLS: Calls = {
  close: full([FD], ({ task }, fd) => closeDescriptor(task, fd)),
  close_range: full([UNSIGNED, UNSIGNED, flagsOf("CLOSE_RANGE_", CLOSE_RANGE)], closeRange),
  dup: full([FD], (thread, fd) => duplicate(thread, fd, 0)),
  dup2: full([FD, INT], dup2),
  dup3: full([FD, INT, flagsOf("O_", { CLOEXEC: O.CLOEXEC })], (thread, from, to, flags) =>
    from === to ? fail("EINVAL") : dup2(thread, from, to, flags),
  ),
  pipe: full([ADDRESS], pipe),
  pipe2: full([ADDRESS, flagsOf("O_", OF_NEW_DESCRIPTOR)], pipe),
  eventfd: full([UNSIGNED], eventfd),
  eventfd2: full(
    [UNSIGNED, flagsOf("EFD_", { ...OF_NEW_DESCRIPTOR, SEMAPHORE: EFD_SEMAPHORE })],
    eventfd,
  ),
  flock: full([FILE, INT], flock),
  fcntl: partial(
    [FD, INT, LONG],
    fcntl,
    "Leases, seals and `F_NOTIFY` are refused. A deadlock of locks waits for ever, which is harsher than EDEADLK",
  ),
  ioctl: partial(
    [FD, UNSIGNED, ADDRESS],
    ioctl,
    "Only `FIO…` and the questions about interfaces. Nothing is a terminal",
  ),
};
