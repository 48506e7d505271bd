import { createHash } from "node:crypto";
import { constants, fstatSync, readFileSync, readSync, statSync } from "node:fs";
import { openFile } from "../cache/index.js";

const HEAD_BYTES = 256;

/** The beginning of a regular file; "" for anything else. */
function headOf(path: string): string {
  try {
    using file = openFile(path, constants.O_NONBLOCK);
    const head = Buffer.alloc(HEAD_BYTES);
    return fstatSync(file.fd).isFile() ? head.toString("latin1", 0, readSync(file.fd, head)) : "";
  } catch {
    return "";
  }
}

/** Whether a file is machine code: ELF, or Mach-O, for which a later message says what is missing. */
export function isBinary(path: string): boolean {
  const head = headOf(path);
  return ["\x7fELF", "\xcf\xfa\xed\xfe", "\xca\xfe\xba\xbe"].some((magic) =>
    head.startsWith(magic),
  );
}

/** Whether a file that is named as a program can only run natively. JavaScript stays with Node, whatever its first line says. */
export const isExecutable = (path: string): boolean =>
  isBinary(path) ||
  (!/\.(?:[cm]?[jt]sx?|go)$/.test(path) &&
    /^#!(?!.*\b(?:node|nodejs|tsx|bun|deno|zx)\b)/.test(headOf(path)));

/** A check asks several times, and a server may have hundreds of megabytes. */
const digests = new Map<string, string>();

/** Stands for the text of a binary. */
export function digestOf(path: string): string {
  const { dev, ino, ctimeMs, size } = statSync(path);
  const key = [dev, ino, ctimeMs, size].join();
  return digests.getOrInsertComputed(key, () =>
    createHash("sha256").update(readFileSync(path)).digest("hex"),
  );
}
