import { statSync } from "node:fs";
import type { Diagnostic, Parsed } from "../../../core/kernel/index.js";
import { readText } from "../read-files.js";

export type Variables = Readonly<Record<string, string>>;

const ASSIGNMENT = /^[^\S\n]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=/;
/** Within one line, a value may contain its own kind of quote, as JSON does. */
const QUOTED = /^[ \t]*(["'`])(.*?)\1[ \t]*(?:#.*)?(?=\n|$)/;
/** Across lines it may not, or a forgotten quote would swallow the next variables. */
const QUOTED_LINES = /^[ \t]*(["'`])((?:\\.|(?!\1)[^\\])*)\1[ \t]*(?:#[^\n]*)?(?=\n|$)/s;

/**
 * Reads `.env`, if it exists, as `node --env-file` does. But as in sh and foreman, a `#` within a word is text. Warnings quote nothing,
 * because any line may hold a secret.
 */
export function readDotenv(path: string): Parsed<Variables> {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile())
    return { ok: true, value: {}, warnings: [] };
  const text = readText(path);
  if (!text.ok) return text;
  const variables = new Map<string, string>();
  const warnings: Diagnostic[] = [];
  let rest = text.value.replace(/\r\n?/g, "\n");
  for (let line = 1; rest !== "";) {
    const { source, variable, problem } = firstEntryOf(rest);
    if (variable !== undefined) variables.set(...variable);
    const position = { file: path, line, column: 1 };
    if (problem !== undefined)
      warnings.push({ code: "E_PROGRAM", severity: "warning", position, ...problem });
    line += source.split("\n").length;
    rest = rest.slice(source.length + 1);
  }
  return { ok: true, value: Object.fromEntries(variables), warnings };
}

interface Entry {
  /** Its lines, without the last line break. */
  readonly source: string;
  readonly variable?: readonly [name: string, value: string];
  readonly problem?: Pick<Diagnostic, "found" | "expected" | "advice">;
}

function firstEntryOf(text: string): Entry {
  const [source = ""] = text.split("\n", 1);
  if (/^\s*(?:#|$)/.test(source)) return { source };
  const [head = "", name] = ASSIGNMENT.exec(source) ?? [];
  if (name === undefined) {
    const expected = "NAME=VALUE, with a name of letters, digits and _";
    const advice = "It is skipped. Correct it, or begin it with #.";
    return { source, problem: { found: "a line that sets no variable", expected, advice } };
  }
  const tail = text.slice(head.length);
  const [quoted, quote, inner = ""] = QUOTED.exec(tail) ?? QUOTED_LINES.exec(tail) ?? [];
  if (quoted !== undefined) {
    const value = quote === '"' ? inner.replaceAll("\\n", "\n") : inner;
    return { source: head + quoted, variable: [name, value] };
  }
  const value = source.slice(head.length).replace(/\s#.*/, "").trim();
  if (!/^["'`]/.test(value)) return { source, variable: [name, value] };
  const advice = "The quote stays part of the value. Close it, or remove it.";
  const problem = {
    found: "a value that begins with a quote",
    expected: "one at its end too",
    advice,
  };
  return { source, variable: [name, value], problem };
}

/** `readDotenv` for a printed command, which must run without Orrery. Both sh and `node --env-file` would read some lines otherwise. */
export const DOTENV_SCRIPT: string = String.raw`// Takes a .env and a prefix. Prints each value for sh as PREFIX_NAME, and its words as PREFIX1_NAME and so on.
import { readFileSync } from "node:fs";

const [path, prefix] = process.argv.slice(2);
const print = (name, value) => console.log(prefix + name + "='" + value.replaceAll("'", "'\\''") + "'");
const bytes = readFileSync(path);
const encoding = { 255: "utf-16le", 254: "utf-16be" }[bytes[0]];
let rest = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
while (rest !== "") {
  const [head = "", name] = ${ASSIGNMENT}.exec(rest) ?? [];
  const tail = rest.slice(head.length);
  const quoted = name && (${QUOTED}.exec(tail) ?? ${QUOTED_LINES}.exec(tail));
  const [source, quote, inner = source.replace(/\s#.*/, "").trim()] = quoted ?? tail.split("\n", 1);
  rest = tail.slice(source.length + 1);
  if (name === undefined) continue;
  const value = quote === '"' ? inner.replaceAll("\\n", "\n") : inner;
  print("_" + name, value);
  value.split(/\s+/).forEach((word, i) => print(i + 1 + "_" + name, word));
}
`;
