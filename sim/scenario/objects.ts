/** Files with objects of Kubernetes, as kubectl reads them. */

import {
  type Document,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  parseDocument,
} from "yaml";
import type { Diagnostic, Parsed, Position } from "../../core/kernel/index.js";
import { lineBeyondDepth } from "../../core/models/cloudconfig/index.js";
import { type Dump, readDump } from "./dumps.js";
import { failedIn } from "./file-error.js";
import { readText } from "./read-files.js";
import { excerpt, hiddenCause, type Path } from "./yaml/document.js";

/** The parser is recursive. The schemas of custom resources are the deepest. */
const DEPTH_MAX = 200;
/** A rendered chart may have megabytes of such schemas. */
const BYTES_MAX = 16 * 2 ** 20;
/** For the output of `kubectl get`, in which a pod has about 15 kB. */
const DUMP_BYTES_MAX = 256 * 2 ** 20;
/** Smaller files are parsed whole. */
const DUMP_BYTES_MIN = 2 ** 17;
const ALIASES_MAX = 10_000;

/** One object, with the position of each of its keys. */
export interface WrittenObject {
  readonly value: unknown;
  /** That of the nearest parent if the key is missing. */
  position(path: Path): Position;
}

/** kubectl's library follows YAML 1.1, so the mode `0755` is octal. But it keeps dates and `12:30` as texts. */
const OPTIONS = {
  version: "1.1",
  // Charts often write a label twice, and the last one counts.
  uniqueKeys: false,
  prettyErrors: false,
  logLevel: "silent",
  customTags: (tags: unknown[]) =>
    tags.filter((tag) => Object(tag).format !== "TIME" && !/timestamp$/.test(Object(tag).tag)),
} as const;

function offsetOf(document: Document, path: Path): number {
  let node: unknown = document.contents;
  let offset = (node as Node | null)?.range?.[0] ?? 0;
  for (const step of path) {
    const pair = isMap(node)
      ? node.items.findLast(({ key }) => isScalar(key) && `${key.value}` === step)
      : undefined;
    node = isSeq(node) && typeof step === "number" ? node.items[step] : pair?.value;
    const marked = pair?.key ?? node;
    if (!isNode(marked)) break;
    offset = marked.range?.[0] ?? offset;
  }
  return offset;
}

/** The items of a `List` count as objects, and empty documents are skipped. JSON is YAML too. */
function parseObjects(text: string, file: string): Parsed<WrittenObject[]> {
  const lineCounter = new LineCounter();
  const at = (offset: number): Position => {
    const { line, col } = lineCounter.linePos(offset);
    return { file, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  const refusal = (position: Position, found: string, advice: string): Parsed<never> => {
    const error: Diagnostic = {
      code: "E_YAML_SYNTAX",
      severity: "error",
      position,
      found,
      expected: "manifests in YAML or JSON",
      advice,
    };
    return { ok: false, diagnostics: [error] };
  };
  const deep = lineBeyondDepth(text, DEPTH_MAX);
  if (deep !== null)
    return refusal(
      { file, line: deep, column: 1 },
      "values that are nested too deeply",
      "Leave that object out.",
    );
  const documents = [...parseAllDocuments(text, { ...Object(OPTIONS), lineCounter })];
  const template =
    /^[^#\n]*?(?:^|\s)\{\{-? *(?:\.|include |if |range |template |toYaml |with )/m.exec(text);
  const objects: WrittenObject[] = [];
  for (const document of documents) {
    const [error] = document.errors;
    if (error !== undefined && template !== null)
      return refusal(
        at(template.index),
        "a template",
        "Render it first, as in: helm template ./chart | orrery check --manifests -",
      );
    if (error !== undefined) {
      const cause = hiddenCause(text, at(error.pos[0]).line);
      return cause === null
        ? refusal(at(error.pos[0]), excerpt(error.message), "Correct the YAML near this line.")
        : refusal(at(cause.offset), cause.found, cause.advice);
    }
    let value: unknown;
    try {
      value = document.toJS({ maxAliasCount: ALIASES_MAX });
    } catch (thrown) {
      return refusal(
        at(offsetOf(document, [])),
        excerpt(Object(thrown).message),
        "Correct its aliases.",
      );
    }
    const { kind, items } = Object(value);
    const isList = /List$/.test(String(kind)) && Array.isArray(items);
    const all: [unknown, Path][] = isList
      ? items.map((item, i) => [item, ["items", i]])
      : [[value, []]];
    for (const [each, above] of all)
      if (each !== null)
        objects.push({
          value: each,
          position: (path) => at(offsetOf(document, [...above, ...path])),
        });
  }
  return { ok: true, value: objects, warnings: [] };
}

function objectsOfDump({ isJson, items }: Dump, text: string, file: string): WrittenObject[] {
  const lineCounter = new LineCounter();
  lineCounter.addNewLine(0);
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1))
    lineCounter.addNewLine(at + 1);
  return items.map(({ value, start, end }) => {
    let document: Document | undefined;
    const position = (path: Path): Position => {
      document ??= parseDocument(text.slice(start, end), Object(OPTIONS));
      const offset = start + offsetOf(document, isJson ? path : [0, ...path]);
      const { line, col } = lineCounter.linePos(offset);
      return { file, line, column: col };
    };
    return { value, position };
  });
}

export function readObjects(path: string): Parsed<WrittenObject[]> {
  const whole = readText(path, "manifests", DUMP_BYTES_MAX);
  if (!whole.ok) return whole;
  const text = whole.value.replace(/\r(?!\n)/g, "\n");
  const dump = text.length < DUMP_BYTES_MIN ? null : readDump(text);
  if (dump !== null) return { ok: true, value: objectsOfDump(dump, text, path), warnings: [] };
  if (text.length <= BYTES_MAX) return parseObjects(text, path);
  const found = `${Math.round(text.length / 2 ** 20)} MB that are not one list`;
  const expected = `manifests of at most ${BYTES_MAX / 2 ** 20} MB, or the unchanged output of kubectl get`;
  return failedIn(path, found, expected, "Split the file, or save it again.", "E_FILE_TOO_LARGE");
}
