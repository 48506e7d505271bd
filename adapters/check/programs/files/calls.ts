/** The functions of `node:fs` that are one system call, by their names without `Sync`. They take the arguments of that twin. */
import fs from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { outside, type Process } from "../runtime/index.js";
import { type Disk, fileError, highestMissing, modeOf, type OpenFile } from "./disk.js";

type Call = (disk: Disk, owner: Process, ...given: never[]) => unknown;
type Options = Readonly<Record<string, unknown>>;

/** A path as the disk needs it. */
export function pathOf(given: unknown): string {
  if (given instanceof URL) return resolve(fileURLToPath(given));
  return resolve(given instanceof Uint8Array ? Buffer.from(given).toString() : (given as string));
}

/** Options may also be only an encoding. */
export const optionsOf = (given: unknown): Options =>
  typeof given === "string" ? { encoding: given } : Object(given);

/** Calls `NAMESync` of the volume or of the real files. */
function callOn(on: OpenFile["on"], name: string, ...given: unknown[]): unknown {
  const call = (): unknown => Reflect.get(on, `${name}Sync`).call(on, ...given);
  return on === fs ? outside(call) : call();
}

/** A call that only looks at a path. The real function also rejects what is no path. */
const looks =
  (name: string): Call =>
  ({ overlay }, _, path: unknown, ...rest: unknown[]) => {
    const isPath = typeof path === "string" || path instanceof URL || path instanceof Uint8Array;
    return !isPath || path === "" || overlay.isReal(pathOf(path))
      ? callOn(fs, name, path, ...rest)
      : callOn(overlay.volume, name, overlay.own(pathOf(path)), ...rest);
  };

/** A call that only looks at an open file, or at a real one such as the standard input. */
const looksAtOpen =
  (name: string): Call =>
  (disk, owner, fd: number, ...rest: unknown[]) => {
    const file = disk.file(owner, fd, name);
    if (file !== undefined && file.on !== fs && name !== "fstat") {
      if (!file.access.canRead) throw fileError("EBADF", "read");
      if (file.inode === null) throw fileError("EISDIR", "read");
    }
    return callOn(file?.on ?? fs, name, file?.fd ?? fd, ...rest);
  };

/** Owners, modes and times are not journaled. */
const setsAttribute =
  (name: string): Call =>
  ({ overlay }, _, path: unknown, ...rest: unknown[]) =>
    callOn(overlay.volume, name, overlay.own(pathOf(path)), ...rest);

const setsAttributeOfOpen =
  (name: string): Call =>
  (disk, owner, fd: number, ...rest: unknown[]) => {
    const file = ownFile(disk, owner, fd, name);
    if (file.on === fs) throw owner.refuse(`fs.${name} of a real file that is open for reading`);
    return callOn(file.on, name, file.fd, ...rest);
  };

const removes =
  (name: string): Call =>
  (disk, owner, path: unknown, ...rest: unknown[]) => {
    const { overlay } = disk;
    const own = name === "unlink" ? overlay.own(pathOf(path)) : overlay.ownTree(pathOf(path));
    return disk.changeNames(owner, name, [own], () => callOn(overlay.volume, name, own, ...rest));
  };

const connects =
  (name: "rename" | "link"): Call =>
  (disk, owner, from: unknown, to: unknown) => {
    const paths = [from, to].map((path) => disk.overlay.ownTree(pathOf(path)));
    return disk.changeNames(owner, name, paths, () => callOn(disk.overlay.volume, name, ...paths));
  };

function ownFile(disk: Disk, owner: Process, fd: number, name: string): OpenFile {
  const file = disk.file(owner, fd, name);
  if (file === undefined) throw owner.refuse(`fs.${name} of a real descriptor`);
  return file;
}

/** Reads `offset, length, position`, or an object with these. */
function rangeOf(buffer: ArrayBufferView, given: readonly unknown[]): unknown[] {
  const [first, second, third] = given;
  const range: Options =
    typeof first === "object" && first !== null
      ? Object(first)
      : { offset: first, length: second, position: third };
  const offset = Number(range.offset ?? 0);
  const position = Number(range.position ?? -1);
  return [offset, range.length ?? buffer.byteLength - offset, position < 0 ? null : position];
}

function write(
  disk: Disk,
  owner: Process,
  fd: number,
  data: string | Buffer,
  ...rest: unknown[]
): number {
  if (typeof data === "string") {
    const bytes = Buffer.from(data, rest[1] as BufferEncoding);
    return write(disk, owner, fd, bytes, 0, bytes.length, rest[0]);
  }
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const [offset, length, position] = rangeOf(bytes, rest) as [number, number, number | null];
  const part = bytes.subarray(offset, offset + length);
  // Loggers write to the standard streams in this way.
  if (fd === 1 || fd === 2) (fd === 1 ? process.stdout : process.stderr).write(part);
  else {
    const file = ownFile(disk, owner, fd, "write");
    disk.write(file, () => callOn(file.on, "write", file.fd, part, 0, part.length, position));
  }
  return part.length;
}

