import { FRAME_HEADER, type FrameSeen, frameAt } from "./frames.js";

/**
 * Replaces slashes by full stops in the `:authority` header of incoming HTTP/2 connections. For an endpoint with a
 * scheme, the Go client of etcd 3.4 sends `:authority: http://host:port` in some calls (`etcdctl endpoint status`).
 * Node's HTTP/2 refuses such a slash with PROTOCOL_ERROR and has no option to accept it. Both characters have six bits
 * in HPACK's Huffman code and one byte without it, so lengths and later references stay the same.
 * Sources: RFC 9113 sections 4.1 and 6.2, RFC 7541 sections 5.1, 5.2 and 6 and appendix B.
 */
export class AuthorityRewriter {
  readonly #seen: (frame: FrameSeen) => void;
  readonly #added: Buffer;
  /** The received part of an incomplete frame. */
  #rest: Buffer = Buffer.alloc(0);
  #preface = 24;
  /** Remaining payload bytes of a frame that is passed through unchanged. */
  #through = 0;

  /**
   * @param seen - called with the header of each frame
   * @param added - a header field that each request gets, see `headerField`
   */
  constructor(seen: (frame: FrameSeen) => void = () => {}, added: Buffer = Buffer.alloc(0)) {
    this.#seen = seen;
    this.#added = added;
  }

