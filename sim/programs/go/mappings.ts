import fs from "node:fs";
import {
  Disks,
  FileData,
  OpenFile,
  PAGE_BYTES,
  performNow,
  promised,
  type SharedMapping,
} from "../files/index.js";
import { failure } from "../linux/index.js";
import type { Process } from "../runtime/index.js";
import type { Memory } from "./program.js";

/** So much of a mapping that is only read has memory behind it. */
export const MAPPED_BYTES_MAX = 64 << 20;

export const BEYOND_LIMIT = "which is beyond the limits of the simulation";

/** `shared` and `private` can be written. */
type Access = "read" | "shared" | "private";

interface Mapping extends SharedMapping {
  readonly access: Access;
  /** Stops following the file. */
  release(): void;
}

/** The files that a process has mapped. Each is a copy in its memory, which follows the writes of all processes. */
export class Mappings {
  /** By address. */
  readonly #all = new Map<number, Mapping>();

  constructor(
    private readonly owner: Process,
    private readonly memory: Memory,
  ) {}

  /** @param at - the address of zeroed memory */
  add(fd: number, at: number, offset: number, length: number, access: Access): void {
    const file = Disks.of(this.owner).file(this.owner, fd, "mmap");
    if (file === undefined) throw failure("EBADF");
    if (offset % PAGE_BYTES !== 0) throw failure("EINVAL");
    if (access === "shared" && !(file.flags & fs.constants.O_RDWR)) throw failure("EACCES");
    this.#map(file, at, offset, length, access);
  }

  /** Maps the same file at another address, with another length. Go then removes the old mapping. */
  copy(from: number, at: number, length: number): void {
    const old = this.#all.get(from);
    if (old === undefined) throw failure("EFAULT");
    this.#map(old.file, at, old.offset, length, old.access);
    if (old.access === "private") old.bytes([old.offset, old.end()]).copy(this.memory(at, length));
  }

  remove(at: number): void {
    this.#all.get(at)?.release();
    this.#all.delete(at);
  }

  /** `msync` with `MS_SYNC`. Faults and stories see it as an `fdatasync`. */
  async sync(from: number, length: number): Promise<void> {
    const { owner } = this;
    const [at = 0, mapping] =
      [...this.#all].find(
        ([start, each]) => from >= start && from < start + each.end() - each.offset,
      ) ?? [];
    if (mapping?.access !== "shared") return;
    const disk = Disks.of(owner);
    const { path, node, flags } = mapping.file;
    // The program may have closed its own descriptor.
    const file = new OpenFile(owner, path, node, flags);
    const start = mapping.offset + from - at;
    const fd = disk.add(file);
    const sync = disk.beginSync(file, "fdatasync", [start, start + length]);
    await promised(owner, "fdatasync", fd, sync).finally(() => disk.close(fd));
  }

  #map(file: OpenFile, at: number, offset: number, length: number, access: Access): void {
    const { owner, memory } = this;
    const disk = Disks.of(owner);
    const data = file.inode;
    const { latest } = data ?? new FileData(performNow(owner, "readFile", [file.path]) as Buffer);
    const size = access === "read" ? Math.min(length, MAPPED_BYTES_MAX) : length;
    let usedBytes = access === "private" ? size : 0;
    const follow = (from: number, to: number): void => {
      if (!owner.isAlive) return void data?.watchers.delete(follow);
      if (length > size && latest.size - offset > size) {
        // The failed call keeps the program from reading beyond its memory.
        throw owner.refuse(`an mmap of a file of over ${MAPPED_BYTES_MAX >> 20} MB`, BEYOND_LIMIT);
      }
      const [start, end] = [Math.max(from - offset, 0), Math.min(to - offset, size)];
      if (start >= end) return;
      const target = memory(at + start, end - start);
      target.fill(0, latest.read(target, offset + start));
      usedBytes = Math.max(usedBytes, end);
    };
    disk.mapped.collect(data);
    follow(0, latest.filledBytes);
    if (access !== "private") data?.watchers.add(follow);
    const mapping: Mapping = {
      file,
      offset,
      access,
      end: () => offset + size,
      bytes: ([from, to]) => memory(at + from - offset, to - from),
      release() {
        disk.mapped.remove((each) => each === mapping);
        data?.watchers.delete(follow);
        memory(at, usedBytes).fill(0);
      },
    };
    if (access === "shared") disk.mapped.add(mapping);
    this.#all.set(at, mapping);
  }
}
