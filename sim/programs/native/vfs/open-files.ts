import { type FileNode, type OpenFile, type Range, unless } from "../../files/index.js";
import { fail, NO_BYTES, O, PAGE_BYTES } from "../abi/index.js";
import {
  attached,
  Description,
  gigabytes,
  type Kernel,
  LIMITS,
  type Named,
  type Task,
  type Thread,
  type Wait,
} from "../kernel/index.js";
import { MemoryFile } from "../trace/index.js";
import { changeDisk, syncFiles } from "./changes.js";
import { IN, notify } from "./inotify.js";
import { FileLocks } from "./locks.js";
import { isOfMachine, pathOnDisk } from "./machine.js";
import { holdShared } from "./shared-volumes.js";

/** A description with a position: a regular file or a folder. */
export abstract class Seekable extends Description implements Named {
  override readonly isOfHost = true;
  position = 0;
  /** Of a folder: its entries when it was last read from the start. */
  listing: readonly (readonly [name: string, node: FileNode])[] = [];

  constructor(
    readonly node: FileNode,
    public path: string,
    flags: number,
  ) {
    super();
    this.flags = (flags & ~(O.CREAT | O.EXCL | O.NOCTTY | O.TRUNC | O.CLOEXEC)) | O.LARGEFILE;
  }

  abstract readAt(size: number, position: number): Buffer;

  override get unreadBytes(): number {
    return Math.max(0, this.node.size - this.position);
  }

  override read(size: number): Buffer {
    const bytes = this.readAt(size, this.position);
    this.position += bytes.length;
    return bytes;
  }
}

/** A file whose text is made up when it is opened, as those of /proc are. With O_PATH it stands for any file. */
export class MadeUpFile extends Seekable {
  constructor(
    { node, path }: Named,
    flags: number,
    private readonly bytes: Buffer = NO_BYTES,
  ) {
    super(node, path, flags);
  }

  readAt(size: number, position: number): Buffer {
    return this.node.isDirectory ? fail("EISDIR") : this.bytes.subarray(position, position + size);
  }

  /** The writable ones are settings without an effect here. */
  override write(bytes: Buffer): number {
    return bytes.length;
  }
}

/** How much a line may still write before the pages of its disk are counted, which takes time. */
const allowanceOf = attached((_: Kernel) => ({ bytes: COUNTED_AFTER_BYTES }));

/** The least allowance. So a line can pass the limit by this much. */
const COUNTED_AFTER_BYTES = 256 << 20;

/** A larger memfd moves from the disk to real memory. */
const MEMFD_BYTES_MAX = 2 * 2 ** 30;

/** Linux's MAX_RW_COUNT. */
const READ_BYTES_MAX = 0x7fff_f000;

/** The logical block of most disks, to which O_DIRECT must be aligned: see open(2). */
const SECTOR_BYTES = 512;

interface Written {
  readonly position: number;
  readonly count: number;
}

/** Begins the path of a file of memfd_create(2). */
export const MEMFD_PREFIX = "/dev/shm/memfd:";

/** A file or folder on the disk of the host. */
export class DiskFile extends Seekable {
  readonly #diskFd: number;
  readonly #endHold: (() => void) | undefined;

  constructor(
    private readonly kernel: Kernel,
    readonly file: OpenFile,
    flags: number,
    path: string = file.path,
  ) {
    super(file.node, path, flags);
    this.#diskFd = kernel.disk.add(file);
    // An open folder shows a change only when it is listed.
    if (this.isReadable && !file.node.isDirectory) this.#endHold = holdShared(kernel, path);
  }

  get locks(): FileLocks {
    return this.kernel.host.locks.getOrInsertComputed(this.node, () => new FileLocks());
  }

  /** Present for a large memfd. Only its pages in use count, as memory: .NET asks for 2 TB at its start. */
  get memory(): MemoryFile | undefined {
    const { memory } = this.node;
    return memory instanceof MemoryFile ? memory : undefined;
  }

  readAt(size: number, position: number): Buffer {
    if (this.memory !== undefined) return this.memory.read(size, position);
    this.kernel.disk.mapped.collect(this.node.data, [position, position + size]);
    const bytes = Buffer.allocUnsafe(
      Math.max(0, Math.min(size, READ_BYTES_MAX, this.node.size - position)),
    );
    return bytes.subarray(0, this.file.read(bytes, position));
  }

  /**
   * Syncs nothing, so `afterWrite` must follow.
   *
   * @param at - null for the description's own position. With O_APPEND, Linux ignores both: see pwrite(2)
   */
  writeAt(thread: Thread, bytes: Buffer, at: number | null, flags: number = this.flags): Written {
    const { kernel, path } = this;
    const file = this.#usedBy(thread);
    const position = flags & O.APPEND ? this.node.size : (at ?? this.position);
    if (bytes.length === 0) return { position, count: 0 };
    if (flags & O.DIRECT && (position % SECTOR_BYTES !== 0 || bytes.length % SECTOR_BYTES !== 0))
      this.#refuseUnaligned();
    this.#moveLargeMemfd(thread, position + bytes.length);
    if (this.memory === undefined) checkDiskLimit(thread.kernel, bytes.length);
    const crossesPages = (): boolean => file.roomFor(bytes, position) !== null;
    let count = bytes.length;
    if (this.memory !== undefined) this.memory.write(bytes, position);
    else
      count = changeDisk(thread, { call: "write", path, crossesPages }, () =>
        kernel.disk.write(file, bytes, position),
      );
    if (at === null) this.position = position + count;
    notify(kernel, this, IN.MODIFY);
    return { position, count };
  }

