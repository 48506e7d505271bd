import type { Parsed } from "../../../core/kernel/index.js";
import { FACT_KINDS, type Fields, fieldsOf, listOf, textOf } from "../../../core/view/index.js";
import {
  decodeText,
  failedIn,
  nearest,
  type Path,
  SourceDocument,
} from "../../../sim/scenario/index.js";
import { FileTooLarge, readInput } from "../../files/input/index.js";
import type { Message, Program } from "./program.js";

/** Reads a file of `--messages`, which docs/reference/real-logs.md describes. */
export function readTables(file: string): Parsed<Program[]> {
  const text = textIn(file);
  if (!text.ok) return text;
  const document = new SourceDocument(text.value, file);
  const value = parseTables(document);
  const { problems: diagnostics } = document;
  return diagnostics.length > 0 ? { ok: false, diagnostics } : { ...text, value };
}

function textIn(file: string): Parsed<string> {
  try {
    return decodeText(readInput(file), file);
  } catch (error) {
    const found =
      error instanceof FileTooLarge ? "a file that is too large" : "no file that can be read";
    return failedIn(
      file,
      found,
      "a table of messages in YAML",
      "Check the path.",
      "E_FILE_UNREADABLE",
    );
  }
}

/** Reads a map from tags to lists of rows. Problems go to the document. */
export function parseTables(document: SourceDocument): Program[] {
  const values = document.values();
  if (document.problems.length > 0) return [];
  const tables = fieldsOf(values);
  const check = new Check(document);
  if (Object.keys(tables).length === 0)
    check.fail([], "no table", "a map from tags to lists of messages", EXAMPLE);
  return Object.keys(tables).map((tag) => {
    const rows = listOf(tables, tag);
    if (rows.length === 0)
      check.fail([tag], "no list", `a list of the messages of ${tag}`, EXAMPLE);
    const tags = tag.split("*").map(RegExp.escape).join(".*");
    return {
      name: tag,
      tags: new RegExp(`^${tags}$`),
      messages: rows.map((row, i) => messageOf(fieldsOf(row), [tag, i], check)),
    };
  });
}

const EXAMPLE = "For example: `myapp: [{ contains: license expired, cause: license-expired }]`.";

const KEYS = ["contains", "pattern", "cause", "text", "fact", "data"];

class Check {
  constructor(readonly document: SourceDocument) {}

  fail(path: Path, found: string, expected: string, advice: string, at?: "key"): void {
    this.document.report(path, "E_IMPORT_MESSAGES", found, expected, advice, at);
  }

  /** Reports a word that is not one of these. */
  oneOf(path: Path, word: string, words: readonly string[], expected: string, at?: "key"): void {
    if (words.includes(word)) return;
    const similar = nearest(word, words);
    this.fail(
      path,
      word,
      expected,
      similar === null ? "See docs/guides/real-logs.md." : `Did you mean ${similar}?`,
      at,
    );
  }
}

function messageOf(row: Fields, path: Path, check: Check): Message {
  for (const key of Object.keys(row))
    check.oneOf([...path, key], key, KEYS, `one of ${KEYS.join(", ")}`, "key");
  const match = matchOf(row, path, check);
  const has = (key: string): boolean => row[key] !== undefined;
  for (const [key, needed] of [
    ["text", "cause"],
    ["data", "fact"],
  ] as const) {
    if (has(key) && !has(needed))
      check.fail([...path, key], `${key} alone`, `${needed} beside it`, `Add ${needed}.`, "key");
  }
  if (has("cause") && has("fact")) check.fail(path, "cause and fact", "one of them", "Remove one.");
  const [cause, fact] = [textOf(row, "cause"), textOf(row, "fact")];
  if (has("cause") && !/^[a-z][a-z\d-]*$/.test(cause)) {
    check.fail(
      [...path, "cause"],
      cause || "no word",
      "a word such as disk-full",
      "Use small letters and hyphens, and put the sentence in text.",
    );
  }
  if (has("fact"))
    check.oneOf(
      [...path, "fact"],
      fact,
      FACT_KINDS,
      "a kind of fact that 'orrery list facts' shows",
    );
  if (has("data") && fieldsOf(row.data) !== row.data)
    check.fail(
      [...path, "data"],
      "no map",
      "the fields of the fact",
      "For example: `{ unit: $unit }`.",
    );
  if (!has("cause") && !has("fact")) return { match };
  const template = has("fact")
    ? fieldsOf(row.data)
    : { cause, text: textOf(row, "text") || "$program on $host said: $message" };
  const known = ["host", "program", "message", ...groupsOf(match)];
  for (const [key, value] of Object.entries(template)) {
    for (const [, name = ""] of String(value).matchAll(VARIABLE)) {
      check.oneOf(
        has("fact") ? [...path, "data", key] : [...path, key],
        name,
        known,
        `one of the variables ${known.join(", ")}`,
      );
    }
  }
  return {
    match,
    says(groups, { host, program, unit, message }) {
      const values: Fields = {
        host,
        program: program || path[0],
        message: message.slice(0, 200),
        ...groups,
      };
      const filled = (value: unknown): unknown =>
        typeof value === "string"
          ? value.replace(VARIABLE, (_, name: string) => textOf(values, name))
          : value;
      const data = Object.entries(template).map(([key, value]) => [key, filled(value)]);
      const writer = fact === "" && { program: values.program, unit };
      return { kind: fact || "log.problem", data: { ...writer, ...Object.fromEntries(data) } };
    },
  };
}

const VARIABLE = /\$([A-Za-z_]\w*)/g;

const groupsOf = (match: Message["match"]): string[] =>
  typeof match === "string"
    ? []
    : Object.keys(new RegExp(`|${match.source}`).exec("")?.groups ?? {});

function matchOf(row: Fields, path: Path, check: Check): Message["match"] {
  const [contains, pattern] = [textOf(row, "contains"), textOf(row, "pattern")];
  if ((contains === "") === (pattern === "")) {
    const found =
      contains === "" ? "neither contains nor pattern with a text" : "contains and pattern";
    check.fail(
      path,
      found,
      "one of them",
      "Use contains for a plain text, and pattern for a regular expression.",
    );
  }
  try {
    return pattern === "" ? contains : new RegExp(pattern.replaceAll("(?P<", "(?<"));
  } catch (error) {
    const found = error instanceof Error ? error.message : pattern;
    check.fail(
      [...path, "pattern"],
      found,
      "a regular expression of JavaScript",
      "Correct it, or use contains.",
    );
    return "";
  }
}
