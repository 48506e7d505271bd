/**
 * Names of files are bytes, and mostly UTF-8. In a text here, each other byte is a lone surrogate from U+DC80 on, as in Python's
 * "surrogateescape" (PEP 383). So a program gets back the very name that it has given.
 */

import { isUtf8 } from "node:buffer";

const ESCAPE = 0xdc00;
/** With the flag `u`, this does not match the second half of a pair. */
const ESCAPED = /([\udc80-\udcff])/u;
const SEQUENCE_BYTES = [1, 2, 3, 4];

export function textOfName(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  let text = "";
  for (let at = 0; at < bytes.length;) {
    const size = SEQUENCE_BYTES.find((each) => isUtf8(bytes.subarray(at, at + each)));
    if (size === undefined) text += String.fromCharCode(ESCAPE + bytes.readUInt8(at));
    else text += bytes.toString("utf8", at, at + size);
    at += size ?? 1;
  }
  return text;
}

export function bytesOfName(text: string): Buffer {
  if (!ESCAPED.test(text)) return Buffer.from(text);
  // `split` puts each match between two other parts.
  const parts = text
    .split(ESCAPED)
    .map((part, i) => (i % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - ESCAPE)));
  return Buffer.concat(parts);
}
