/** The calls that move data from one descriptor to another, without a buffer of the program. */

import { E, fail, O, POLL, words } from "../abi/index.js";
import {
  type Calls,
  type Description,
  full,
  partial,
  type Result,
  type Thread,
} from "../kernel/index.js";
import { DiskFile, PipeEnd, Seekable } from "../vfs/index.js";
import { ADDRESS, flagsOf, LONG, READABLE, WRITABLE } from "./kinds.js";
import { writeAll } from "./read-write.js";

/** The most that one step moves. A caller must expect a short count anyway. */
const STEP_BYTES = 1 << 20;
const SPLICE_F = { MOVE: 1, NONBLOCK: 2, MORE: 4, GIFT: 8 } as const;

/** A place in a file: an offset in the caller's memory, or else the file's own position. */
interface Cursor {
  readonly start: number;
  /** Stores that so many bytes were moved since the start. */
  advance(count: number): void;
}

function cursorOf({ memory }: Thread, file: Seekable, offsetAt: number): Cursor {
  const start = offsetAt === 0 ? file.position : memory.word(offsetAt);
  if (start < 0) fail("EINVAL");
  return {
    start,
    advance(count) {
      if (offsetAt === 0) file.position = start + count;
      else memory.write(offsetAt, words(start + count));
    },
  };
}

function sendfile(
  thread: Thread,
  to: Description,
  from: Description,
  offsetAt: number,
  size: number,
): Result {
  if (!(from instanceof Seekable) || to.flags & O.APPEND || size < 0) fail("EINVAL");
  const { start, advance } = cursorOf(thread, from, offsetAt);
  if (to instanceof DiskFile) {
    const written = to.writeAt(thread, from.readAt(size, start), null);
    advance(written.count);
    return to.afterWrite(thread, written);
  }
  return writeAll(thread, to, size, (done) => {
    const count = to.write(from.readAt(Math.min(size - done, STEP_BYTES), start + done));
    advance(done + (count ?? 0));
    return count;
  });
}

/** Faults and stories see it as a `write`. See copy_file_range(2). */
function copyFileRange(
  thread: Thread,
  from: Description,
  fromAt: number,
  to: Description,
  toAt: number,
  size: number,
): Result {
  if (from instanceof Seekable && from.node.isDirectory) fail("EISDIR");
  if (!(from instanceof Seekable && to instanceof Seekable) || size < 0) fail("EINVAL");
  // The files of /proc are on another file system.
  if (!(from instanceof DiskFile && to instanceof DiskFile)) fail("EXDEV");
  if (to.flags & O.APPEND) fail("EBADF");
  const [source, target] = [cursorOf(thread, from, fromAt), cursorOf(thread, to, toAt)];
  const count = Math.min(size, from.node.size - source.start);
  if (from.node === to.node && Math.abs(source.start - target.start) < count) fail("EINVAL");
  const bytes = from.readAt(Math.min(size, STEP_BYTES), source.start);
  const written = to.writeAt(thread, bytes, target.start);
  source.advance(written.count);
  target.advance(written.count);
  return to.afterWrite(thread, written);
}

/** Each of these two moves what it can. Null means "not now". */
type Step = () => number | null;

function intoPipe(thread: Thread, from: Description, at: number, to: PipeEnd, size: number): Step {
  const cursor = from instanceof Seekable ? cursorOf(thread, from, at) : null;
  return () => {
    if (!to.pipe.has("isReadable")) fail("EPIPE");
    if (!(to.poll() & POLL.OUT)) return null;
    const wanted = Math.min(size, to.pipe.room);
    const bytes =
      cursor !== null && from instanceof Seekable
        ? from.readAt(wanted, cursor.start)
        : from.read(wanted, thread);
    if (bytes === null) return null;
    cursor?.advance(bytes.length);
    return to.write(bytes);
  };
}

function outOfPipe(thread: Thread, from: PipeEnd, to: Description, at: number, size: number): Step {
  const write = (bytes: Buffer): number | null => {
    if (!(to instanceof DiskFile)) return to.write(bytes);
    const cursor = cursorOf(thread, to, at);
    const { count } = to.writeAt(thread, bytes, cursor.start);
    cursor.advance(count);
    return count;
  };
  return () => {
    if (from.unreadBytes === 0) return from.read(size) && 0;
    // What the other side does not take must stay in the pipe.
    const count = write(from.pipe.bytes.subarray(0, size));
    if (count !== null) from.read(count);
    return count;
  };
}

/** See splice(2). */
function splice(
  thread: Thread,
  from: Description,
  fromAt: number,
  to: Description,
  toAt: number,
  size: number,
  flags: number,
): Result {
  const { kernel } = thread;
  if (size === 0) return 0;
  if ((fromAt !== 0 && !(from instanceof Seekable)) || (toAt !== 0 && !(to instanceof Seekable)))
    fail("ESPIPE");
  // The sync would need a second wait. Programs take this error to mean that they must read and write.
  if (to.flags & (O.APPEND | O.DSYNC) || size < 0) fail("EINVAL");
  if (from instanceof PipeEnd && to instanceof PipeEnd && from.pipe === to.pipe) fail("EINVAL");
  let step: Step;
  if (from instanceof PipeEnd) step = outOfPipe(thread, from, to, toAt, size);
  else if (to instanceof PipeEnd) step = intoPipe(thread, from, fromAt, to, size);
  else fail("EINVAL");
  const waits = !(flags & SPLICE_F.NONBLOCK) && !((from.flags | to.flags) & O.NONBLOCK);
  // A size of 0 ends the wait with the first step that moves anything.
  return {
    ...writeAll(thread, to, 0, step),
    queues: [from, to],
    deadline: waits ? kernel.now + Math.min(from.timeouts.read, to.timeouts.write) : 0,
    timeout: -E.EAGAIN,
  };
}

export const TRANSFER_CALLS: Calls = {
  sendfile: full([WRITABLE, READABLE, ADDRESS, LONG], sendfile),
  copy_file_range: partial(
    [READABLE, ADDRESS, WRITABLE, ADDRESS, LONG, flagsOf("", {})],
    copyFileRange,
    "It copies at most 1 MB at a time, and shares no blocks",
  ),
  splice: partial(
    [READABLE, ADDRESS, WRITABLE, ADDRESS, LONG, flagsOf("SPLICE_F_", SPLICE_F)],
    splice,
    "A file with `O_DSYNC` gives EINVAL",
  ),
};
