/** Each change of the disk passes through here, so that faults and the sweep see it as they see those of Node and Go. */
import { basename } from "node:path";
import {
  endOfPage,
  isScratch,
  type OpenFile,
  type Range,
  syncBeginsAt,
  TooMuchCopied,
} from "../../files/index.js";
import { fail } from "../abi/index.js";
import type { Kernel, Named, Thread, Wait } from "../kernel/index.js";
import { noteSharedChange } from "./shared-volumes.js";

/** How a fault or a story names a file. Its folder would depend on the machine. */
export const subjectOfFile = ({ node, path }: Named): string =>
  node.isDirectory ? "folder" : basename(path);

interface Change {
  readonly call: string;
  readonly path: string;
  /** By default, the last part of the path. */
  readonly subject?: string;
  /** The paths whose names it adds or removes. */
  readonly names?: readonly string[];
  readonly crossesPages?: () => boolean;
}

/** These change no name and no content. Many entry points set the mode of a volume that they never use. */
const KEEPS_CONTENT = /^(?:fsync|fdatasync|chmod|utimes)$/;

/** Makes a change, unless a fault ends the line just before it or lets it fail. */
export function changeDisk<Value>(
  { kernel, task }: Thread,
  { call, path, subject = basename(path), names = [], crossesPages }: Change,
  make: () => Value,
): Value {
  const { owner } = kernel;
  for (const name of names) noteSharedChange(kernel, name, true);
  if (names.length === 0 && !KEEPS_CONTENT.test(call)) noteSharedChange(kernel, path, false);
  // Nobody gets this error, because the line has ended.
  if (!isScratch(path) && !owner.survives(call, subject, undefined, crossesPages)) fail("EINTR");
  owner.umask = task.umask;
  try {
    return withinCopyLimit(kernel, make);
  } finally {
    owner.failsCall = false;
  }
}

/** Calls a function that may copy real files to the disk. */
export function withinCopyLimit<Value>(kernel: Kernel, copy: () => Value): Value {
  try {
    return copy();
  } catch (error) {
    if (!(error instanceof TooMuchCopied)) throw error;
    kernel.giveUp(`reached a limit with ${error.message}`);
    return fail("ENOSPC");
  }
}

/** A file, or the part of it that a call syncs. */
export interface Synced {
  readonly file: OpenFile;
  readonly range?: Range;
}

/**
 * A sync takes the time of the host's disk, while other threads run. It does not cover what they write meanwhile.
 *
 * @param parts - the first one names the call
 * @param result - of the call, if it succeeds
 */
export function syncFiles(
  thread: Thread,
  call: "fsync" | "fdatasync",
  parts: readonly [Synced, ...Synced[]],
  result = 0,
): Wait {
  const { kernel } = thread;
  const { owner, disk } = kernel;
  const [{ file: first }] = parts;
  const { path, inode } = first;
  const subject = subjectOfFile(first);
  const micros = syncBeginsAt(owner, () => subject) - owner.run.at + disk.latency(true);
  const deadline = kernel.now + micros * 1_000;
  const crossesPages = (): boolean => inode !== null && inode.size > endOfPage(inode.durable.size);
  const syncs = parts.map(({ file, range }) => disk.beginSync(file, call, range));
  const attempt = (): number | null => {
    if (kernel.now < deadline) return null;
    changeDisk(thread, { call, path, subject, crossesPages }, () => {
      for (const sync of syncs) {
        // Another line may have the same open file.
        sync.file.owner = owner;
        disk.endSync(sync);
      }
    });
    return result;
  };
  return { attempt, deadline, signals: "defer" };
}
