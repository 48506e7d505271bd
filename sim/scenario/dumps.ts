/**
 * Reads the large lists that `kubectl get` prints. The parser that keeps positions needs seconds for each megabyte, so here it
 * sees only the items whose positions are asked for.
 */
import { load } from "js-yaml";

/** One item of a list. */
export interface DumpedItem {
  readonly value: unknown;
  /** Where its text is in the file. That of YAML begins with the dash, and so is a list of one item. */
  readonly start: number;
  readonly end: number;
}

export interface Dump {
  readonly isJson: boolean;
  readonly items: readonly DumpedItem[];
}

const YAML_HEAD = /^apiVersion: v1\r?\nitems:\r?\n(?=- )/;
const YAML_TAIL = /^kind: List\r?\nmetadata:(?:.*\r?\n)(?: .*\r?\n)*\s*$/;

/** Null unless the text is one list that has the form of kubectl's output, and no mistake. */
export function readDump(text: string): Dump | null {
  try {
    const isJson = /^\s*\{/.test(text);
    const items = isJson ? itemsOfJson(text) : itemsOfYaml(text);
    return items && { isJson, items };
  } catch {
    return null;
  }
}

/** kubectl quotes each text that YAML 1.1 could misread, and writes numbers as decimals. So a parser of YAML 1.2 reads the same. */
function itemsOfYaml(text: string): DumpedItem[] | null {
  let start = YAML_HEAD.exec(text)?.[0].length;
  if (start === undefined) return null;
  const items: DumpedItem[] = [];
  const unindented = /\n(?=\S)/g;
  while (text.startsWith("- ", start)) {
    unindented.lastIndex = start;
    const end: number = unindented.test(text) ? unindented.lastIndex : text.length;
    const [value] = load(text.slice(start, end), { maxAliases: 0 }) as unknown[];
    items.push({ value, start, end });
    start = end;
  }
  return YAML_TAIL.test(text.slice(start)) ? items : null;
}

function itemsOfJson(text: string): DumpedItem[] | null {
  const { kind, items } = JSON.parse(text);
  if (kind !== "List" || !Array.isArray(items)) return null;
  const ranges = rangesOfItems(text);
  if (ranges.length !== items.length) return null;
  return ranges.map(([start, end], i) => ({ value: items[i], start, end }));
}

/** The objects in the arrays directly below the top of valid JSON. */
function rangesOfItems(text: string): [start: number, end: number][] {
  const ranges: [number, number][] = [];
  // Everything up to the next bracket that is not within a string.
  const next = /[^"{}[\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"{}[\]]*)*[{}[\]]/y;
  const open: string[] = [];
  let start = 0;
  while (next.test(text)) {
    const bracket = text.charAt(next.lastIndex - 1);
    const opens = bracket === "{" || bracket === "[";
    if (!opens) open.pop();
    if (open.length === 2 && open[1] === "[") {
      if (opens) start = next.lastIndex - 1;
      else ranges.push([start, next.lastIndex]);
    }
    if (opens) open.push(bracket);
  }
  return ranges;
}
