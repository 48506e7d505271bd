import { parseJson } from "../../../../core/kernel/index.js";
import { type Fields, isFields } from "../../../../core/view/index.js";
import type { Entry } from "../entry.js";
import type { Stamp } from "./stamp.js";

/** A message without the layer of its collector, such as the journal or a container runtime. A text that it lacks is "". */
export interface Collected {
  line: number;
  /** How many lines of the file it has. */
  lines: number;
  /** When it was collected. */
  stamp: Stamp | null;
  host: string;
  /** The pod or file that the line names as its origin, as a path. */
  origin: string;
  program: string;
  pid: string;
  unit: string;
  boot: string;
  level: Entry["level"];
  text: string;
  fields: Fields | null;
  /** Whether the runtime split a long line, and the next message of its stream continues it. */
  isPart: boolean;
  isOfStderr: boolean;
}

export function collected(text: string, stamp: Stamp | null = null): Collected {
  return {
    line: 0,
    lines: 1,
    stamp,
    host: "",
    origin: "",
    program: "",
    pid: "",
    unit: "",
    boot: "",
    level: "",
    text,
    fields: null,
    isPart: false,
    isOfStderr: false,
  };
}

/** Parses a JSON object; null if the text is none. */
export function parseObject(text: string): Fields | null {
  if (!text.endsWith("}")) return null;
  const value = parseJson(text);
  return isFields(value) ? value : null;
}

const JSON_PAIR = /"([\w@.-]{1,64})" ?: ?(?:"((?:[^"\\]|\\.){0,4000})|(-?[\d.]{1,30}))/g;

/** The texts and numbers of a JSON object that was cut, or shortened in the middle. */
export function parseCutObject(text: string): Fields {
  const fields = new Map<string, unknown>();
  for (const [, key = "", value, number] of text.slice(0, 20_000).matchAll(JSON_PAIR)) {
    if (!fields.has(key)) fields.set(key, value === undefined ? Number(number) : unescaped(value));
  }
  return Object.fromEntries(fields);
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "" };

const OTHER_ESCAPE = /\\[^"]/;

/** Resolves the backslashes in a quoted text of JSON or Go. */
export function unescaped(text: string): string {
  if (!text.includes("\\")) return text;
  if (!OTHER_ESCAPE.test(text)) return text.replaceAll('\\"', '"');
  return text.replace(
    /\\(?:u([0-9a-f]{4})|x([0-9a-f]{2})|(.))/gi,
    (_, wide, narrow, other: string) =>
      other === undefined
        ? String.fromCharCode(Number.parseInt(wide ?? narrow, 16))
        : (ESCAPES[other] ?? other),
  );
}
