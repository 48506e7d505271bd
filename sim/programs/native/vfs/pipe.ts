import type { FileNode } from "../../files/index.js";
import { fail, NO_BYTES, POLL, S } from "../abi/index.js";
import { Description } from "../kernel/index.js";

declare module "../kernel/index.js" {
  interface HostKernel {
    readonly fifos: WeakMap<FileNode, Pipe>;
  }
}

/** See pipe(7). */
export const PIPE_BYTES = 64 << 10;
const PIPE_BUF = 4096;

/** The buffer of a pipe or FIFO. */
export class Pipe {
  bytes: Buffer = NO_BYTES;
  capacity = PIPE_BYTES;
  readonly ends = new Set<PipeEnd>();
  hadWriter = false;

  has(side: "isReadable" | "isWritable"): boolean {
    for (const end of this.ends) if (end[side]) return true;
    return false;
  }

  get room(): number {
    return this.capacity - this.bytes.length;
  }

  changed(): void {
    for (const end of this.ends) end.changed();
  }
}

export class PipeEnd extends Description {
  override readonly isOfHost = true;
  override mode = S.IFIFO | 0o600;

  constructor(
    readonly pipe: Pipe,
    access: number,
  ) {
    super();
    this.flags = access;
    pipe.ends.add(this);
    pipe.hadWriter ||= this.isWritable;
    pipe.changed();
  }

  override get unreadBytes(): number {
    return this.pipe.bytes.length;
  }

  override poll(): number {
    const { pipe } = this;
    const ofReader =
      (pipe.bytes.length > 0 ? POLL.IN : 0) |
      (pipe.hadWriter && !pipe.has("isWritable") ? POLL.HUP : 0);
    const ofWriter =
      (pipe.room >= PIPE_BUF ? POLL.OUT : 0) | (pipe.has("isReadable") ? 0 : POLL.ERR);
    return (this.isReadable ? ofReader : 0) | (this.isWritable ? ofWriter : 0);
  }

  override read(size: number): Buffer | null {
    const { pipe } = this;
    if (pipe.bytes.length === 0) return pipe.has("isWritable") ? null : NO_BYTES;
    const wasFull = pipe.room < PIPE_BUF;
    const bytes = pipe.bytes.subarray(0, size);
    pipe.bytes = pipe.bytes.subarray(size);
    if (wasFull) pipe.changed();
    return bytes;
  }

  override write(bytes: Buffer): number | null {
    const { pipe } = this;
    if (!pipe.has("isReadable")) fail("EPIPE");
    if (pipe.room < Math.min(bytes.length, PIPE_BUF)) return null;
    const taken = bytes.subarray(0, pipe.room);
    pipe.bytes = Buffer.concat([pipe.bytes, taken]);
    for (const end of pipe.ends) if (end.isReadable) end.changed();
    return taken.length;
  }

  protected override close(): void {
    const { pipe } = this;
    pipe.ends.delete(this);
    pipe.changed();
    if (pipe.ends.size > 0) return;
    pipe.bytes = NO_BYTES;
    pipe.hadWriter = false;
  }
}
