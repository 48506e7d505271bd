import fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { Volume } from "memfs";
import { outside } from "../runtime/index.js";
import { FileData } from "./file-data.js";
import type { Entry, Inode } from "./journal.js";
import { filled } from "./sparse.js";

/** Every host copies what it changes, in every run. */
const COPIED_MAX = { bytes: 64 << 20, files: 10_000 };

/** A program has changed more of the real files than a host may copy. */
export class TooMuchCopied extends Error {}

/** The files that the programs of one host see: a volume in memory, and below it the real files, which never change. */
export class Overlay {
  volume: Volume = new Volume();
  /** The paths for which the volume has the last word, also if it has nothing there. */
  readonly #known = new Set(["/"]);
  /** The known directories whose other entries are the real ones. */
  readonly #merged = new Set(["/"]);
  #inodes = new WeakMap<object, Inode>();
  readonly #durable: Map<string, Entry>;
  readonly #copied = { bytes: 0, files: 0 };

  /** @param durable - gets the copies of real files, which no power loss takes away */
  constructor(durable: Map<string, Entry>) {
    this.#durable = durable;
  }

  /** Whether the real files answer for a path. All paths are absolute. */
  isReal(path: string): boolean {
    if (this.#known.has(path)) return false;
    let above = dirname(path);
    while (!this.#known.has(above)) above = dirname(above);
    return this.#merged.has(above);
  }

  /** The real entries of a directory that the volume lacks. */
  realEntries(path: string): fs.Dirent[] {
    if (!this.#merged.has(path)) return [];
    const all = outside(() => fs.readdirSync(path, { withFileTypes: true }));
    return all.filter(({ name }) => !this.#known.has(join(path, name)));
  }

  /**
   * Lets the volume answer for a path and the directories above it.
   *
   * @returns the path without the symbolic links above it
   * @throws TooMuchCopied
   */
  own(path: string): string {
    if (path === "/") return path;
    const parent = this.own(dirname(path));
    const directory = this.volume.existsSync(parent) ? this.#resolved(parent) : parent;
    const own = join(directory, basename(path));
    if (this.isReal(own)) this.#copy(own);
    return own;
  }

  /** The same for all below it too, before it is moved or removed. */
  ownTree(path: string): string {
    const own = this.own(path);
    for (const { name } of this.realEntries(own)) this.own(join(own, name));
    if (this.#merged.delete(own))
      for (const name of this.volume.readdirSync(own)) this.ownTree(join(own, String(name)));
    return own;
  }

  /** The data behind an open descriptor of the volume. */
  inodeOf(fd: number): Inode {
    return this.#inode(this.volume.fstatSync(fd).ino);
  }

  /** What the volume has at a path; null if it has nothing. */
  entryAt(path: string): Entry | null {
    const stats = this.volume.existsSync(dirname(path))
      ? attempt(() => this.volume.lstatSync(path))
      : undefined;
    if (stats === undefined) return null;
    const mode = Number(stats.mode) & 0o7777;
    if (stats.isSymbolicLink())
      return { kind: "link", target: String(this.volume.readlinkSync(path)) };
    return stats.isDirectory()
      ? { kind: "directory", mode }
      : { kind: "file", mode, inode: this.#inode(stats.ino) };
  }

  /** The entries at and below a path. */
  *tree(path: string): Generator<readonly [string, Entry]> {
    const entry = this.entryAt(path);
    if (entry === null) return;
    yield [path, entry];
    if (entry.kind !== "directory") return;
    for (const name of this.volume.readdirSync(path)) yield* this.tree(join(path, String(name)));
  }

  /** Replaces the volume by what is durable. Call it in a turn, because files get the present time. */
  restore(): void {
    this.volume = new Volume();
    this.#inodes = new WeakMap();
    const firstNames = new Map<Inode, string>();
    for (const [path, entry] of [...this.#durable].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const other = entry.kind === "file" ? firstNames.get(entry.inode) : undefined;
      if (entry.kind === "link") this.volume.symlinkSync(entry.target, path);
      else if (entry.kind === "directory") this.volume.mkdirSync(path, entry.mode);
      else if (other !== undefined) this.volume.linkSync(other, path);
      else {
        this.#restoreFile(path, entry.mode, entry.inode.durable);
        firstNames.set(entry.inode, path);
      }
      this.#keep(path);
    }
  }

  #restoreFile(path: string, mode: number, data: Buffer): void {
    const fd = this.volume.openSync(path, "w", mode);
    // Only a file that has its inode leaves its zeros untouched.
    this.inodeOf(fd);
    this.volume.ftruncateSync(fd, data.length);
    this.volume.writeSync(fd, filled(data));
    this.volume.closeSync(fd);
  }

  #resolved(path: string): string {
    return String(this.volume.realpathSync(path));
  }

  #copy(path: string): void {
    const stats = outside(() => attempt(() => fs.statSync(path)));
    const size = stats?.isFile() ? stats.size : 0;
    this.#copied.bytes += size;
    if (stats !== undefined) this.#copied.files++;
    if (this.#copied.bytes > COPIED_MAX.bytes || this.#copied.files > COPIED_MAX.files)
      throw new TooMuchCopied("a change of over 64 MB or 10,000 of your real files");
    this.#known.add(path);
    if (stats === undefined) return;
    if (stats.isDirectory()) {
      this.volume.mkdirSync(path);
      this.#merged.add(path);
    } else this.volume.writeFileSync(path, size === 0 ? "" : outside(() => fs.readFileSync(path)));
    this.#keep(path);
  }

  /** Notes that an entry is durable as it is. */
  #keep(path: string): void {
    const entry = this.entryAt(path) as Entry;
    if (entry.kind === "file") entry.inode.durable = entry.inode.read();
    this.#durable.set(path, entry);
  }

  /** memfs uses the numbers of removed files again, so its node identifies a file. */
  #inode(number: number | bigint): Inode {
    const node = this.volume._core.inodes[Number(number)];
    if (node === undefined) throw new Error(`memfs has no inode ${number}`);
    const inode = this.#inodes.get(node) ?? new FileData(node);
    this.#inodes.set(node, inode);
    return inode;
  }
}

/** A path below a file, or one that may not be read, counts as missing. */
function attempt<T>(task: () => T): T | undefined {
  try {
    return task();
  } catch {
    return undefined;
  }
}
