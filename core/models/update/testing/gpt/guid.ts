/** Positions of the bytes in the text of a GUID: its first three groups are little-endian. */
const ORDER = [3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15];

/** Writes a GUID such as `5dfbf5f4-2848-4bac-aa5e-0d9a20b745a6`. @throws RangeError if it is none */
export function writeGuid(bytes: Uint8Array, offset: number, text: string): void {
  const digits = text.replaceAll("-", "");
  if (!/^[0-9a-f]{32}$/i.test(digits)) throw new RangeError(`not a GUID: ${text}`);
  ORDER.forEach((from, to) => {
    bytes[offset + to] = Number.parseInt(digits.slice(2 * from, 2 * from + 2), 16);
  });
}

/** Reads a GUID, in lower case. */
export function readGuid(bytes: Uint8Array, offset: number): string {
  const digits = new Array<string>(16);
  ORDER.forEach((to, from) => {
    digits[to] = (bytes[offset + from] ?? 0).toString(16).padStart(2, "0");
  });
  const text = digits.join("");
  return [8, 12, 16, 20, 32].map((end, i) => text.slice([0, 8, 12, 16, 20][i], end)).join("-");
}
