/** Finds a value in a reply, and later whatever stands at the same place of another reply. No format is parsed for that. */
import { unescape as percentDecoded } from "node:querystring";
import type { Reply } from "../../../client/index.js";

/** Gives the value at one place of a reply's text; undefined if the reply lacks that place. */
export type Place = (text: string) => string | undefined;

const GIVING_HEADER = /^(?:location|set-cookie|etag|authorization|h?x-)|token|csrf|xsrf/;
const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"' };
/** How much text before a value marks its place. The short mark is for a long one that has another token in it. */
const MARK_LENGTHS = [40, 12];
const OCCURRENCES_MAX = 50;

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\-]/g, "\\$&");

/** A reply as a browser's script sees it, without the escapes of HTML, JSON and URLs. */
export function textOf({ headers = {}, body }: Reply): string {
  const lines = Object.keys(headers)
    .filter((name) => GIVING_HEADER.test(name))
    .sort()
    .flatMap((name) => [headers[name]].flat().map((value) => `${name}: ${value}`));
  return [...lines, body]
    .join("\n")
    .replace(
      /&(?:#(\d+|x[\da-fA-F]+)|(amp|lt|gt|quot));/g,
      (_, code, word) => ENTITIES[word] ?? String.fromCharCode(Number(`0${code}`)),
    )
    .replace(/\\(?:u([\da-fA-F]{4})|\/)/g, (_, code) =>
      code === undefined ? "/" : String.fromCharCode(Number(`0x${code}`)),
    )
    .replace(/(?:%[\da-fA-F]{2})+/g, (codes) => percentDecoded(codes));
}

/** Where a text has the value, other than as a part of a longer word. */
export function positionsOf(text: string, value: string): number[] {
  const positions: number[] = [];
  let at = value === "" ? -1 : text.indexOf(value);
  for (; at >= 0 && positions.length < OCCURRENCES_MAX; at = text.indexOf(value, at + 1))
    if (!/[\w-]/.test((text[at - 1] ?? "") + (text[at + value.length] ?? ""))) positions.push(at);
  return positions;
}

/** The place is the text before the value, and the number of that text's occurrence. Words with digits in it may differ. */
export function placeAt(text: string, at: number, value: string): Place {
  const next = text[at + value.length] ?? "\n";
  const rest = value.includes(next) ? `[^\\n]{${value.length}}` : `[^\\n${escaped(next)}]+`;
  const marks = MARK_LENGTHS.map((length) => {
    const before = text.slice(Math.max(0, at - length), at).replace(/.*\n/s, "");
    const mark = escaped(before.replace(/^\w*\d\w*/, "")).replace(/\w*\d\w*/g, "\\w+");
    const pattern = new RegExp(`${mark || "^"}(${rest})`, "gm");
    const nth = [...text.matchAll(pattern)].findIndex(
      (match) => match.index + match[0].length === at + value.length && match[1] === value,
    );
    return { pattern, nth };
  });
  return (other) =>
    marks.map(({ pattern, nth }) => [...other.matchAll(pattern)][nth]?.[1]).find(Boolean);
}
