/** Makes texts and shapes of what the protocols have in common. */

import { isUtf8 } from "node:buffer";
import { withoutSecrets } from "../../secrets/index.js";
import type { Mask } from "./protocol.js";

/** So much of a value is read. It is far more than is shown, so that `mask` sees a whole secret. */
export const READ_BYTES = 4_096;
const LINE_MAX = 200;
/** A longer value would push the other values out of the line. */
const VALUE_MAX = 80;
const HEX_BYTES = 16;

export function shortened(text: string, most: number = VALUE_MAX): string {
  return text.length > most ? `${text.slice(0, most - 1).replace(/[\ud800-\udbff]$/, "")}…` : text;
}

/** Without control characters, and at most 200 characters. */
export function oneLine(text: string): string {
  const line = text
    .slice(0, READ_BYTES)
    .replace(/\s+/g, " ")
    .replace(/[\p{C}\ufffd]+/gu, "·");
  return shortened(line.trim(), LINE_MAX);
}

export const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Judges only the start, whose last character may be cut. */
export function isText(bytes: Buffer): boolean {
  const start = bytes.subarray(0, VALUE_MAX);
  const cuts = start.length < bytes.length ? [0, 1, 2, 3] : [0];
  return (
    start.every((byte) => byte >= 32 || (byte >= 9 && byte <= 13)) &&
    cuts.some((cut) => isUtf8(start.subarray(0, start.length - cut)))
  );
}

/** A value as masked, short text. Binary values keep their words, unless they are short enough for hex. */
export function valueText(bytes: Buffer, mask: Mask): string {
  if (bytes.length <= HEX_BYTES && !isText(bytes) && !/\w{4}/.test(bytes.toString("latin1")))
    return `0x${bytes.toString("hex")}`;
  return shortened(withoutSecrets(mask(bytes.toString("utf8", 0, READ_BYTES))));
}

/** A name in camel case has fewer capitals than a random token. */
function isGenerated(word: string): boolean {
  if (/\d|^[a-f]{8,}$/.test(word)) return true;
  const capitals = word.replace(/[^A-Z]/g, "").length;
  return word.length >= 8 && /[a-z]/.test(word) && capitals * 4 > word.length;
}

/** A key, a path or a name with `#` for each id in it. */
export const withoutIds = (name: string): string =>
  name
    .slice(0, READ_BYTES)
    .replace(/[\w%+=@-]+/g, (word) => (isGenerated(word) ? "#" : word))
    .replace(/#(?:\.#)+/g, "#");

const HTTP =
  /^(?:([A-Z]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3})[^\r]*)\r\n(?:[^\r]+\r\n)*(?:\r\n)?/;
const CHUNK_MARKS = /^[\da-f]+\r\n|\r\n(?:0\r\n\r\n)?$/g;
const RESP_LENGTHS = /[*$]\d+\r\n/g;

/** Bytes that are not decoded on one line, without the framing of HTTP and Redis. Headers are left out, because they hold tokens. */
export function gistOf(bytes: Buffer, mask: Mask): string {
  const text = withoutSecrets(mask(bytes.toString("utf8", 0, READ_BYTES)));
  const [head = "", request, status] = HTTP.exec(text) ?? [];
  const body = text
    .slice(head.length)
    .replace(/^[*$]\d/.test(text) ? RESP_LENGTHS : CHUNK_MARKS, "");
  return oneLine(`${request ?? status ?? ""} ${body}`);
}
