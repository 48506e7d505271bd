import fs from "node:fs";
import { outside, type Process } from "../runtime/index.js";
import { fileError } from "./errors.js";
import type { FileData } from "./file-data.js";
import type { FileNode } from "./file-node.js";
import { endOfPage } from "./pages.js";

const { O_APPEND, O_NONBLOCK, O_RDWR, O_WRONLY } = fs.constants;

const opened = new WeakSet<FileNode>();

/** Whether a process has ever opened it, and not only seen its name. */
export const wasOpened = (node: FileNode): boolean => opened.has(node);

/** What a descriptor stands for. */
export class OpenFile {
  /** Whether its opening has emptied a file that existed. */
  replaces = false;
  /** Whether that file had data. */
  replacesData = false;
  /** After a short write, the next one fails. */
  isFull = false;
  /** Whether it was passed to another process, so that the end of its owner does not close it. */
  outlastsOwner = false;
  #position = 0;
  /** Reads the real file until the host has a copy. */
  readonly #realFd: number = -1;

  /** @param path - the name under which it was opened */
  constructor(
    public owner: Process,
    readonly path: string,
    readonly node: FileNode,
    readonly flags: number,
  ) {
    const { real, data, isDirectory } = node;
    if (real !== null && data === null && !isDirectory && !(flags & O_WRONLY))
      this.#realFd = outside(() => fs.openSync(real.path, flags & O_NONBLOCK));
    if (real !== null) opened.add(node);
  }

  /** Null unless it is a regular file that the host has made or copied. */
  get inode(): FileData | null {
    return this.node.data;
  }

  get canWrite(): boolean {
    return (this.flags & (O_WRONLY | O_RDWR)) !== 0;
  }

  read(into: Buffer, position: number | null): number {
    const { data, isDirectory, isFile } = this.node;
    if (this.flags & O_WRONLY) throw fileError("EBADF", "read");
    if (isDirectory) throw fileError("EISDIR", "read");
    const at = position ?? this.#position;
    const count =
      data?.latest.read(into, at) ??
      outside(() => fs.readSync(this.#realFd, into, 0, into.length, isFile ? at : null));
    if (position === null) this.#position += count;
    return count;
  }

  /** Reads up to the end, which the size of a file in `/proc` does not tell. */
  readRest(): Buffer {
    const pieces: Buffer[] = [];
    for (;;) {
      const piece = Buffer.allocUnsafe(Math.max(this.node.size - this.#position, 1_024));
      const count = this.read(piece, null);
      if (count === 0) return Buffer.concat(pieces);
      pieces.push(piece.subarray(0, count));
    }
  }

  /** Where a write begins. With `O_APPEND`, Linux ignores the position: see pwrite(2). */
  placeOf(position: number | null): number {
    return this.flags & O_APPEND ? this.node.size : (position ?? this.#position);
  }

  /** How many bytes of an append fit into the last page of the file; null if all do, or if it is no append. */
  roomFor({ length }: Buffer, position: number | null): number | null {
    const at = this.placeOf(position);
    return at >= this.node.size && at + length > endOfPage(at) ? endOfPage(at) - at : null;
  }

  /** Only `Disk` may call it. Returns where it has written. */
  write(bytes: Buffer, position: number | null): number {
    const at = this.placeOf(position);
    if (bytes.length === 0) return at;
    this.inode?.write(bytes, at);
    this.node.touch();
    if (position === null) this.#position = at + bytes.length;
    return at;
  }

  close(): void {
    if (this.#realFd >= 0) outside(() => fs.closeSync(this.#realFd));
  }
}
