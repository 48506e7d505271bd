/** The numbers and vectors of TLS. See RFC 8446, section 3. */

export const EMPTY: Buffer = Buffer.alloc(0);

/** A message that is too short, or that cannot be decrypted. */
export class Malformed extends Error {}

/** In network byte order. @param width - in bytes */
export function uint(width: number, value: number): Buffer {
  const bytes = Buffer.alloc(width);
  bytes.writeUIntBE(value, 0, width);
  return bytes;
}

/** Joins the parts, and puts their length in front. @param width - of the length, in bytes */
export function vector(width: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([uint(width, body.length), body]);
}

/** Reads the fields of one message in order. Each method throws `Malformed` if the message ends too soon. */
export class Fields {
  constructor(private rest: Buffer) {}

  get isAtEnd(): boolean {
    return this.rest.length === 0;
  }

  bytes(count: number): Buffer {
    if (count > this.rest.length) throw new Malformed();
    const taken = this.rest.subarray(0, count);
    this.rest = this.rest.subarray(count);
    return taken;
  }

  uint(width: number): number {
    return this.bytes(width).readUIntBE(0, width);
  }

  vector(width: number): Buffer {
    return this.bytes(this.uint(width));
  }
}

/** A record, or a message of the handshake. Its head begins with its type, and ends with the length of its body. */
export interface Frame {
  readonly type: number;
  readonly head: Buffer;
  readonly body: Buffer;
}

/** Cuts a stream of bytes into frames. */
export class Frames {
  #unread = EMPTY;

  constructor(
    private readonly headBytes: number,
    private readonly lengthBytes: number,
  ) {}

  add(bytes: Buffer): void {
    this.#unread = Buffer.concat([this.#unread, bytes]);
  }

  /** The head of the next frame, whose body may be incomplete. */
  get head(): Buffer | null {
    return this.#unread.length < this.headBytes ? null : this.#unread.subarray(0, this.headBytes);
  }

  /** Null until the whole frame has arrived. */
  take(): Frame | null {
    const { head, headBytes, lengthBytes } = this;
    if (head === null) return null;
    const end = headBytes + head.readUIntBE(headBytes - lengthBytes, lengthBytes);
    if (this.#unread.length < end) return null;
    const body = this.#unread.subarray(headBytes, end);
    this.#unread = this.#unread.subarray(end);
    return { type: head.readUInt8(0), head, body };
  }
}
