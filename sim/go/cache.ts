/** Built programs, between commands. */
import { existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { cacheFolder, keepAs, pruneFolder, sha256 } from "../cache/index.js";

/** A build takes 3 to 60 MB. */
const BUILDS_KEPT = 16;

/** Returns another path of a folder. */
export function linkTo(folder: string): string {
  const link = join(cacheFolder("go", "roots"), sha256(folder));
  try {
    symlinkSync(folder, link, "junction");
  } catch (error) {
    if (!existsSync(link)) throw error;
  }
  return link;
}

/** Moves a finished build into the cache, unless that has it already. */
export const keepBuild = (folder: string, hash: string): string =>
  keepAs(folder, join(cacheFolder("go", "builds"), hash));

/** Deletes old builds, and what killed ones have left. */
export function prune(): void {
  for (const name of ["builds", "latest", "work"])
    pruneFolder(cacheFolder("go", name), name === "work" ? 0 : BUILDS_KEPT);
}