  /** Takes the next received bytes and returns those that are ready to pass on. */
  pass(chunk: Buffer): Buffer {
    let input = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const out: Buffer[] = [];
    const take = (length: number): void => {
      out.push(input.subarray(0, length));
      input = input.subarray(length);
    };
    while (input.length > 0) {
      if (this.#preface > 0) {
        const length = Math.min(this.#preface, input.length);
        this.#preface -= length;
        take(length);
        continue;
      }
      if (this.#through > 0) {
        const length = Math.min(this.#through, input.length);
        this.#through -= length;
        take(length);
        continue;
      }
      if (input.length < FRAME_HEADER) break;
      const size = input.readUIntBE(0, 3);
      const type = input[3];
      // Header blocks with CONTINUATION frames are not rewritten; etcd's clients never send any that long.
      if (type !== HEADERS || size > FRAME_MAX) {
        this.#through = size;
        this.#seen(frameAt(input));
        take(FRAME_HEADER);
        continue;
      }
      if (input.length < FRAME_HEADER + size) break;
      const frame = Buffer.from(input.subarray(0, FRAME_HEADER + size));
      input = input.subarray(FRAME_HEADER + size);
      this.#seen(frameAt(frame));
      rewriteHeaders(frame);
      out.push(withField(frame, this.#added));
    }
    this.#rest = Buffer.from(input);
    return out.length === 1 ? (out[0] as Buffer) : Buffer.concat(out);
  }
}

const HEADERS = 1;
/** HTTP/2's default maximum frame size. */
const FRAME_MAX = 16_384;

const END_HEADERS = 0x4;
const PADDED = 0x8;
const PRIORITY = 0x20;

/** Index of `:authority` in the static table. */
const AUTHORITY = 1;

function rewriteHeaders(frame: Buffer): void {
  const flags = frame[4] ?? 0;
  let at = FRAME_HEADER;
  let end = frame.length;
  if ((flags & PADDED) !== 0) {
    end -= frame[at] ?? 0;
    at += 1;
  }
  if ((flags & PRIORITY) !== 0) at += 5;
  const block = new Block(frame, at, end);
  while (!block.done) {
    const first = block.byte;
    if ((first & 0x80) !== 0) {
      block.integer(7);
    } else if ((first & 0xe0) === 0x20) {
      block.integer(5);
    } else {
      const name = block.integer((first & 0x40) !== 0 ? 6 : 4);
      if (name === 0) block.text();
      const value = block.text();
      if (name === AUTHORITY && value !== null) hideSlashes(frame, value);
    }
  }
}

/** Encodes a header field that does not change the table of the connection. Name and value have at most 126 characters. */
export function headerField(name: string, value: string): Buffer {
  const text = (of: string): Buffer => Buffer.concat([Buffer.from([of.length]), Buffer.from(of)]);
  return Buffer.concat([Buffer.from([0]), text(name), text(value)]);
}

/** Adds a field to the end of a complete header block. */
function withField(frame: Buffer, field: Buffer): Buffer {
  const flags = frame[4] ?? 0;
  const size = frame.length - FRAME_HEADER + field.length;
  if (field.length === 0 || (flags & END_HEADERS) === 0 || size > FRAME_MAX) return frame;
  const end = frame.length - ((flags & PADDED) === 0 ? 0 : (frame[FRAME_HEADER] ?? 0));
  const longer = Buffer.concat([frame.subarray(0, end), field, frame.subarray(end)]);
  longer.writeUIntBE(size, 0, 3);
  return longer;
}

interface Text {
  readonly start: number;
  readonly end: number;
  readonly huffman: boolean;
}

/** Reads a header block. Stops at an invalid one, which Node's HTTP/2 then refuses. */
class Block {
  readonly #bytes: Buffer;
  #at: number;
  readonly #end: number;

  constructor(bytes: Buffer, at: number, end: number) {
    this.#bytes = bytes;
    this.#at = at;
    this.#end = end;
  }

  get done(): boolean {
    return this.#at >= this.#end;
  }

  get byte(): number {
    return this.#bytes[this.#at] ?? 0;
  }

  integer(prefixBits: number): number {
    const mask = (1 << prefixBits) - 1;
    let value = this.byte & mask;
    this.#at++;
    if (value < mask) return value;
    for (let shift = 0; shift <= 21 && !this.done; shift += 7) {
      const { byte } = this;
      this.#at++;
      value += (byte & 0x7f) << shift;
      if ((byte & 0x80) === 0) return value;
    }
    this.#at = this.#end;
    return 0;
  }

  text(): Text | null {
    const huffman = (this.byte & 0x80) !== 0;
    const length = this.integer(7);
    const start = this.#at;
    this.#at += length;
    return this.#at > this.#end ? null : { start, end: this.#at, huffman };
  }
}

function hideSlashes(frame: Buffer, { start, end, huffman }: Text): void {
  if (!huffman) {
    for (let at = start; at < end; at++) if (frame[at] === SLASH) frame[at] = FULL_STOP;
    return;
  }
  let bit = start * 8;
  while (bit < end * 8) {
    const length = codeLength(frame, bit, end * 8);
    if (length === 6 && bitsAt(frame, bit, 6) === SLASH_CODE) {
      // 011000 becomes 010111.
      for (let i = 0; i < 6; i++) setBit(frame, bit + i, (FULL_STOP_CODE >> (5 - i)) & 1);
    }
    bit += length;
  }
}

const SLASH = 0x2f;
const FULL_STOP = 0x2e;
const SLASH_CODE = 0b011000;
const FULL_STOP_CODE = 0b010111;

/**
 * Length of the Huffman code at a bit. The code is canonical, so the length follows from the next eight bits. Longer
 * codes never occur in a host name; they and the padding end the search.
 */
function codeLength(frame: Buffer, bit: number, end: number): number {
  const next = bitsAt(frame, bit, Math.min(8, end - bit)) << Math.max(0, 8 - (end - bit));
  if (next < 0b01010000) return 5;
  if (next < 0b10111000) return 6;
  if (next < 0b11111000) return 7;
  return next < 0b11111110 ? 8 : end;
}

function bitsAt(frame: Buffer, bit: number, count: number): number {
  let value = 0;
  for (let i = bit; i < bit + count; i++) {
    value = (value << 1) | (((frame[i >> 3] ?? 0) >> (7 - (i & 7))) & 1);
  }
  return value;
}

function setBit(frame: Buffer, bit: number, value: number): void {
  const mask = 1 << (7 - (bit & 7));
  const byte = frame[bit >> 3] ?? 0;
  frame[bit >> 3] = value === 1 ? byte | mask : byte & ~mask;
}
