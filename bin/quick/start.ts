/** Starts a small command from one script and V8's code cache, because compiling Orrery takes longer than such a command. */
import * as fs from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { join } from "node:path";
import { Script } from "node:vm";

/** Other builds and versions of Node leave caches behind. Each has up to 3 MB. */
const CACHES_MAX = 20;

/**
 * Runs the script, whose first line is a comment with its hash.
 *
 * @param name - of the cache. Each has only the functions that its command has called
 * @returns false if there is no script, as in a checkout that runs its sources
 */
export function startScript(script: URL, name: string): boolean {
  const source = attempt(() => fs.readFileSync(script, "latin1"));
  if (source === undefined) return false;
  const hash = source.slice("// ".length, source.indexOf("\n"));
  const folder = attempt(() =>
    join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "orrery", "code"),
  );
  const file = `${name}-${hash}-${process.version}-${process.arch}`;
  const cachedData = folder === undefined ? undefined : attempt(() => readOwn(join(folder, file)));
  const compiled = new Script(source, { filename: script.href, ...(cachedData && { cachedData }) });
  if (folder !== undefined && (cachedData === undefined || compiled.cachedDataRejected))
    process.once("exit", () => attempt(() => store(folder, file, compiled.createCachedData())));
  compiled.runInThisContext()(createRequire(script), script.href);
  return true;
}

/** The cache only saves time, so a home that is missing, full or read-only is no error. */
function attempt<T>(task: () => T): T | undefined {
  try {
    return task();
  } catch {
    return undefined;
  }
}

/** A cache is code, so root must not run that of a user whose environment it has kept. */
function readOwn(path: string): Buffer | undefined {
  const { uid } = fs.statSync(path);
  return uid === (process.getuid?.() ?? uid) ? fs.readFileSync(path) : undefined;
}

/** V8 does not notice a torn cache, so it gets its name only when it is on the disk. */
function store(folder: string, file: string, data: Buffer): void {
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  const temporary = join(folder, `${file}.${process.pid}`);
  fs.writeFileSync(temporary, data, { mode: 0o600, flush: true });
  fs.renameSync(temporary, join(folder, file));
  const newestFirst = fs
    .readdirSync(folder)
    .map((each) => ({ path: join(folder, each), at: fs.statSync(join(folder, each)).mtimeMs }))
    .sort((left, right) => right.at - left.at);
  for (const { path } of newestFirst.slice(CACHES_MAX)) fs.rmSync(path);
}
