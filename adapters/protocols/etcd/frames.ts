/** Length of an HTTP/2 frame's header. */
export const FRAME_HEADER = 9;

/** Header of an HTTP/2 frame. */
export interface FrameSeen {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
}

/** Reads a frame's header. */
export function frameAt(bytes: Buffer): FrameSeen {
  return {
    type: bytes[3] ?? 0,
    flags: bytes[4] ?? 0,
    stream: bytes.readUInt32BE(5) & 0x7fff_ffff,
  };
}

/** Finds the frames in one direction of an HTTP/2 connection, without the client's preface. */
export class FrameReader {
  readonly #seen: (frame: FrameSeen) => void;
  #head: Buffer = Buffer.alloc(0);
  #payload = 0;

  constructor(seen: (frame: FrameSeen) => void) {
    this.#seen = seen;
  }

  /** True if the last frame is complete. */
  get atBoundary(): boolean {
    return this.#payload === 0 && this.#head.length === 0;
  }

  /** Takes the next bytes. */
  read(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#payload > 0) {
        const length = Math.min(this.#payload, chunk.length - at);
        this.#payload -= length;
        at += length;
        continue;
      }
      const missing = FRAME_HEADER - this.#head.length;
      this.#head = Buffer.concat([this.#head, chunk.subarray(at, at + missing)]);
      at += missing;
      if (this.#head.length < FRAME_HEADER) return;
      this.#payload = this.#head.readUIntBE(0, 3);
      this.#seen(frameAt(this.#head));
      this.#head = Buffer.alloc(0);
    }
  }
}
