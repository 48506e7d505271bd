import type { Path } from "./field.js";

/** Finds values in a JSON text without parsing it, for messages about values in large files. */

const STRUCTURE = /["{}[\]]/g;
const SCALAR = /[^\s,\]}]*/y;
const BLANK = /[\s,:]*/y;

/** Splits JSON values that follow each other, as several commands write them to one file. Returns where each begins. */
export function startsOfValues(text: string): number[] {
  const starts: number[] = [];
  for (let at = skipBlank(text, 0); at < text.length;) {
    starts.push(at);
    const end = endOfValue(text, at);
    if (end === at) break;
    at = skipBlank(text, end);
  }
  return starts;
}

/** The offset of the value at `path`, within the value that begins at `start`; of the closest one around it if it is missing. */
export function offsetOf(text: string, start: number, path: Path): number {
  let at = start;
  for (const step of path) {
    const next = typeof step === "number" ? itemAt(text, at, step) : valueAt(text, at, step);
    if (next === null) break;
    at = next;
  }
  return at;
}

function itemAt(text: string, list: number, index: number): number | null {
  if (text[list] !== "[") return null;
  let at = skipBlank(text, list + 1);
  for (let i = 0; i < index && at < text.length; i++) at = skipBlank(text, endOfValue(text, at));
  return at;
}

function valueAt(text: string, map: number, key: string): number | null {
  if (text[map] !== "{") return null;
  const quoted = JSON.stringify(key);
  for (let at = skipBlank(text, map + 1); text[at] === '"';) {
    const end = endOfString(text, at);
    const value = skipBlank(text, end);
    if (text.slice(at, end) === quoted) return value;
    at = skipBlank(text, endOfValue(text, value));
  }
  return null;
}

function skipBlank(text: string, at: number): number {
  BLANK.lastIndex = at;
  BLANK.exec(text);
  return BLANK.lastIndex;
}

function endOfValue(text: string, at: number): number {
  const first = text[at];
  if (first === '"') return endOfString(text, at);
  if (first !== "{" && first !== "[") {
    SCALAR.lastIndex = at;
    SCALAR.exec(text);
    return SCALAR.lastIndex;
  }
  let depth = 0;
  STRUCTURE.lastIndex = at;
  for (let found = STRUCTURE.exec(text); found !== null; found = STRUCTURE.exec(text)) {
    if (found[0] === '"') STRUCTURE.lastIndex = endOfString(text, found.index);
    else if (found[0] === "{" || found[0] === "[") depth++;
    else if (--depth === 0) return found.index + 1;
  }
  return text.length;
}

/** The offset behind the quote that ends a text. */
export function endOfString(text: string, at: number): number {
  for (let end = text.indexOf('"', at + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let from = end;
    while (text[from - 1] === "\\") from--;
    if ((end - from) % 2 === 0) return end + 1;
  }
  return text.length;
}
