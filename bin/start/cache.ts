/** Keeps V8's bytecode between processes. It only saves time, so a home that is missing, full or read-only is no error. */

// An import would build every lazy part of these modules.
const fs = process.getBuiltinModule("node:fs");
const { homedir } = process.getBuiltinModule("node:os");
const { dirname, join } = process.getBuiltinModule("node:path");
const { crc32 } = process.getBuiltinModule("node:zlib");
const { env, getuid, pid } = process;

/** The code that one command has compiled. */
export interface Cache {
  /** The CPU time, in µs, of the process that wrote it. */
  readonly worked: number;
  /** By the name of their script. */
  readonly codes: ReadonlyMap<string, Buffer>;
}

/** Other builds and versions of Node leave caches behind. Each has up to 10 MB. */
const CACHES_MAX = 30;

const pathOf = (name: string): string =>
  join(env.XDG_CACHE_HOME || join(homedir(), ".cache"), "orrery", "code", name);

/** A file has a checksum, a line of JSON and the codes. V8 itself would crash on a damaged one. */
export function readCache(name: string): Cache | null {
  try {
    const file = fs.openSync(pathOf(name), "r");
    const { uid, mode } = fs.fstatSync(file);
    const bytes = fs.readFileSync(file);
    fs.closeSync(file);
    // A cache is code, so root must not run that of a user whose environment it has kept.
    const isPrivate = getuid === undefined || (uid === getuid() && (mode & 0o022) === 0);
    if (!isPrivate || bytes.readUInt32LE() !== crc32(bytes.subarray(4))) return null;
    let end = bytes.indexOf("\n", 4) + 1;
    const [worked, lengths] = JSON.parse(bytes.toString("latin1", 4, end));
    const codes = new Map<string, Buffer>();
    for (const [script, length] of lengths as [string, number][]) {
      codes.set(script, bytes.subarray(end, end + length));
      end += length;
    }
    return { worked, codes };
  } catch {
    return null;
  }
}

export function writeCache(name: string, { worked, codes }: Cache): void {
  const lengths = [...codes].map(([script, code]) => [script, code.length]);
  const head = Buffer.from(`sum ${JSON.stringify([worked, lengths])}\n`);
  const bytes = Buffer.concat([head, ...codes.values()]);
  bytes.writeUInt32LE(crc32(bytes.subarray(4)));
  try {
    const path = pathOf(name);
    const folder = dirname(path);
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    const draft = `${path}.${pid}`;
    try {
      // Threads that write at once may mix their bytes, which the checksum then shows.
      fs.writeFileSync(draft, bytes, { mode: 0o600 });
      fs.renameSync(draft, path);
    } finally {
      // A part of it would take the last space of a full disk.
      fs.rmSync(draft, { force: true });
    }
    const newestFirst = fs
      .readdirSync(folder)
      .map((each) => ({ path: join(folder, each), at: fs.statSync(join(folder, each)).mtimeMs }))
      .sort((left, right) => right.at - left.at);
    for (const old of newestFirst.slice(CACHES_MAX)) fs.rmSync(old.path);
  } catch {
    // The next process compiles again.
  }
}
