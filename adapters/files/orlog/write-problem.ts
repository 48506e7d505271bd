import { statSync } from "node:fs";
import type { Diagnostic } from "../../../core/kernel/index.js";
import { openFile } from "../../../sim/cache/index.js";
import { LOCKED, lockFile } from "./lock.js";

/** The diagnostic for a log that is being written, by this process or another; null for anything else. */
export function checkNoWriter(path: string): Diagnostic | null {
  try {
    if (!statSync(path).isFile()) return null;
    using file = openFile(path);
    lockFile(path, file.fd)();
    return null;
  } catch (error) {
    const isLocked = error instanceof Error && "code" in error && error.code === LOCKED;
    return isLocked ? writeProblem(path, error) : null;
  }
}

/** The diagnostic for an error of the operating system. @param records - of a log, before the error */
export function writeProblem(path: string, error: unknown, records = 0): Diagnostic {
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  const [found, advice] = REASONS[code] ?? [
    error instanceof Error ? error.message : String(error),
    "Write somewhere else.",
  ];
  const kept = records > 0 ? " The log is intact up to there." : "";
  return {
    code: "E_LOG_WRITE",
    severity: "error",
    position: { file: path, line: records + 1, column: 1 },
    found,
    expected: "a file that can be written",
    advice: advice + kept,
  };
}

const REASONS: Readonly<Record<string, readonly [string, string]>> = {
  [LOCKED]: [
    "a log that another process is writing",
    "Stop that process first, or write to another file.",
  ],
  EEXIST: ["a file that exists", "Choose another file, or replace it with --overwrite."],
  ENOENT: ["no such folder", "Create the folder first."],
  ENOTDIR: ["a path with a file in place of a folder", "Correct the path."],
  ELOOP: ["a loop of links", "Correct the links."],
  EISDIR: ["a folder", "Add the name of a file."],
  EACCES: ["no permission to write", "Choose another folder, or change the permissions."],
  EPERM: ["no permission to write", "Choose another folder, or change the permissions."],
  EROFS: ["a read-only file system", "Write to another file system."],
  ENOSPC: ["no space left on the device", "Free some space or write to another device."],
  EDQUOT: ["the disk quota used up", "Free some space or write to another device."],
  EFBIG: [
    "a file at the size limit",
    "Raise the limit on file sizes (ulimit -f), or free some space.",
  ],
  EIO: ["an error of the device", "Write to another device, because this one may be failing."],
  EMFILE: ["too many open files", "Raise the limit on open files."],
  EPIPE: ["a closed pipe", "Write to a file."],
};
