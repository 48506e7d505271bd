/** `codeUnitsOf` copies at most so many. */
export const UNITS_MAX = 4_096;

const units = new Uint16Array(UNITS_MAX);
const bytes = Buffer.from(units.buffer);
const isBigEndian = new Uint8Array(Uint16Array.of(1).buffer)[0] === 0;
let copiedText = "";

/**
 * The code units of a text, in an array that the next call overwrites. A message is a slice of its line, and
 * `charCodeAt` looks up that line again for each character. A loop over this copy takes half the time.
 */
export function codeUnitsOf(text: string): Uint16Array {
  if (text === copiedText) return units;
  copiedText = text;
  const length = bytes.write(text, 0, bytes.length, "utf16le");
  if (isBigEndian) bytes.subarray(0, length).swap16();
  return units;
}
