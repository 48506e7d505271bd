import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Diagnostic } from "../../../core/kernel/index.js";
import { errorIn, unreadable } from "../../../sim/scenario/index.js";

/** Maximum depth of nested folders. */
const DEPTH_MAX = 32;

/** Maximum number of files in folders. More are most likely a wrong folder. */
const FILES_MAX = 10_000;

/** A file to check. `asked` if it was named on the command line, not found in a folder. */
export interface LintFile {
  readonly path: string;
  readonly asked: boolean;
}

/** Lists the given files, and the files in the given folders, sorted by name. Links are not followed. */
export function filesOf(paths: readonly string[]): {
  readonly files: readonly LintFile[];
  readonly problems: readonly Diagnostic[];
} {
  const files: LintFile[] = [];
  const problems: Diagnostic[] = [];
  const walk = (folder: string, depth: number): void => {
    let entries: ReturnType<typeof list>;
    try {
      entries = list(folder);
    } catch (error) {
      problems.push(unreadable(folder, error, "a folder that can be read"));
      return;
    }
    for (const entry of entries) {
      const path = join(folder, entry.name);
      if (files.length >= FILES_MAX) return;
      if (entry.isFile()) files.push({ path, asked: false });
      else if (entry.isDirectory() && !isSkipped(entry.name) && depth < DEPTH_MAX) {
        walk(path, depth + 1);
      }
    }
  };
  for (const path of paths) {
    const before = files.length;
    try {
      if (!statSync(path).isDirectory()) files.push({ path, asked: true });
      else {
        walk(path, 0);
        if (files.length >= FILES_MAX) problems.push(tooMany(path));
        if (files.length === before)
          problems.push(unreadable(path, "an empty folder", "files in it"));
      }
    } catch (error) {
      problems.push(unreadable(path, error, "a file or a folder"));
    }
  }
  return { files, problems };
}

function list(folder: string) {
  const entries = readdirSync(folder, { withFileTypes: true });
  return entries.sort((left, right) => (left.name < right.name ? -1 : 1));
}

const isSkipped = (name: string): boolean => name === "node_modules" || name === ".git";

function tooMany(path: string): Diagnostic {
  return errorIn(
    path,
    `more than ${FILES_MAX} files`,
    "fewer",
    "The other files were not checked. Name smaller folders.",
    "E_FILE_TOO_LARGE",
  );
}
