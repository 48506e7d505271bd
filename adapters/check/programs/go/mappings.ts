import { Disks, FileData, filled, performNow } from "../files/index.js";
import type { Process } from "../runtime/index.js";
import { failure } from "./linux.js";
import type { Memory } from "./program.js";

/** So much of a mapping has memory behind it. */
export const MAPPED_BYTES_MAX = 64 << 20;

export const BEYOND_LIMIT = "which is beyond the limits of the simulation";

/** The files that a process has mapped for reading. Each is a copy in its memory, which follows the writes of all processes. */
export class Mappings {
  /** Each removes the mapping at an address. */
  readonly #removers = new Map<number, () => void>();

  constructor(
    private readonly owner: Process,
    private readonly memory: Memory,
  ) {}

  /** @param at - the address of zeroed memory */
  add(fd: number, at: number, offset: number, length: number): void {
    const { owner, memory } = this;
    const file = Disks.of(owner).file(owner, fd, "mmap");
    if (file === undefined) throw failure("EBADF");
    const data = file.inode instanceof FileData ? file.inode : null;
    const source = data ?? { view: performNow(owner, "readFile", [file.path]) as Buffer };
    const size = Math.min(length, MAPPED_BYTES_MAX);
    let usedBytes = 0;
    const copy = (from: number, to: number): void => {
      if (!owner.isAlive) return void data?.watchers.delete(copy);
      const { view } = source;
      if (length > size && view.length - offset > size) {
        // The failed call keeps the program from reading beyond its memory.
        throw owner.refuse(`an mmap of a file of over ${MAPPED_BYTES_MAX >> 20} MB`, BEYOND_LIMIT);
      }
      const [start, end] = [Math.max(from - offset, 0), Math.min(to - offset, size)];
      if (start >= end) return;
      const target = memory(at + start, end - start);
      target.fill(0, view.subarray(offset + start).copy(target));
      usedBytes = Math.max(usedBytes, end);
    };
    copy(0, filled(source.view).length);
    data?.watchers.add(copy);
    this.#removers.set(at, () => {
      data?.watchers.delete(copy);
      memory(at, usedBytes).fill(0);
    });
  }

  remove(at: number): void {
    this.#removers.get(at)?.();
    this.#removers.delete(at);
  }
}
