/** Built programs, between commands. Several processes may use it at once, so a file appears whole and never changes. */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";

const HOUR_MS = 3_600_000;
/** A build takes 3 to 60 MB. */
const BUILDS_KEPT = 16;

export const sha256 = (content: string | Buffer): string =>
  createHash("sha256").update(content).digest("hex");

let temporary: string | undefined;

/** A folder of the cache. Without a home that can be written, it lasts as long as the process. */
export function cacheFolder(name: "builds" | "latest" | "roots" | "work"): string {
  const usual = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "orrery", "go");
  const folder = join(temporary ?? usual, name);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    return folder;
  } catch (error) {
    if (temporary !== undefined) throw error;
    const made = mkdtempSync(join(tmpdir(), "orrery-go-"));
    process.on("exit", () => rmSync(made, { recursive: true, force: true }));
    temporary = made;
    return cacheFolder(name);
  }
}

/** Returns another path of a folder. */
export function linkTo(folder: string): string {
  const link = join(cacheFolder("roots"), sha256(folder));
  try {
    symlinkSync(folder, link, "junction");
  } catch (error) {
    if (!existsSync(link)) throw error;
  }
  return link;
}

/** Moves a finished build into the cache, unless that has it already. */
export function keepBuild(folder: string, hash: string): string {
  const kept = join(cacheFolder("builds"), hash);
  try {
    renameSync(folder, kept);
  } catch (error) {
    if (!existsSync(kept)) throw error;
    utimesSync(kept, new Date(), new Date());
  }
  return kept;
}

/** Deletes old builds, and what killed ones have left. Recent ones stay, because a check may be using them. */
export function prune(): void {
  for (const name of ["builds", "latest", "work"] as const) {
    const folder = cacheFolder(name);
    const newestFirst = readdirSync(folder)
      .map((each) => join(folder, each))
      .map((path) => ({ path, usedMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
      .sort((left, right) => right.usedMs - left.usedMs);
    for (const { path, usedMs } of newestFirst.slice(name === "work" ? 0 : BUILDS_KEPT)) {
      if (Date.now() - usedMs > 12 * HOUR_MS) rmSync(path, { recursive: true, force: true });
    }
  }
}