  /** Ends a write. With O_DSYNC, which O_SYNC includes, a sync of its range follows (`generic_write_sync` in Linux). */
  afterWrite(
    thread: Thread,
    { position, count }: Written,
    flags: number = this.flags,
  ): number | Wait {
    if (!(flags & O.DSYNC)) return count;
    const call = (flags & O.SYNC) === O.SYNC ? "fsync" : "fdatasync";
    return syncFiles(
      thread,
      call,
      [{ file: this.file, range: [position, position + count] }],
      count,
    );
  }

  resize(thread: Thread, size: number): void {
    if (size < 0) fail("EINVAL");
    this.#moveLargeMemfd(thread, size);
    if (this.memory !== undefined) this.memory.resize(size);
    else
      changeDisk(thread, { call: "ftruncate", path: this.path }, () =>
        this.kernel.disk.truncate(this.#usedBy(thread), size),
      );
    notify(this.kernel, this, IN.MODIFY);
  }

  /** Makes a range a hole, and keeps the size. */
  punch(thread: Thread, range: Range): void {
    changeDisk(thread, { call: "write", path: this.path }, () =>
      this.kernel.disk.punch(this.#usedBy(thread), range),
    );
    notify(this.kernel, this, IN.MODIFY);
  }

  /** The first offset from `at` on that is in data, or in a hole. It is the size or more if there is none: see lseek(2). */
  next(kind: "data" | "hole", at: number): number {
    const { disk } = this.kernel;
    const { data, size } = this.node;
    if (data === null || this.memory !== undefined) return kind === "data" ? at : size;
    disk.mapped.collect(data);
    return kind === "data" ? data.latest.nextData(at) : data.latest.nextHole(at);
  }

  /** tmpfs takes any alignment. */
  #refuseUnaligned(): void {
    if (!this.path.startsWith("/dev/shm/")) fail("EINVAL");
  }

  #moveLargeMemfd({ kernel }: Thread, size: number): void {
    const { node, path } = this;
    if (size > MEMFD_BYTES_MAX && path.startsWith(MEMFD_PREFIX))
      node.memory ??= kernel.host.pageCache.takeCopy(kernel, kernel.disk.overlay.ownData(node));
  }

  /** The disk asks the owner of a file whether a fault lets the call fail. */
  #usedBy({ kernel }: Thread): OpenFile {
    this.file.owner = kernel.owner;
    return this.file;
  }

  override leaveLine(): void {
    this.file.outlastsOwner = true;
    if (this.node.data !== null) this.kernel.host.pageCache.passed.add(this.node.data);
  }

  /** The close of any descriptor ends the POSIX locks of its process. */
  override release(task?: Task): void {
    if (task !== undefined) this.locks.dropAllOf(task);
    super.release();
  }

  protected override close(): void {
    const { disk } = this.kernel;
    this.locks.dropAllOf(this);
    if (this.file.replaces) disk.mapped.collect(this.node.data);
    disk.close(this.#diskFd);
    this.#endHold?.();
    if (this.isWritable) notify(this.kernel, this, IN.CLOSE_WRITE);
  }
}

/** The disk is in the memory of the real machine. Call it before each write. */
function checkDiskLimit(kernel: Kernel, count: number): void {
  const allowance = allowanceOf(kernel);
  // Even one byte can need a new page.
  allowance.bytes -= count + PAGE_BYTES;
  if (allowance.bytes < 0) {
    const free = LIMITS.diskBytes - kernel.disk.bytesInUse() - count;
    allowance.bytes = Math.max(free, COUNTED_AFTER_BYTES);
    if (free < 0)
      kernel.giveUp(
        `reached the limit of ${gigabytes(LIMITS.diskBytes)} of data in files; configure smaller preallocated files`,
      );
  }
  if (!kernel.owner.isAlive) fail("EFBIG");
}

/** Where a file is now, because it or a folder above it may have been renamed. One without a name keeps its last path. */
export function presentPath(kernel: Kernel, named: Named): string {
  const { overlay } = kernel.disk;
  const { node } = named;
  if (
    node.nlink === 0 ||
    isOfMachine(kernel, named.path) ||
    unless(() => overlay.locate(pathOnDisk(kernel, named.path)).node) === node
  )
    return named.path;
  const mount = kernel.container?.mountOf(named.path);
  for (const [path, each] of overlay.tree(mount?.target || "/", mount?.source.node))
    if (each === node) named.path = path;
  return named.path;
}
