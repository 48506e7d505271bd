/** The folder of a failure: which of its files a later check may replace or remove. Those that a user has written or edited are never among them. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { startOfFile } from "../../adapters/files/orlog/index.js";
import { TRACE_FILE } from "../../core/view/index.js";

export const FAILURE_LOG = "failure.orlog";

/** In the folder of a failure, it lists the files that users may edit, as `sha256sum` does. In `disks` and `output`, it claims all. */
export const MARKER = ".written-by-orrery";

const FOLDERS = ["disks", "output"];

const sumOf = (content: string | Uint8Array): string =>
  createHash("sha256").update(content).digest("hex");

/** The content of the marker. @param files - by their names in the folder */
export const markerOf = (files: Iterable<readonly [string, string | Uint8Array]>): string =>
  [...files].map(([name, content]) => `${sumOf(content)}  ${name}\n`).join("");

/** The paths of the files of an earlier failure that are as Orrery has written them. */
export function earlierFailureIn(folder: string): string[] {
  const [log, marker] = [join(folder, FAILURE_LOG), join(folder, MARKER)];
  const hasLog = /^\{"orrery":\d+,/.test(startOfFile(log));
  const listed = [...startOfFile(marker).matchAll(/^([0-9a-f]{64}) {2}(.+)$/gm)];
  const unedited = listed
    .map(([, sum, name = ""]) => ({ sum, path: join(folder, name) }))
    // The folder may come from somebody else, as an artifact of CI does.
    .filter(({ path }) => resolve(path).startsWith(resolve(folder) + sep))
    .filter(({ path, sum }) => startOfFile(path) !== "" && sumOf(readFileSync(path)) === sum);
  return [
    ...(hasLog ? [log, `${log}.idx`, join(folder, TRACE_FILE)] : []),
    ...unedited.map(({ path }) => path),
    ...(listed.length > 0 ? [marker] : []),
  ];
}

/**
 * Removes an earlier failure, or what a later one has not replaced. It never throws, which would hide the verdict.
 *
 * @param paths - from `earlierFailureIn`
 * @returns why something stays; null if nothing does
 */
export function removeFailure(folder: string, paths: readonly string[]): string | null {
  try {
    for (const path of paths) rmSync(path, { force: true });
    for (const name of FOLDERS)
      if (existsSync(join(folder, name, MARKER))) rmSync(join(folder, name), { recursive: true });
    return null;
  } catch (error) {
    return `the earlier failure in ${folder} could not be removed: ${Object(error).message}`;
  }
}
