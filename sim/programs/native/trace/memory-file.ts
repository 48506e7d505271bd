import { callNumber, cString, MAP, NO_BYTES, PROT, SEEK } from "../abi/index.js";
import { must, realCall, scratch, viewOf } from "./libc.js";

const MFD_CLOEXEC = 1;

let made = 0;

/** A memfd of the tracer, which traced processes can map or execute. */
export class MemoryFile {
  /** As /proc/PID/maps shows it. */
  readonly name = `/memfd:orrery-${++made} (deleted)`;
  /** By which a traced process opens it. */
  readonly path: string;
  readonly #fd: number;
  #size = 0;
  #mapping = { at: 0, bytes: NO_BYTES };

  constructor(content: Buffer = NO_BYTES) {
    cString(`orrery-${made}`).copy(scratch.bytes);
    this.#fd = must("memfd_create", scratch.at, MFD_CLOEXEC);
    this.path = `/proc/${must("getpid")}/fd/${this.#fd}`;
    this.write(content, 0);
  }

  get size(): number {
    return this.#size;
  }

  resize(size: number): void {
    if (size !== this.#size) must("ftruncate", this.#fd, size);
    this.#size = size;
  }

  write(bytes: Buffer, offset: number): void {
    for (let done = 0; done < bytes.length;) {
      done += must(
        "pwrite64",
        this.#fd,
        scratch.at,
        bytes.copy(scratch.bytes, 0, done),
        offset + done,
      );
      this.#size = Math.max(this.#size, offset + done);
    }
  }

  /** A copy of a range, which gives no memory to its holes. */
  read(size: number, offset: number): Buffer {
    const bytes = Buffer.alloc(Math.max(0, Math.min(size, this.#size - offset)));
    for (let done = 0; done < bytes.length;) {
      const wanted = Math.min(bytes.length - done, scratch.bytes.length);
      const count = must("pread64", this.#fd, scratch.at, wanted, offset + done);
      done += scratch.bytes.copy(bytes, done, 0, count);
    }
    return bytes;
  }

  /** Its content without a copy. The view is valid until the next call of any method. */
  view(): Buffer {
    if (this.#mapping.bytes.length < this.#size) {
      this.#unmap();
      const at = must("mmap", 0, this.#size, PROT.READ | PROT.WRITE, MAP.SHARED, this.#fd);
      this.#mapping = { at, bytes: viewOf(at, this.#size) };
    }
    return this.#mapping.bytes.subarray(0, this.#size);
  }

  /** The parts of a range whose pages have memory. Even a read of the others would allocate them. */
  *extents([from, to]: readonly [number, number]): Iterable<readonly [from: number, to: number]> {
    for (let end = from; end < to;) {
      const next = realCall(callNumber("lseek"), this.#fd, end, SEEK.DATA);
      if (next < 0 || next >= to) return;
      end = must("lseek", this.#fd, next, SEEK.HOLE);
      yield [next, Math.min(end, to)];
    }
  }

  /** Where its last page ends that has memory, or `from` if that is later. */
  endOfData(from: number): number {
    return [...this.extents([from, Infinity])].at(-1)?.[1] ?? from;
  }

  /** Maps it into the tracer as code, for good. Returns the address. */
  mapAsCode(): number {
    return must("mmap", 0, this.#size, PROT.READ | PROT.EXEC, MAP.PRIVATE, this.#fd);
  }

  close(): void {
    this.#unmap();
    this.#size = 0;
    must("close", this.#fd);
  }

  #unmap(): void {
    const { at, bytes } = this.#mapping;
    if (at !== 0) must("munmap", at, bytes.length);
    this.#mapping = { at: 0, bytes: NO_BYTES };
  }
}
