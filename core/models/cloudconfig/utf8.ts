import { decodeRune, encodeRune } from "../../text/go/index.js";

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

/**
 * Decodes UTF-8. Go strings can hold any bytes, so a byte that isn't part of valid UTF-8 is kept as
 * the lone surrogate U+DC00 plus the byte, as in Python's surrogateescape.
 */
export function fromUtf8(bytes: readonly number[]): string {
  const text = bytes.map((byte) => String.fromCharCode(byte)).join("");
  const parts: string[] = [];
  for (let at = 0; at < text.length;) {
    const { rune, size } = decodeRune(text, at);
    const isInvalid = size === 1 && rune === 0xfffd;
    parts.push(String.fromCodePoint(isInvalid ? 0xdc00 + text.charCodeAt(at) : rune));
    at += size;
  }
  return parts.join("");
}
