import fs from "node:fs";
import { join } from "node:path";
import { readCached } from "../../images/index.js";
import { outside, SDK_FOLDER } from "../runtime/index.js";
import { type Content, Draft } from "./content.js";
import { Errno, unless } from "./errors.js";
import { FileData } from "./file-data.js";
import { FileNode, type ImageOrigin } from "./file-node.js";
import type { Journal } from "./journal.js";
import { sdkFolderNode } from "./sdk-device.js";

/** Every host copies what it changes, in every run. */
const COPIED_MAX = { bytes: 64 << 20, files: 10_000 };

/** Linux's MAXSYMLINKS, NAME_MAX and PATH_MAX. */
export const LINKS_MAX = 40;
const NAME_BYTES_MAX = 255;
const PATH_BYTES_MAX = 4_095;

/** Above the numbers of new and of real files. */
const FIRST_INO_OF_IMAGE = 2_000_000_000;

/** systemd mounts these in memory. */
const VOLATILE = ["/run", "/dev/shm"];

/** A program has changed more of the real files than a host may copy. */
export class TooMuchCopied extends Error {}

/** Where a path leads. */
export interface Place {
  readonly parent: FileNode;
  /** The last part, which may be `.` or `..`. */
  readonly name: string;
  /** Null if the name is free. */
  readonly node: FileNode | null;
  /** Absolute, and without symbolic links. */
  readonly path: string;
  /** Whether the path ends in a slash, and so must name a directory. */
  readonly hasSlash: boolean;
}

const partsOf = (path: string): string[] => path.split("/").filter((part) => part !== "");

/** The files that the programs of one host see. It begins as the real tree, which it reads as needed and never changes. */
export class Overlay {
  readonly #journal: Journal;
  readonly root: FileNode;
  /** The prepared folder of a database needs more than the default. */
  copiedBytesMax: number = COPIED_MAX.bytes;
  readonly #copied = { bytes: 0, files: 0 };
  /** Real files are counted apart, so that the numbers of new ones don't depend on the machine. */
  readonly #lastIno = { made: 1, real: 1_000_000_000 };

  constructor(journal: Journal) {
    this.#journal = journal;
    this.root = this.#load("/") as FileNode;
  }

