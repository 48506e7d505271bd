/** Variables as Compose reads them. See "Interpolation" and "Env_file format" in the Compose Specification. */
import type { Parsed } from "../../../core/kernel/index.js";
import { readText } from "../read-files.js";
import type { Variables } from "./read.js";

/** Its message says what was found, and has no value. */
export class InterpolationError extends Error {}

const NESTING_MAX = 20;
/** Linux's MAX_ARG_STRLEN. It also stops a file whose lines double each other. */
const LENGTH_MAX = 131_072;

/** The index of the brace that closes the one at `start`, or -1. */
function closingBrace(text: string, start: number): number {
  for (let at = start, depth = 0; at < text.length && depth <= NESTING_MAX; at++) {
    if (text[at] === "{") depth++;
    if (text[at] === "}" && --depth === 0) return at;
  }
  return -1;
}

/** Gets each variable that a text uses. @param isMissing - it has no value and no default, and so is empty */
type OnUse = (name: string, isMissing: boolean) => void;

/** @throws InterpolationError */
export function interpolate(text: string, variables: Variables, onUse?: OnUse): string {
  const expand = (expression: string): string => {
    const [, name, colon, operator, rest = ""] =
      /^([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?$/s.exec(expression) ?? [];
    if (name === undefined) throw new InterpolationError("a malformed variable");
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    const isSet = value !== undefined && !(colon && value === "");
    onUse?.(name, !isSet && operator === undefined);
    if (operator === "+") return isSet ? interpolate(rest, variables, onUse) : "";
    if (isSet) return value;
    if (operator === "?") throw new InterpolationError(`no value for the required ${name}`);
    return interpolate(rest, variables, onUse);
  };
  const signs = /\$([${]|[A-Za-z_]\w*)/g;
  let [result, done] = ["", 0];
  for (let match = signs.exec(text); match !== null; match = signs.exec(text)) {
    const [, word = ""] = match;
    result += text.slice(done, match.index);
    if (word === "{") {
      const end = closingBrace(text, match.index + 1);
      result += expand(end === -1 ? "" : text.slice(signs.lastIndex, end));
      signs.lastIndex = end + 1;
    } else result += word === "$" ? word : expand(word);
    if (result.length > LENGTH_MAX) throw new InterpolationError("a value of more than 128 kB");
    done = signs.lastIndex;
  }
  return result + text.slice(done);
}

const ENTRY =
  /^[ \t]*(?:#[^\n]*|(?:export[ \t]+)?(?<name>[\w.-]+)[ \t]*(?:[=:][ \t]*(?:'(?<single>(?:\\.|[^'\\])*)'[^\n]*|"(?<double>(?:\\.|[^"\\])*)"[^\n]*|(?![ \t"'])(?<plain>[^\n]*)))?)?(?:\n|$)/s;
const ESCAPES: Variables = { n: "\n", r: "\r", t: "\t", $: "$$", '"': '"', "\\": "\\" };

/** With `format: raw`, as for `docker run --env-file`, a value is the rest of its line. */
const RAW_ENTRY = /^[ \t]*(?:#[^\n]*|(?<name>[^\s=]+)(?:=(?<raw>[^\n]*))?)?(?:\n|$)/;

/** The variables that the values of a file may refer to, and its syntax. */
export interface DotenvScope {
  /** These win over the file's own lines. */
  readonly outer: Variables;
  /** The file's own lines replace these. */
  readonly earlier?: Variables | undefined;
  readonly isRaw?: boolean | undefined;
}

/** A variable that a line of a file refers to. */
export interface VariableUse {
  readonly name: string;
  readonly line: number;
  readonly isMissing: boolean;
  /** Whether an earlier line of the same file gave the value. */
  readonly isOwn: boolean;
}

/** Reads `.env` or an `env_file`. */
export function readComposeDotenv(
  path: string,
  { outer, earlier, isRaw }: DotenvScope,
  onUse?: (use: VariableUse) => void,
): Parsed<Variables> {
  const text = readText(path, "a file of variables");
  if (!text.ok) return text;
  const own = new Map<string, string>();
  const known: Record<string, string> = Object.assign(Object.create(null), earlier, outer);
  let line = 1;
  const use: OnUse = (name, isMissing) =>
    onUse?.({ name, line, isMissing, isOwn: own.has(name) && !Object.hasOwn(outer, name) });
  try {
    for (let rest = text.value.replace(/\r\n?/g, "\n"); rest !== "";) {
      const entry = (isRaw ? RAW_ENTRY : ENTRY).exec(rest);
      if (entry === null) throw new InterpolationError("a malformed name or an open quote");
      const { name, single, double, plain, raw } = entry.groups ?? {};
      const template =
        double?.replace(/\\(.)/g, (all, letter) => ESCAPES[letter] ?? all) ??
        plain?.replace(/ #.*/, "").trimEnd();
      const written =
        template === undefined
          ? (raw ?? single?.replaceAll("\\'", "'"))
          : interpolate(template, known, use);
      // A name alone takes the value from outside.
      if (name !== undefined && written === undefined) use(name, false);
      const value = written ?? known[name ?? ""];
      if (name !== undefined && value !== undefined) {
        own.set(name, value);
        if (!Object.hasOwn(outer, name)) known[name] = value;
      }
      line += entry[0].split("\n").length - 1;
      rest = rest.slice(entry[0].length);
    }
  } catch (error) {
    if (!(error instanceof InterpolationError)) throw error;
    const problem = { found: error.message, expected: "NAME=VALUE", advice: "Correct the line." };
    const position = { file: path, line, column: 1 };
    return {
      ok: false,
      diagnostics: [{ code: "E_PROGRAM", severity: "error", position, ...problem }],
    };
  }
  return { ok: true, value: Object.fromEntries(own), warnings: [] };
}
