/**
 * Tells whether an unpacked image is still whole. Its files are not synced, because an image may have 500,000, so a power loss can
 * leave them empty or full of zeros. A restored cache of CI can lack some.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import { join } from "node:path";
import { openFile } from "../cache/index.js";

/** `seal` has the hash of all contents. `stamp` describes the files at a time when they had that hash, which saves reading them. */
const MARKS = { seal: "seal", stamp: "stamp" } as const;
const BOOT_ID = "/proc/sys/kernel/random/boot_id";
const CHUNK_BYTES = 1 << 20;

const filesIn = (folder: string): string[] =>
  fs
    .readdirSync(folder)
    .filter((name) => !Object.hasOwn(MARKS, name))
    .sort();

function sealOf(folder: string): string {
  const [hash, chunk] = [createHash("sha1"), Buffer.allocUnsafe(CHUNK_BYTES)];
  for (const name of filesIn(folder)) {
    using file = openFile(join(folder, name));
    const { size, mode } = fs.fstatSync(file.fd);
    hash.update(`${name} ${size} ${mode & fs.constants.S_IXUSR}\n`);
    for (let count = fs.readSync(file.fd, chunk); count > 0; count = fs.readSync(file.fd, chunk))
      hash.update(chunk.subarray(0, count));
  }
  return hash.digest("hex");
}

/** It changes with each write to a file, and with each boot. */
function stampOf(folder: string): string {
  const hash = createHash("sha1").update(fs.existsSync(BOOT_ID) ? fs.readFileSync(BOOT_ID) : "");
  for (const name of filesIn(folder)) {
    const { size, ctimeMs } = fs.statSync(join(folder, name));
    hash.update(`${name} ${size} ${ctimeMs}\n`);
  }
  return hash.digest("hex");
}

export function seal(folder: string): void {
  fs.writeFileSync(join(folder, MARKS.seal), sealOf(folder));
  fs.writeFileSync(join(folder, MARKS.stamp), stampOf(folder));
}

/** False also for a missing folder, and for one that a release up to 0.5.0 has unpacked. */
export function isWhole(folder: string): boolean {
  const read = (mark: string): string => fs.readFileSync(join(folder, mark), "utf8");
  let isSealed = false;
  try {
    const stamp = stampOf(folder);
    if (read(MARKS.stamp) === stamp) return true;
    isSealed = read(MARKS.seal) === sealOf(folder);
    if (isSealed) fs.writeFileSync(join(folder, MARKS.stamp), stamp);
  } catch {
    // What cannot be read is damaged. A stamp that cannot be written only costs time.
  }
  return isSealed;
}
