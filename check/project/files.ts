/** The files of a project that its own authors have written for its service. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { textOfBytes } from "../../core/text/words/index.js";

const SKIPPED =
  /^(?:\..*|node_modules|vendor|venv|env|site-packages|__pycache__|target|dist|build|obj|coverage|(?:__)?tests?(?:__)?|spec|e2e|migrations?|static\w*|assets|client|frontend|locales?|translations)$/;
const LIMITS = { entries: 20_000, fileBytes: 1_000_000, bytes: 10_000_000 } as const;

/** The nearest files first, because a limit may end the search. */
export function* filesIn(
  root: string,
  names: RegExp,
): Generator<{ readonly path: string; readonly text: string }> {
  const folders = [root];
  let [entries, bytes] = [0, 0];
  for (const folder of folders) {
    for (const entry of orNothing(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
      if (++entries > LIMITS.entries || bytes > LIMITS.bytes) return;
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !SKIPPED.test(entry.name)) folders.push(path);
      if (!entry.isFile() || !names.test(entry.name)) continue;
      const text =
        orNothing(() =>
          statSync(path).size > LIMITS.fileBytes ? "" : textOfBytes(readFileSync(path)),
        ) ?? "";
      bytes += text.length;
      yield { path, text };
    }
  }
}

/** A file that cannot be read only gives no hints. */
export function orNothing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