function mkdir(disk: Disk, owner: Process, path: unknown, options?: unknown): unknown {
  const { overlay } = disk;
  const own = overlay.own(pathOf(path));
  const make = (): unknown => callOn(overlay.volume, "mkdir", own, options);
  if (overlay.volume.existsSync(own)) return make();
  const first = highestMissing(overlay.volume, own);
  disk.changeNames(owner, "mkdir", [own], make);
  return optionsOf(options).recursive ? first : undefined;
}

function readdir(disk: Disk, owner: Process, path: unknown, given?: unknown): unknown {
  const { overlay } = disk;
  const options = optionsOf(given);
  if (overlay.isReal(pathOf(path))) return callOn(fs, "readdir", path, given);
  const own = options.recursive ? overlay.ownTree(pathOf(path)) : overlay.own(pathOf(path));
  const real = overlay.realEntries(own).map((each) => (options.withFileTypes ? each : each.name));
  const nameOf = (entry: unknown): string => String(Object(entry).name ?? entry);
  const listed = looks("readdir")(disk, owner, own as never, given as never) as unknown[];
  return [...listed, ...real].sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
}

const sync: Call = (disk, owner, fd: number) => {
  const file = disk.file(owner, fd, "fsync");
  if (file !== undefined) disk.sync(file);
};

const STREAMS: ReadonlyMap<string, number> = new Map([
  ["/dev/stdout", 1],
  ["/dev/stderr", 2],
]);

const each = (names: string, make: (name: string) => Call): Record<string, Call> =>
  Object.fromEntries(names.split(" ").map((name) => [name, make(name)]));

/** The calls that change nothing, and so may be made between turns too. */
export const LOOKS: Readonly<Record<string, Call>> = {
  ...each("access exists lstat readlink realpath stat", looks),
  ...each("fstat readv", looksAtOpen),
  readdir,
  readFile: (disk, owner, file: unknown, options: unknown) =>
    (typeof file === "number" ? looksAtOpen : looks)("readFile")(
      disk,
      owner,
      ...([file, options] as never[]),
    ),
  read: (disk, owner, fd: number, buffer: Buffer, ...rest: unknown[]) =>
    looksAtOpen("read")(disk, owner, ...([fd, buffer, ...rangeOf(buffer, rest)] as never[])),
  close: (disk, owner, fd: number) => void (disk.file(owner, fd, "close") && disk.close(fd)),
};

export const CALLS: Readonly<Record<string, Call>> = {
  ...LOOKS,
  ...each("chmod chown lchown lutimes utimes", setsAttribute),
  ...each("fchmod fchown futimes", setsAttributeOfOpen),
  ...each("rm rmdir unlink", removes),
  rename: connects("rename"),
  link: connects("link"),
  mkdir,
  mkdtemp(disk, owner, prefix: string) {
    const path = prefix + Math.random().toString(36).slice(2).padEnd(6, "0").slice(0, 6);
    mkdir(disk, owner, path, 0o700);
    return path;
  },
  symlink(disk, owner, target: string, path: unknown) {
    const own = disk.overlay.own(pathOf(path));
    disk.overlay.ownTree(resolve(dirname(own), String(target)));
    const link = (): unknown => callOn(disk.overlay.volume, "symlink", target, own);
    disk.changeNames(owner, "symlink", [own], link);
  },
  open: (disk, owner, path: unknown, flags: unknown, mode: unknown) =>
    STREAMS.get(pathOf(path)) ?? disk.open(owner, pathOf(path), flags, mode),
  write,
  writev(disk, owner, fd: number, buffers: Buffer[], position: unknown) {
    const bytes = Buffer.concat(buffers);
    return write(disk, owner, fd, bytes, 0, bytes.length, position);
  },
  ftruncate: (disk, owner, fd: number, size: number | undefined) =>
    disk.truncate(ownFile(disk, owner, fd, "ftruncate"), size ?? 0),
  fsync: sync,
  fdatasync: sync,
};

/** Whether a function changes or syncs files. */
export function changes(name: string, [first, second]: readonly unknown[]): boolean {
  if (name === "open") return modeOf(second).writes;
  return name === "write" ? first !== 1 && first !== 2 : !Object.hasOwn(LOOKS, name);
}
