import fs from "node:fs";
import type { ImageEntry, UnpackedImage } from "../../images/index.js";
import { outside } from "../runtime/index.js";
import type { FileData } from "./file-data.js";
import type { DurableName } from "./journal.js";
import { PAGE_BYTES } from "./pages.js";

const { S_IFDIR, S_IFLNK, S_IFMT, S_IFREG } = fs.constants;

/** Node does not export this class. */
const BIG_STATS: object = Object.getPrototypeOf(outside(() => fs.statSync("/", { bigint: true })));

/** libuv's `UV_DIRENT_*` are 1 to 7, in this order. */
const DIRENT_TYPES = (["REG", "DIR", "LNK", "IFO", "SOCK", "CHR", "BLK"] as const).map(
  (type) => fs.constants[`S_IF${type}`],
);

/** Where a node of an image is from. Only a regular one has a real file. */
export interface ImageOrigin {
  readonly image: UnpackedImage;
  readonly entry: ImageEntry;
  /** Its first path on the disk. */
  readonly path: string;
}

/** A file, directory, symbolic link or device, under all its names. */
export class FileNode {
  uid: number = process.getuid?.() ?? 0;
  gid: number = process.getgid?.() ?? 0;
  nlink = 0;
  /** In ms since 1970. */
  times: Record<"atime" | "mtime" | "ctime" | "birthtime", number>;
  /** The times that a native program has set, in ns, which a number of ms cannot hold. Each is valid until its time changes. */
  exactTimes?: { readonly atime?: bigint; readonly mtime?: bigint };
  /** The real file that has its data or its other entries. */
  real: { readonly path: string; readonly size: number; readonly origin?: ImageOrigin } | null =
    null;
  /** Of a regular file; null while the real one has it. */
  data: FileData | null = null;
  /** Of a real file: whether its owner, number and times were replaced by ones that are the same on each machine. */
  isTamed = false;
  /** Of a memfd that is too large for `data`, and lives in real memory instead. */
  memory?: { readonly size: number };
  /** Of a symbolic link. */
  target = "";
  /** Of a directory. Null hides a real entry. */
  readonly entries = new Map<string, FileNode | null>();
  readonly durableEntries = new Map<string, DurableName<FileNode>>();

  /** @param mode - with the bits of its type */
  constructor(
    public ino: number,
    public mode: number,
  ) {
    const now = Date.now();
    this.times = { atime: now, mtime: now, ctime: now, birthtime: now };
  }

  get isFile(): boolean {
    return (this.mode & S_IFMT) === S_IFREG;
  }

  get isDirectory(): boolean {
    return (this.mode & S_IFMT) === S_IFDIR;
  }

  get isLink(): boolean {
    return (this.mode & S_IFMT) === S_IFLNK;
  }

  get size(): number {
    if (this.isDirectory) return PAGE_BYTES;
    return (
      this.memory?.size ?? this.data?.size ?? this.real?.size ?? Buffer.byteLength(this.target)
    );
  }

  /** Notes a change of its data or entries. */
  touch(): void {
    this.times.mtime = Date.now();
    this.times.ctime = this.times.mtime;
  }

  chmod(permissions: number): void {
    this.mode = (this.mode & S_IFMT) | permissions;
  }

  /** Its `st_blocks`, in units of 512 bytes. */
  sectors(): number {
    const data = this.memory === undefined ? this.data : null;
    return (data?.allocatedBytes ?? Math.ceil(this.size / PAGE_BYTES) * PAGE_BYTES) / 512;
  }

  stats(isBig: boolean): object {
    const { mode, nlink, uid, gid, ino, size } = this;
    const blocks = this.sectors();
    const fields = {
      dev: 1,
      mode,
      nlink,
      uid,
      gid,
      rdev: 0,
      blksize: PAGE_BYTES,
      ino,
      size,
      blocks,
    };
    const stats = Object.create(isBig ? BIG_STATS : fs.Stats.prototype);
    for (const [name, value] of Object.entries(fields)) stats[name] = isBig ? BigInt(value) : value;
    for (const [name, ms] of Object.entries(this.times)) {
      stats[`${name}Ms`] = isBig ? BigInt(Math.floor(ms)) : ms;
      if (isBig) stats[`${name}Ns`] = BigInt(Math.round(ms * 1000)) * 1000n;
      stats[name] = new Date(Math.round(ms));
    }
    return stats;
  }

  dirent(name: string | Buffer, parentPath: string): fs.Dirent {
    return Reflect.construct(fs.Dirent, [
      name,
      DIRENT_TYPES.indexOf(this.mode & S_IFMT) + 1,
      parentPath,
    ]);
  }
}
