import {
  accessSync,
  type BigIntStats,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { followLinks, writeProblem } from "../../adapters/files/orlog/index.js";
import type { Diagnostic } from "../../core/kernel/index.js";
import {
  forgetTemporary,
  releaseSignals,
  removeTemporary,
  temporary,
} from "../../sim/cache/index.js";
import type { Chunk, Output } from "./kinds.js";

/** The status of what a path or a descriptor leads to; null if it is missing or out of reach. */
export function statusOf(file: string | number): BigIntStats | null {
  try {
    const options = { bigint: true } as const;
    return typeof file === "number" ? fstatSync(file, options) : statSync(file, options);
  } catch {
    return null;
  }
}

export function isSameFile(one: BigIntStats | null, other: BigIntStats | null): boolean {
  return one !== null && other !== null && one.dev === other.dev && one.ino === other.ino;
}

/** The standard output or error of this process if the path leads there, as `/dev/stdout` does. */
export function standardStream(path: string): NodeJS.WriteStream | null {
  const status = statusOf(path);
  if (isSameFile(status, statusOf(1))) return process.stdout;
  return isSameFile(status, statusOf(2)) ? process.stderr : null;
}

/** True for a pipe, a terminal or the like, which has no content to lose. A disk has. */
export function isStream(path: string): boolean {
  const status = statusOf(path);
  return status?.isFIFO() || status?.isCharacterDevice() || standardStream(path) !== null;
}

/** An output that is being written. */
interface Draft {
  write(chunk: Chunk): void;
  /** Fails if the bytes did not reach the disk. */
  finish(): void;
  /** Puts it in its place. */
  publish(): void;
  /** Removes what is left of it. */
  close(): void;
}

/**
 * Writes files, and returns the first problem or null. No file is replaced before all are complete, so a full disk
 * leaves the old ones as they were. Ctrl+C takes effect afterwards, so that it leaves no partial file.
 */
export function writeFiles(outputs: readonly Output[]): Diagnostic | null {
  const drafts = new Map<string, Draft>();
  const close = (): void => {
    for (const draft of drafts.values()) draft.close();
  };
  // A function that makes the content may end the program.
  process.once("exit", close);
  let current = "";
  try {
    for (const { path, content, isPrivate } of outputs) {
      current = path;
      const draft = openDraft(path, isPrivate === true);
      drafts.set(path, draft);
      if (typeof content !== "function") draft.write(content);
      const problem = typeof content === "function" ? content(draft.write) : null;
      if (problem !== null) return problem;
      draft.finish();
    }
    for (const [path, draft] of drafts) {
      current = path;
      draft.publish();
    }
    return null;
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    return writeProblem(current, error);
  } finally {
    process.off("exit", close);
    close();
    void releaseSignals();
  }
}

const nothing = (): void => {};

function openDraft(path: string, isPrivate: boolean): Draft {
  const stream = standardStream(path);
  if (stream !== null) {
    // The stream may keep the bytes for later, and the caller may reuse them.
    const write = (chunk: Chunk): void => void stream.write(Buffer.from(chunk));
    return { write, finish: nothing, publish: nothing, close: nothing };
  }
  const old = statusOf(path);
  if (old !== null && (!old.isFile() || old.nlink === 0n)) {
    const descriptor = openSync(path, "w");
    const write = (chunk: Chunk): void => writeFileSync(descriptor, chunk);
    return { write, finish: nothing, publish: nothing, close: () => closeSync(descriptor) };
  }
  const target = followLinks(path);
  // Renaming would ignore that the file is write-protected.
  if (old !== null) accessSync(target, constants.W_OK);
  try {
    return draftBeside(target, old, isPrivate);
  } catch (error) {
    if (old === null || !hasCode(error, "EACCES", "EPERM", "EROFS")) throw error;
    return draftInMemory(target);
  }
}

/** A new file that takes the name, the mode and the owner of the old one. */
function draftBeside(target: string, old: BigIntStats | null, isPrivate: boolean): Draft {
  const name = `orrery-${process.pid}-${Math.random().toString(36).slice(2)}.partial`;
  // A signal now waits until the file is in its place, or removed.
  const partial = temporary(join(dirname(target), name));
  let descriptor: number;
  try {
    descriptor = openSync(partial, "wx", old === null && !isPrivate ? 0o666 : 0o600);
  } catch (error) {
    forgetTemporary(partial);
    throw error;
  }
  return {
    write: (chunk) => writeFileSync(descriptor, chunk),
    finish() {
      fsyncSync(descriptor);
      if (old === null) return;
      try {
        fchmodSync(descriptor, Number(old.mode & 0o777n));
        fchownSync(descriptor, Number(old.uid), Number(old.gid));
      } catch {
        // Only root can give a file away, and some file systems have no modes.
      }
    },
    publish() {
      try {
        renameSync(partial, target);
      } catch (error) {
        // A file that is mounted into a container, or is another user's in /tmp, can only be written in place.
        if (old === null || !hasCode(error, "EBUSY", "EPERM")) throw error;
        writeFileSync(target, readFileSync(partial));
      }
    },
    close() {
      closeSync(descriptor);
      removeTemporary(partial);
    },
  };
}

/** For a writable file in a folder that takes no new ones. */
function draftInMemory(target: string): Draft {
  const chunks: Buffer[] = [];
  return {
    write: (chunk) => void chunks.push(Buffer.from(chunk)),
    finish: nothing,
    publish: () => writeFileSync(target, Buffer.concat(chunks)),
    close: nothing,
  };
}

function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return error instanceof Error && "code" in error && codes.includes(String(error.code));
}
