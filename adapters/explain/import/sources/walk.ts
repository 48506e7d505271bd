import { readdirSync, readSync, type Stats, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import type { Micros } from "../../../../core/kernel/index.js";
import { openFile } from "../../../../sim/cache/index.js";

/** The names of a file. */
export interface Name {
  /** For evidence: relative to the folder or archive if only that was given, else as the user wrote it. */
  readonly file: string;
  /** The part of the path that can name a host: without the folder that all arguments share. */
  readonly own: string;
  /** When it was last written. */
  readonly modified: Micros;
}

/** The bytes of a file, or why there are none. */
export type Content = { readonly bytes: AsyncIterable<Buffer> } | { readonly problem: string };

export type Source = Name &
  Content & {
    /** Whether it is all that the user gave. */
    readonly isAlone?: boolean;
    /** Where its bytes can be read in any order; missing for a pipe and inside an archive. */
    readonly path?: string;
  };

/** A file in an archive. */
export type Member = Content & {
  readonly name: string;
  readonly size: number;
  readonly modified: Date;
};

/** Lists the files at these paths, each once. `-` is standard input. */
export function* sourcesAt(paths: readonly string[]): Generator<Source> {
  const isAlone = paths.length === 1;
  const shared = sharedFolder(paths.filter((path) => path !== "-"));
  const seen = new Set<string>();
  for (const path of new Set(paths)) {
    if (path === "-") {
      yield {
        file: "stdin",
        own: "stdin",
        modified: Date.now() * 1_000,
        bytes: process.stdin,
        isAlone,
      };
      continue;
    }
    for (const [found, status] of walk(path, seen, true)) {
      // The notes of `replay` lie beside the logs, and often quote their errors.
      if (found.endsWith(".notes.json")) continue;
      const isInside = isAlone && found !== path;
      const file = slashed(isInside ? relative(path, found) : found);
      const own = isInside ? file : slashed(relative(shared, resolve(found)));
      if (typeof status === "string") yield { file, own, modified: 0, problem: status };
      else {
        const modified = Math.floor(status.mtimeMs) * 1_000;
        yield {
          file,
          own,
          modified,
          bytes: bytesOf(found),
          isAlone: isAlone && !isInside,
          ...(status.isFile() && { path: found }),
        };
      }
    }
  }
}

/** Takes less time than a stream, which wakes another thread for each block. */
async function* bytesOf(path: string): AsyncGenerator<Buffer> {
  using file = openFile(path);
  for (;;) {
    const block = Buffer.allocUnsafe(65_536);
    const length = readSync(file.fd, block);
    if (length === 0) return;
    yield block.subarray(0, length);
  }
}

const slashed = (path: string): string => path.split(sep).join("/");

function sharedFolder(paths: readonly string[]): string {
  const all = paths.map((path) => resolve(path));
  let folder = dirname(all[0] ?? ".");
  const isOutside = (path: string): boolean => !path.startsWith(folder + sep);
  while (dirname(folder) !== folder && all.some(isOutside)) folder = dirname(folder);
  return folder;
}

/** Follows links, because those in /var/log/containers are the logs. `seen` ends their loops. */
function* walk(
  path: string,
  seen: Set<string>,
  isGiven: boolean,
): Generator<readonly [path: string, status: Stats | string]> {
  try {
    const status = statSync(path);
    const identity = status.ino === 0 ? path : `${status.dev} ${status.ino}`;
    if (seen.has(identity)) return;
    seen.add(identity);
    if (status.isDirectory()) {
      const names = readdirSync(path).filter((name) => !name.startsWith("."));
      for (const name of names.sort()) yield* walk(join(path, name), seen, false);
    } else if (status.isFile() || (isGiven && status.isFIFO())) yield [path, status];
    else yield [path, "it is not a regular file"];
  } catch (error) {
    yield [path, problemOf(error)];
  }
}

const PROBLEMS = new Map([
  ["ENOENT", "it does not exist"],
  ["EACCES", "permission is denied"],
  ["ELOOP", "it is a link to itself"],
  ["Z_BUF_ERROR", "it is cut short; the part before the cut was read"],
]);

/** Says why a file could not be read to its end. */
export function problemOf(error: unknown): string {
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  const message = error instanceof Error ? error.message : String(error);
  return PROBLEMS.get(code) ?? `it could not be read to its end (${message})`;
}
