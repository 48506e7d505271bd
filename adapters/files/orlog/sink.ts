import {
  closeSync,
  constants,
  fchmodSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  statSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { isTornLine } from "../../../core/kernel/index.js";
import { openFile } from "../../../sim/cache/index.js";
import { lockFile } from "./lock.js";
import { followLinks } from "./paths.js";

/** Where the bytes of a log go. Every method may throw an error of the operating system. */
export interface LogSink {
  /** Appends bytes. Returns how many were taken, which may be fewer. */
  write(bytes: Uint8Array): number;
  /** Makes written bytes survive a power loss. */
  sync(): void;
  /** As `sync`, without blocking the event loop. `sync` is used where this is missing. */
  syncLater?(): Promise<void>;
  /** Cuts the file to this many bytes. */
  truncate(bytes: number): void;
  /** Removes a new file whose header could not be written, so that the next start finds none. */
  discard?(): void;
  close(): void;
}

/** What to do about a file that exists. */
export type IfExists = "refuse" | "overwrite" | "append";

/**
 * Opens a file for a log and locks it against other writers.
 *
 * The file is written in place, not replaced by a finished copy, so that a log can be read while it
 * grows. Overwriting a log therefore loses the old one at once. A file without a whole header is what
 * a failed start leaves; it counts as missing. Links are followed, and pipes and terminals are written into.
 *
 * @param locked - false leaves the lock out
 * @param isPrivate - only the owner may read the file (mode 0600), also if it exists
 * @throws the operating system's error, or one with the code `LOCKED`
 */
export function openSink(
  path: string,
  ifExists: IfExists,
  locked = true,
  isPrivate = false,
): LogSink {
  const { descriptor, close } = openExclusively(path, ifExists, locked, isPrivate);
  const stat = fstatSync(descriptor);
  const regular = stat.isFile();
  let position = ifExists === "append" ? stat.size : 0;
  // A new file is safe only when its name in the folder is.
  if (regular && ifExists !== "append") syncFolder(dirname(followLinks(path)));
  return {
    write(bytes) {
      const written = writeSync(descriptor, bytes, 0, bytes.length, regular ? position : null);
      position += written;
      return written;
    },
    sync() {
      // Pipes and devices cannot be synced, and report an error.
      if (regular) fdatasyncSync(descriptor);
    },
    async syncLater() {
      if (regular) await fdatasyncLater(descriptor);
    },
    truncate(bytes) {
      if (!regular) return;
      ftruncateSync(descriptor, bytes);
      position = bytes;
    },
    discard() {
      if (regular && ifExists !== "append") unlinkSync(followLinks(path));
    },
    close,
  };
}

const fdatasyncLater = promisify(fdatasync);

interface OpenFile {
  readonly descriptor: number;
  /** Closes and unlocks it. */
  close(): void;
}

/** Opens a file and locks it. Unless it is continued, it is emptied. */
function openExclusively(
  path: string,
  ifExists: IfExists,
  locked: boolean,
  isPrivate: boolean,
): OpenFile {
  for (;;) {
    const descriptor = openLog(path, ifExists, isPrivate ? 0o600 : 0o644);
    let unlock = (): void => {};
    const close = (): void => {
      unlock();
      closeSync(descriptor);
    };
    try {
      if (!fstatSync(descriptor).isFile()) return { descriptor, close };
      if (locked) unlock = lockFile(path, descriptor);
      // A writer that failed to start removes its file, perhaps between our open and our lock.
      if (fstatSync(descriptor).nlink === 0 && !isAt(path, descriptor)) {
        close();
        continue;
      }
      if (ifExists === "refuse" && !isUnstarted(descriptor)) throw fileExists();
      if (isPrivate) makePrivate(descriptor);
      if (ifExists !== "append") empty(descriptor);
      return { descriptor, close };
    } catch (error) {
      close();
      throw error;
    }
  }
}

function openLog(path: string, ifExists: IfExists, mode: number): number {
  if (ifExists === "append") return openSync(path, "r+");
  const status = statSync(path, { throwIfNoEntry: false });
  if (ifExists === "refuse" && status?.isBlockDevice() === true) throw fileExists();
  // A pipe that is also opened for reading would not wait for its reader.
  if (status !== undefined && !status.isFile()) return openSync(path, constants.O_WRONLY);
  return openSync(path, constants.O_RDWR | constants.O_CREAT, mode);
}

function makePrivate(descriptor: number): void {
  try {
    fchmodSync(descriptor, 0o600);
  } catch {
    // Some file systems have no modes, and only the owner of a file may change them.
  }
}

/** A deleted file can still have a path, such as `/dev/fd/3`. */
function isAt(path: string, descriptor: number): boolean {
  return statSync(path, { throwIfNoEntry: false })?.ino === fstatSync(descriptor).ino;
}

/** Writes the first byte again before it gives up the content, so that a file which takes no bytes keeps its old ones. */
function empty(descriptor: number): void {
  const first = Buffer.alloc(1);
  if (readSync(descriptor, first, 0, 1, 0) === 1) writeSync(descriptor, first, 0, 1, 0);
  ftruncateSync(descriptor, 0);
}

function fileExists(): Error {
  return Object.assign(new Error("the file exists"), { code: "EEXIST" });
}

/** True if a file holds no more than the beginning of a header. */
function isUnstarted(descriptor: number): boolean {
  const start = Buffer.alloc(64 * 1024);
  const length = readSync(descriptor, start, 0, start.length, 0);
  const text = start.toString("latin1", 0, length);
  return !text.includes("\n") && isTornLine(null, text);
}

/** Makes the names in a folder survive a power loss. */
export function syncFolder(path: string): void {
  try {
    using file = openFile(path);
    fsyncSync(file.fd);
  } catch {
    // Some systems cannot sync a folder. They keep the name in another way, or not at all.
  }
}
