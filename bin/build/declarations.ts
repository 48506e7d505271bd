/** tsc writes a declaration for each source, but users can only reach those below an entry point. The others are 7 MB on a disk. */
import { existsSync, readdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

/** In `from "…"`, `import("…")` and `declare module "…"`. */
const RELATIVE_MODULE = /["'](\.[^"'\n]*)\.js["']/g;

function reachedFrom(entries: readonly string[]): Set<string> {
  const reached = new Set(entries);
  // The loop also visits the files that it adds.
  for (const file of reached)
    for (const [, path] of readFileSync(file, "utf8").matchAll(RELATIVE_MODULE)) {
      const next = join(dirname(file), `${path}.d.ts`);
      if (existsSync(next)) reached.add(next);
    }
  return reached;
}

/** Removes the declarations below a folder that no entry imports, and the folders that are then empty. */
export function pruneDeclarations(folder: string, entries: readonly string[]): void {
  const reached = reachedFrom(entries);
  const prune = (above: string): void => {
    for (const entry of readdirSync(above, { withFileTypes: true })) {
      const path = join(above, entry.name);
      if (entry.isDirectory()) prune(path);
      else if (path.endsWith(".d.ts") && !reached.has(path)) rmSync(path);
    }
    if (readdirSync(above).length === 0) rmdirSync(above);
  };
  prune(folder);
}
