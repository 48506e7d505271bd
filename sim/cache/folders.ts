import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";

const HOUR_MS = 3_600_000;

export const sha256 = (content: string | Buffer): string =>
  createHash("sha256").update(content).digest("hex");

let temporary: string | undefined;

/** Where the cache is now. */
export const cacheRoot = (): string =>
  temporary ?? join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "orrery");

/** A folder of the cache. Without a home that can be written, it lasts as long as the process. */
export function cacheFolder(
  subject: "go" | "images" | "logins" | "manifests",
  name: string,
): string {
  const folder = join(cacheRoot(), subject, name);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    return folder;
  } catch (error) {
    if (temporary !== undefined) throw error;
    const made = mkdtempSync(join(tmpdir(), `orrery-${subject}-`));
    process.on("exit", () => rmSync(made, { recursive: true, force: true }));
    temporary = made;
    return cacheFolder(subject, name);
  }
}

/** Moves a finished folder to its place in the cache, unless that has it already. */
export function keepAs(folder: string, kept: string): string {
  try {
    renameSync(folder, kept);
  } catch (error) {
    if (!existsSync(kept)) throw error;
    utimesSync(kept, new Date(), new Date());
  }
  return kept;
}

/** Deletes all but the newest entries. Recent ones stay too, because a check may be using them. */
export function pruneFolder(folder: string, keptCount: number): void {
  const newestFirst = readdirSync(folder)
    .map((each) => join(folder, each))
    .map((path) => ({ path, usedMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((left, right) => right.usedMs - left.usedMs);
  for (const { path, usedMs } of newestFirst.slice(keptCount)) {
    if (Date.now() - usedMs > 12 * HOUR_MS) rmSync(path, { recursive: true, force: true });
  }
}
