import { PRINTABLE } from "../../../text/go/bytes.js";
import { quote, toBytes } from "../../../text/go/index.js";

/**
 * Parses and normalizes the hex form of a unit hash. Errors use the wording of Go's hex package and
 * of fleet.
 */
export function parseUnitHash(
  hex: string,
): { readonly ok: true; readonly hash: string } | { readonly ok: false; readonly error: string } {
  const bytes = toBytes(hex);
  const bad = /[^0-9a-fA-F]/.exec(bytes);
  if (bad !== null) {
    const byte = bad[0].charCodeAt(0);
    const code = byte.toString(16).toUpperCase().padStart(4, "0");
    // Go's %#U: the code point, and the character if it is printable.
    const shown = isPrintable(byte) ? ` '${String.fromCharCode(byte)}'` : "";
    return { ok: false, error: `encoding/hex: invalid byte: U+${code}${shown}` };
  }
  if (bytes.length % 2 === 1) return { ok: false, error: "encoding/hex: odd length hex string" };
  if (bytes.length !== 40) {
    const key = bytes.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));
    const error = `size of key ${quote(key)} (${key.length}) differs from SHA1 size (20)`;
    return { ok: false, error };
  }
  return { ok: true, hash: bytes.toLowerCase() };
}

/** Go's strconv.IsPrint, up to the Unicode version. */
export function isPrintable(rune: number): boolean {
  return PRINTABLE.test(String.fromCodePoint(rune));
}
