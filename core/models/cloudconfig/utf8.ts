import { encodeRune } from "../../text/go/index.js";

/**
 * Encodes a text as UTF-8, because the core has no TextEncoder. A byte that `fromUtf8` could not
 * decode is restored. Other lone surrogates become U+FFFD.
 */
export function utf8(text: string): number[] {
  const bytes: number[] = [];
  for (const character of text) {
    const point = character.codePointAt(0) ?? 0;
    if (point >= 0xdc80 && point < 0xdd00) bytes.push(point - 0xdc00);
    else if (point < 0x80) bytes.push(point);
    else for (const byte of encodeRune(point)) bytes.push(byte.charCodeAt(0));
  }
  return bytes;
}

/** The number of bytes of a UTF-8 sequence, and the smallest code point it may encode. */
const SEQUENCES = [
  { lead: 0xc0, mask: 0xe0, length: 2, smallest: 0x80 },
  { lead: 0xe0, mask: 0xf0, length: 3, smallest: 0x800 },
  { lead: 0xf0, mask: 0xf8, length: 4, smallest: 0x1_0000 },
] as const;

/**
 * Decodes UTF-8. Go strings can hold any bytes, so a byte that isn't part of valid UTF-8 is kept as
 * the lone surrogate U+DC00 plus the byte, as in Python's surrogateescape.
 */
export function fromUtf8(bytes: readonly number[]): string {
  const parts: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const byte = bytes[at] ?? 0;
    const point = byte < 0x80 ? byte : decodeAt(bytes, at);
    parts.push(String.fromCodePoint(point ?? 0xdc00 + byte));
    at += point === null || point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x1_0000 ? 3 : 4;
  }
  return parts.join("");
}

/** The code point of the sequence at a position, or null if it isn't valid. */
function decodeAt(bytes: readonly number[], at: number): number | null {
  const first = bytes[at] ?? 0;
  const sequence = SEQUENCES.find(({ lead, mask }) => (first & mask) === lead);
  if (sequence === undefined) return null;
  let point = first & ~sequence.mask & 0xff;
  for (let i = 1; i < sequence.length; i++) {
    const next = bytes[at + i] ?? 0;
    if ((next & 0xc0) !== 0x80) return null;
    point = (point << 6) | (next & 0x3f);
  }
  const isSurrogate = point >= 0xd800 && point < 0xe000;
  return point < sequence.smallest || point > 0x10_ffff || isSurrogate ? null : point;
}
