import {
  closeSync,
  copyFileSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { deflateSync, inflateSync } from "node:zlib";
import { openFile } from "../../../sim/cache/index.js";
import { DIGEST_BYTES, digestOf } from "./digest.js";

/** The first and the last bytes of a file. Before the last come the place of its contents and the checksum of it all. */
const MARK = Buffer.from("ORRYIDX2", "latin1");
const PLACE_BYTES = 8;
const SEAL_BYTES = DIGEST_BYTES + MARK.length;
const LENGTH_BYTES = 4;

/** The place of a value in the file. */
export type Stored<T> = number & { readonly value?: T };

/**
 * Writes values to a file from which each can be read alone. The file appears under its name when it is complete.
 * Every method may throw an error of the operating system.
 */
export class IndexWriter {
  readonly #path: string;
  readonly #draft: string;
  readonly #descriptor: number;
  #size = 0;

  /** @param kept - bytes to take from the file that exists, whose values keep their places */
  constructor(path: string, kept = 0, mode = 0o644) {
    if (!isIndex(path)) throw Object.assign(new Error("another file is there"), { code: "EEXIST" });
    removeAbandoned(path);
    this.#path = path;
    this.#draft = `${path}.${process.pid}.tmp`;
    try {
      if (kept > 0) copyFileSync(path, this.#draft);
      this.#descriptor = openSync(this.#draft, kept > 0 ? "r+" : "w+", mode);
    } catch (error) {
      rmSync(this.#draft, { force: true });
      throw error;
    }
    ftruncateSync(this.#descriptor, kept);
    this.#size = kept;
  }

  /** Bytes written so far. */
  get size(): number {
    return this.#size;
  }

  /** Adds a value of plain data, with maps and typed arrays. Returns its place. */
  readonly add = <T>(value: T): Stored<T> => {
    if (this.#size === 0) this.#write(MARK);
    const place = this.#size as Stored<T>;
    // A fast compression is enough: the values repeat themselves a lot.
    const bytes = deflateSync(serialize(value), { level: 1 });
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32LE(bytes.length);
    this.#write(length);
    this.#write(bytes);
    return place;
  };

  /** Completes the file. @param contents - what `IndexFile.contents` returns */
  finish(contents: unknown): void {
    const place = Buffer.alloc(PLACE_BYTES);
    place.writeDoubleLE(this.add(contents));
    this.#write(place);
    this.#write(Buffer.concat([digestOf(this.#descriptor, this.#size), MARK]));
    // Otherwise a power loss could leave a complete name with missing content.
    fsyncSync(this.#descriptor);
    // If this fails, `discard` closes the file.
    renameSync(this.#draft, this.#path);
    closeSync(this.#descriptor);
  }

  /** Removes the unfinished file. */
  discard(): void {
    closeSync(this.#descriptor);
    rmSync(this.#draft, { force: true });
  }

  #write(bytes: Uint8Array): void {
    let written = 0;
    while (written < bytes.length) {
      const [rest, place] = [bytes.length - written, this.#size + written];
      written += writeSync(this.#descriptor, bytes, written, rest, place);
    }
    this.#size += bytes.length;
  }
}

/** Removes an index, but no other file of that name. One that cannot be removed does no harm, since it is checked. */
export function removeIndex(path: string): void {
  try {
    if (isIndex(path)) rmSync(path, { force: true });
  } catch {}
}

/** True if nothing is there, or an index of any version, even a damaged one. */
function isIndex(path: string): boolean {
  const status = lstatSync(path, { throwIfNoEntry: false });
  if (status === undefined || !status.isFile()) return status === undefined;
  using file = openFile(path);
  return [0, Math.max(0, status.size - MARK.length)].some((offset) => {
    const bytes = Buffer.alloc(MARK.length - 1);
    readSync(file.fd, bytes, 0, bytes.length, offset);
    return status.size === 0 || bytes.equals(MARK.subarray(0, -1));
  });
}

/** Removes the unfinished files of writers that were killed. */
function removeAbandoned(path: string): void {
  const start = `${basename(path)}.`;
  for (const name of readdirSync(dirname(path))) {
    const pid = name.startsWith(start) ? /^(\d+)\.tmp$/.exec(name.slice(start.length))?.[1] : null;
    if (pid && !isRunning(Number(pid))) rmSync(join(dirname(path), name), { force: true });
  }
}

function isRunning(pid: number): boolean {
  try {
    // Signal 0 only asks.
    return process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

/** Reads the file of an `IndexWriter`. The whole file has a checksum, and so has each value. */
export class IndexFile {
  readonly #descriptor: number;
  readonly #size: number;

  private constructor(descriptor: number, size: number) {
    this.#descriptor = descriptor;
    this.#size = size;
  }

  /** Opens a file; null if there is none, or an incomplete or damaged one. */
  static open(path: string): IndexFile | null {
    try {
      const descriptor = openSync(path, "r");
      const file = new IndexFile(descriptor, fstatSync(descriptor).size);
      const sealed = file.#size - SEAL_BYTES;
      const seal = file.#read(sealed, SEAL_BYTES);
      if (seal?.equals(Buffer.concat([digestOf(descriptor, sealed), MARK])) === true) return file;
      file.close();
      return null;
    } catch {
      return null;
    }
  }

  /** What `finish` got; null if it is damaged. */
  get contents(): unknown {
    return this.read<unknown>(
      this.#read(this.#size - SEAL_BYTES - PLACE_BYTES, PLACE_BYTES)?.readDoubleLE() ?? -1,
    );
  }

  /** The value at a place; null if it is damaged. It has its type because the same program wrote it. */
  read<T>(place: Stored<T>): T | null {
    const length = this.#read(place, LENGTH_BYTES)?.readUInt32LE() ?? 0;
    const bytes = this.#read(place + LENGTH_BYTES, length);
    if (bytes === null) return null;
    try {
      // Inflating fails if the checksum is wrong.
      return deserialize(inflateSync(bytes)) as T;
    } catch {
      return null;
    }
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #read(offset: number, length: number): Buffer | null {
    // A damaged place can be any number.
    if (!Number.isSafeInteger(offset) || offset < 0 || length <= 0) return null;
    if (offset + length > this.#size) return null;
    const bytes = Buffer.allocUnsafe(length);
    return readSync(this.#descriptor, bytes, 0, length, offset) === length ? bytes : null;
  }
}