  /** Gives a new overlay durable copies of all that another has, with its owners, hard links and removed names. */
  copyFrom(other: Overlay): void {
    Object.assign(this.#copied, other.#copied);
    Object.assign(this.#lastIno, other.#lastIno);
    const copies = new Map([[other.root, this.root]]);
    // The loop also visits the nodes that it adds.
    for (const [{ entries, durableEntries: _, data, times, ...plain }, copy] of copies) {
      Object.assign(copy, plain, { times: { ...times }, data: data && new FileData(data.latest) });
      for (const [name, child] of entries) {
        const node =
          child && copies.getOrInsertComputed(child, () => new FileNode(child.ino, child.mode));
        copy.entries.set(name, node);
        this.#journal.keep({ directory: copy.durableEntries, name, node, hides: true });
      }
    }
  }

  /** Makes a node that has no name yet. */
  create(mode: number): FileNode {
    const node = new FileNode(++this.#lastIno.made, mode);
    if (node.isFile) node.data = new FileData();
    return node;
  }

  /**
   * Resolves an absolute path, as in path_resolution(7).
   *
   * @param follows - whether a symbolic link in the last part is followed
   * @throws Errno
   */
  locate(path: string, follows = false): Place {
    if (path === "") throw new Errno("ENOENT");
    if (Buffer.byteLength(path) > PATH_BYTES_MAX) throw new Errno("ENAMETOOLONG");
    const parts = partsOf(path);
    const trail: { node: FileNode | null; path: string }[] = [];
    const here = () => trail.at(-1) ?? { node: this.root, path: "" };
    let hasSlash = path.endsWith("/");
    for (let links = 0; ;) {
      const { node: parent, path: above } = here();
      if (!parent?.isDirectory) throw new Errno(parent === null ? "ENOENT" : "ENOTDIR");
      const name = parts.shift() ?? ".";
      if (Buffer.byteLength(name) > NAME_BYTES_MAX) throw new Errno("ENAMETOOLONG");
      if (name === "..") trail.pop();
      else if (name !== ".")
        trail.push({ node: this.child(parent, name), path: `${above}/${name}` });
      const { node } = here();
      if (node?.isLink && (follows || parts.length > 0)) {
        if (++links > LINKS_MAX) throw new Errno("ELOOP");
        hasSlash ||= parts.length === 0 && node.target.endsWith("/");
        trail.splice(node.target.startsWith("/") ? 0 : -1);
        parts.unshift(...partsOf(node.target));
      } else if (parts.length === 0)
        return { parent, name, node, path: here().path || "/", hasSlash };
    }
  }

  /** The same for a path that must exist. */
  find(path: string, follows = true): Place & { readonly node: FileNode } {
    const place = this.locate(path, follows || path.endsWith("/"));
    const { node } = place;
    if (node === null) throw new Errno("ENOENT");
    if (place.hasSlash && !node.isDirectory) throw new Errno("ENOTDIR");
    return { ...place, node };
  }

  /** The entries of a directory, sorted by name. */
  list(directory: FileNode): [name: string, node: FileNode][] {
    if (!directory.isDirectory) throw new Errno("ENOTDIR");
    const { real } = directory;
    if (real !== null)
      for (const name of real.origin?.entry.entries?.keys() ??
        outside(() => fs.readdirSync(real.path)))
        this.child(directory, name);
    return knownEntries(directory);
  }

  /** The nodes at and below a path. It skips real files that no program has seen. */
  *tree(path = "/", node: FileNode = this.root): Generator<[path: string, node: FileNode]> {
    yield [path, node];
    for (const [name, child] of knownEntries(node)) yield* this.tree(join(path, name), child);
  }

  /** The durable names, the oldest first. */
  durableTree(): Map<string, FileNode> {
    const found = [{ path: "", node: this.root, order: 0 }];
    for (const above of found)
      for (const [name, { node, order }] of above.node.durableEntries)
        if (node !== null)
          found.push({ path: `${above.path}/${name}`, node, order: Math.max(order, above.order) });
    return new Map(found.sort((a, b) => a.order - b.order).map(({ path, node }) => [path, node]));
  }

  /** Reads the real names below a node before it is moved or removed, so that a loss can name them. @throws TooMuchCopied */
  ownTree(node: FileNode): void {
    if (!node.isDirectory || node.real === null) return;
    for (const [, child] of this.list(node)) {
      if (child.real !== null) this.#count(0);
      this.ownTree(child);
    }
    node.real = null;
  }

  /** The data of a regular file, which is copied if it is still the real one's. @throws TooMuchCopied */
  ownData(node: FileNode): FileData {
    if (node.data === null) {
      this.#count(node.size);
      node.data = new FileData(withFoundEnd(realContent(node)));
    }
    return node.data;
  }

  /** Forgets the changes in the folders that a boot empties, unless the user's project is there. */
  dropVolatile(): void {
    for (const path of VOLATILE) {
      if (`${process.cwd()}/`.startsWith(`${path}/`)) continue;
      const place = unless(() => this.locate(path));
      place?.parent.entries.delete(place.name);
      place?.parent.durableEntries.delete(place.name);
    }
  }

  /** Replaces the names and data by what is durable. */
  restore(): void {
    const named = [...this.durableTree().values()];
    for (const node of new Set(named)) {
      node.nlink = 0;
      node.data &&= new FileData(node.data.durable);
      node.entries.clear();
      for (const [name, kept] of node.durableEntries) node.entries.set(name, kept.node);
    }
    for (const node of named) node.nlink++;
  }

  child({ entries, durableEntries, real }: FileNode, name: string): FileNode | null {
    if (real !== null && !entries.has(name)) {
      const node = real.origin
        ? this.#childInImage(real.origin, name)
        : this.#load(join(real.path, name));
      entries.set(name, node);
      this.#journal.keep({ directory: durableEntries, name, node, hides: true });
    }
    return entries.get(name) ?? null;
  }

  /** Sets a name, or with null removes it, on behalf of a container's runtime. That is durable at once, and no fault strikes it. */
  attach(parent: FileNode, name: string, node: FileNode | null): void {
    if (node !== null) node.nlink = 1;
    parent.entries.set(name, node);
    this.#journal.keep({ directory: parent.durableEntries, name, node, hides: true });
  }

  /** A node of an image. Hard links part at their first change, as in overlayfs. */
  ofImage(origin: ImageOrigin): FileNode {
    const { number, mode, uid, gid, size, mtimeMs: time, target = "" } = origin.entry;
    const node = new FileNode(FIRST_INO_OF_IMAGE + number, mode);
    node.real = { path: `${origin.image.folder}/${number}`, size, origin };
    node.times = { atime: time, mtime: time, ctime: time, birthtime: time };
    return Object.assign(node, { nlink: 1, uid, gid, target });
  }

  #childInImage({ image, entry: folder, path }: ImageOrigin, name: string): FileNode | null {
    const entry = folder.entries?.get(name);
    return entry === undefined ? null : this.ofImage({ image, entry, path: `${path}/${name}` });
  }

  #load(path: string): FileNode | null {
    if (path === SDK_FOLDER) return sdkFolderNode();
    const stats = realStats(path);
    if (stats === undefined) return null;
    const node = new FileNode(++this.#lastIno.real, stats.mode);
    node.real = { path, size: stats.size };
    node.nlink = 1;
    node.uid = stats.uid;
    node.gid = stats.gid;
    node.times = {
      atime: stats.mtimeMs,
      mtime: stats.mtimeMs,
      ctime: stats.ctimeMs,
      birthtime: stats.birthtimeMs,
    };
    // systemd gives a service no input.
    if (path === "/dev/stdin") node.target = "null";
    else if (node.isLink) node.target = attempt(() => fs.readlinkSync(path)) ?? path;
    return node;
  }

  #count(bytes: number): void {
    this.#copied.bytes += bytes;
    if (++this.#copied.files > COPIED_MAX.files || this.#copied.bytes > this.copiedBytesMax)
      throw new TooMuchCopied(
        `a change of over ${this.copiedBytesMax >> 20} MB or 10,000 of your real files`,
      );
  }
}

/** What a regular file held when the run began. */
export function realContent({ real }: FileNode): Buffer {
  if (!real?.size) return Buffer.alloc(0);
  return outside(() => (real.origin ? readCached(real) : fs.readFileSync(real.path)));
}

const ZEROS = Buffer.alloc(1 << 20);

/** Whole megabytes of zeros at the end of a real file count as never written, such as the 64 MB that etcd allocates for its log. */
function withFoundEnd(bytes: Buffer): Content {
  let end = bytes.length;
  while (end >= ZEROS.length && bytes.subarray(end - ZEROS.length, end).equals(ZEROS))
    end -= ZEROS.length;
  const content = Draft.of(bytes);
  content.filledBytes = end;
  return content;
}

function knownEntries({ entries }: FileNode): [string, FileNode][] {
  return [...entries]
    .filter((entry): entry is [string, FileNode] => entry[1] !== null)
    .sort(([a], [b]) => (a < b ? -1 : 1));
}

const realStats = (path: string): fs.Stats | undefined =>
  attempt(() => fs.lstatSync(path, { throwIfNoEntry: false }));

/** A real file that may not be seen counts as missing. */
function attempt<T>(task: () => T): T | undefined {
  try {
    return outside(task);
  } catch {
    return undefined;
  }
}
