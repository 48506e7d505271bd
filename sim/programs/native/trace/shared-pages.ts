import { fail, NO_BYTES, setWord, wordAt } from "../abi/index.js";
import { SHARED } from "../cpu/index.js";
import { vdsoImage } from "./images.js";
import { MemoryFile } from "./memory-file.js";

const VDSO = vdsoImage();

/** The tracer's side of the pages that all processes of a line have. */
export class SharedPages {
  readonly file = new MemoryFile(VDSO);
  #bytes: Buffer;

  /** @param readingNs - what each reading of a program adds to the time */
  constructor(readonly readingNs = 1) {
    this.file.resize(SHARED.bytes);
    this.#bytes = this.file.view();
    setWord(this.#bytes, SHARED.readingNs, readingNs);
  }

  /** Monotonic time in ns. */
  get now(): number {
    return wordAt(this.#bytes, SHARED.now);
  }

  set now(ns: number) {
    setWord(this.#bytes, SHARED.now, ns);
  }

  /** Wall time minus monotonic time, in ns. */
  get wallOffset(): bigint {
    return this.#bytes.readBigInt64LE(SHARED.wall);
  }

  set wallOffset(ns: bigint) {
    this.#bytes.writeBigInt64LE(ns, SHARED.wall);
  }

  /** Once this is negative, a reading of the clock is a system call. */
  get readingsLeft(): number {
    return this.#bytes.readInt32LE(SHARED.readings);
  }

  set readingsLeft(count: number) {
    this.#bytes.writeInt32LE(count, SHARED.readings);
  }

  /** What `gettid` returns where it needs no stop. */
  set threadId(id: number) {
    this.#bytes.writeInt32LE(id, SHARED.threadId);
  }

  /** Puts bytes where an injected call finds them, and returns their address there. */
  put(bytes: Buffer, offset = 0): number {
    if (SHARED.room + offset + bytes.length > SHARED.bytes) fail("E2BIG");
    bytes.copy(this.#bytes, SHARED.room + offset);
    return SHARED.at + SHARED.room + offset;
  }

  close(): void {
    // A late use must be an exception, and no access to unmapped memory.
    this.#bytes = NO_BYTES;
    this.file.close();
  }
}
