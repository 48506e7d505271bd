import { E, fail, O, SEEK, SI, SIG } from "../abi/index.js";
import {
  absent,
  blocking,
  type Calls,
  type Description,
  full,
  guarded,
  partial,
  type Result,
  sendSignal,
  signalInfo,
  type Thread,
  type Wait,
} from "../kernel/index.js";
import { Device, DiskFile, Seekable } from "../vfs/index.js";
import { type Buffers, buffersAt, gather, scatter, sizeOf } from "./buffers.js";
import {
  ADDRESS,
  anyFlags,
  FILE,
  INT,
  LONG,
  oneOf,
  READABLE,
  UNSIGNED,
  WRITABLE,
} from "./kinds.js";

const RWF = { HIPRI: 1, DSYNC: 2, SYNC: 4, APPEND: 0x10 } as const;

function read(thread: Thread, description: Description, buffers: Buffers): Result {
  const size = sizeOf(buffers);
  if (size === 0) return 0;
  return blocking(thread, description, "read", () => {
    const bytes = description.read(size, thread);
    return bytes && scatter(thread, buffers, bytes);
  });
}

interface Sending {
  readonly mayWait?: boolean;
  readonly raisesSigpipe?: boolean;
}

/** A blocking write returns only when all is written. @param step - writes some of the bytes after `done` */
export function writeAll(
  thread: Thread,
  description: Description,
  size: number,
  step: (done: number) => number | null,
  { mayWait, raisesSigpipe = true }: Sending = {},
): Wait {
  let done = 0;
  const attempt = (): number | null => {
    do {
      const count = guarded(() => step(done));
      if (count === -E.EPIPE && raisesSigpipe)
        sendSignal(thread, signalInfo(SIG.SIGPIPE, SI.USER, thread.task.pid));
      if (count === null || count <= 0) return count;
      done += count;
    } while (done < size);
    return done;
  };
  return { ...blocking(thread, description, "write", attempt, mayWait), progress: () => done };
}

function write(thread: Thread, description: Description, buffers: Buffers): Result {
  const bytes = gather(thread, buffers);
  if (description instanceof DiskFile)
    return description.afterWrite(thread, description.writeAt(thread, bytes, null));
  return writeAll(thread, description, bytes.length, (done) =>
    description.write(bytes.subarray(done)),
  );
}

function pread(thread: Thread, file: Description, buffers: Buffers, position: number): Result {
  if (position < 0) fail("EINVAL");
  if (file instanceof Device) return read(thread, file, buffers);
  return file instanceof Seekable
    ? scatter(thread, buffers, file.readAt(sizeOf(buffers), position))
    : fail("ESPIPE");
}

/** @param flags - of `open`, for this call alone */
function pwrite(
  thread: Thread,
  file: Description,
  buffers: Buffers,
  position: number | null,
  flags = 0,
): Result {
  if (position !== null && position < 0) fail("EINVAL");
  if (!(file instanceof DiskFile))
    return position === null || file instanceof Device
      ? write(thread, file, buffers)
      : fail("ESPIPE");
  const written = file.writeAt(thread, gather(thread, buffers), position, file.flags | flags);
  return file.afterWrite(thread, written, file.flags | flags);
}

function preadv2(
  thread: Thread,
  file: Description,
  at: number,
  count: number,
  position: number,
  _: number,
  flags: number,
): Result {
  if (flags & ~RWF.HIPRI) fail("EOPNOTSUPP");
  const buffers = buffersAt(thread, at, count);
  return position === -1 ? read(thread, file, buffers) : pread(thread, file, buffers, position);
}

function pwritev2(
  thread: Thread,
  file: Description,
  at: number,
  count: number,
  position: number,
  _: number,
  flags: number,
): Result {
  if (flags & ~(RWF.HIPRI | RWF.DSYNC | RWF.SYNC | RWF.APPEND)) fail("EOPNOTSUPP");
  const asOpen =
    (flags & RWF.SYNC ? O.SYNC : 0) |
    (flags & RWF.DSYNC ? O.DSYNC : 0) |
    (flags & RWF.APPEND ? O.APPEND : 0);
  return pwrite(
    thread,
    file,
    buffersAt(thread, at, count),
    position === -1 ? null : position,
    asOpen,
  );
}

function lseek(_: Thread, file: Description, offset: number, whence: number): number {
  if (file instanceof Device) return 0;
  if (!(file instanceof Seekable)) fail("ESPIPE");
  const { size } = file.node;
  const position = {
    [SEEK.SET]: offset,
    [SEEK.CUR]: file.position + offset,
    [SEEK.END]: size + offset,
    [SEEK.DATA]: offset,
    [SEEK.HOLE]: size,
  }[whence];
  if (whence >= SEEK.DATA && (offset < 0 || offset >= size)) fail("ENXIO");
  if (position === undefined || position < 0) fail("EINVAL");
  const isSearch = whence >= SEEK.DATA && file instanceof DiskFile;
  const found = isSearch ? file.next(whence === SEEK.DATA ? "data" : "hole", offset) : position;
  if (whence === SEEK.DATA && found >= size) fail("ENXIO");
  file.position = found;
  return found;
}

export const READ_WRITE_CALLS: Calls = {
  read: full([READABLE, ADDRESS, LONG], (thread, file, at, size) =>
    read(thread, file, [[at, size]]),
  ),
  readv: full([READABLE, ADDRESS, UNSIGNED], (thread, file, at, count) =>
    read(thread, file, buffersAt(thread, at, count)),
  ),
  pread64: full([READABLE, ADDRESS, LONG, LONG], (thread, file, at, size, position) =>
    pread(thread, file, [[at, size]], position),
  ),
  preadv: full([READABLE, ADDRESS, UNSIGNED, LONG], (thread, file, at, count, position) =>
    pread(thread, file, buffersAt(thread, at, count), position),
  ),
  preadv2: full([READABLE, ADDRESS, UNSIGNED, LONG, INT, anyFlags("RWF_", RWF)], preadv2),
  write: full([WRITABLE, ADDRESS, LONG], (thread, file, at, size) =>
    write(thread, file, [[at, size]]),
  ),
  writev: full([WRITABLE, ADDRESS, UNSIGNED], (thread, file, at, count) =>
    write(thread, file, buffersAt(thread, at, count)),
  ),
  pwrite64: full([WRITABLE, ADDRESS, LONG, LONG], (thread, file, at, size, position) =>
    pwrite(thread, file, [[at, size]], position),
  ),
  pwritev: full([WRITABLE, ADDRESS, UNSIGNED, LONG], (thread, file, at, count, position) =>
    pwrite(thread, file, buffersAt(thread, at, count), position),
  ),
  pwritev2: full([WRITABLE, ADDRESS, UNSIGNED, LONG, INT, anyFlags("RWF_", RWF)], pwritev2),
  lseek: partial(
    [FILE, LONG, oneOf("SEEK_", SEEK)],
    lseek,
    "A real file and a memfd of over 2 GB show no holes",
  ),
  ...absent(
    "io_setup io_uring_setup",
    "ENOSYS",
    "Programs then use ordinary calls, so their asynchronous code is not tested",
  ),
};
