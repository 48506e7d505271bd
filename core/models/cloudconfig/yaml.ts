import {
  Composer,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  Parser,
} from "yaml";
import { remembered } from "../../kernel/index.js";
import { lineBeyondDepth } from "./depth.js";

/** A node in the first document of a text. Aliases are not expanded. */
export type YamlNode = YamlValue & { readonly line: number; readonly column: number };

type YamlValue =
  | {
      readonly kind: "scalar";
      readonly text: string;
      /** Neither quoted nor a block, so its type is inferred from its text. */
      readonly plain: boolean;
      /** An explicit tag in short form, such as `!!binary`, or "". */
      readonly tag: string;
    }
  | {
      readonly kind: "map";
      readonly entries: readonly (readonly [YamlNode, YamlNode])[];
    }
  | { readonly kind: "seq"; readonly items: readonly YamlNode[] }
  | { readonly kind: "alias"; readonly name: string };

/** The first document of a text and its anchors. `root` is null if the document is empty. */
export interface YamlTree {
  readonly root: YamlNode | null;
  readonly anchors: ReadonlyMap<string, YamlNode>;
}

/** A syntax error. `line` is 1 if the original library does not report one. */
export class YamlError extends Error {
  readonly line: number;
  readonly column: number;
  constructor(message: string, line = 1, column = 1) {
    super(message);
    this.line = line;
    this.column = column;
  }
}

const EMPTY: YamlNode = { kind: "scalar", text: "", plain: true, tag: "", line: 0, column: 0 };

/** Those who check a cloud-config read it one after the other. */
const TREES_MAX = 16;

/**
 * Reads the first document of a text as go-yaml v1 does (libyaml 0.1.4's grammar). Later documents
 * are not read, but the text after the first one must begin like a document.
 *
 * @throws YamlError if libyaml would reject the text
 */
export const readYaml = remembered((text: string): YamlTree => {
  const deep = lineBeyondDepth(text, DEPTH_MAX);
  if (deep !== null) {
    const message = `nested more than ${DEPTH_MAX} levels deep, which Orrery doesn't read`;
    throw new YamlError(message, deep);
  }
  const counter = new LineCounter();
  const first = firstDocument(text, counter);
  checkDocumentStart(text, first);
  if (first === undefined) return { root: null, anchors: new Map() };
  const error = first.errors[0];
  if (error !== undefined) {
    const { line, col } = counter.linePos(error.pos[0]);
    throw new YamlError(error.message, line, col);
  }
  return new TreeBuilder(counter).build(first);
}, TREES_MAX);

/** The parser works on demand, so text after the first document costs nothing. */
function firstDocument(text: string, counter: LineCounter): Document.Parsed | undefined {
  const tokens = new Parser(counter.addNewLine).parse(text);
  const composer = new Composer({
    version: "1.1",
    schema: "failsafe",
    uniqueKeys: false,
    strict: false,
    logLevel: "silent",
  });
  try {
    for (const document of composer.compose(tokens)) return document;
    return undefined;
  } catch (error) {
    // The parser is recursive and fails only on excessive nesting.
    if (error instanceof RangeError) throw new YamlError("exceeded the depth of nesting");
    throw error;
  }
}

/**
 * Checks libyaml's rules between documents, which this parser lacks: a document after the first
 * begins with `---`, and so does one that begins with a directive; `...` ends only a document that
 * has begun.
 */
function checkDocumentStart(text: string, first: Document.Parsed | undefined): void {
  const lines = text.split(/\r\n|\n|\r/);
  let at = skipBlank(lines, 0);
  if (isMarker(lines[at], "...")) throw new YamlError("did not find expected node content", 1);
  if (lines[at]?.startsWith("%")) {
    while (lines[at]?.startsWith("%")) at = skipBlank(lines, at + 1);
    if (!isMarker(lines[at], "---")) {
      throw new YamlError("did not find expected <document start>", at + 1);
    }
  }
  if (first === undefined || first.errors.length > 0) return;
  const end = firstDocumentEnd(lines, text, first);
  if (end === null) return;
  let next = skipBlank(lines, end + 1);
  while (isMarker(lines[next], "...")) next = skipBlank(lines, next + 1);
  const line = lines[next];
  if (line === undefined || isMarker(line, "---") || line.startsWith("%")) return;
  throw new YamlError("did not find expected <document start>", next + 1);
}

/** Returns the line of the `...` that ends the first document, if there is one. */
function firstDocumentEnd(
  lines: readonly string[],
  text: string,
  first: Document.Parsed,
): number | null {
  const offset = first.range[1];
  let line = 0;
  for (const match of text.slice(0, offset).matchAll(/\r\n|\n|\r/g)) line += match.length;
  for (let at = line; at < lines.length; at++) {
    if (isMarker(lines[at], "...")) return at;
    if (at > line && isMarker(lines[at], "---")) return null;
  }
  return null;
}

function skipBlank(lines: readonly string[], from: number): number {
  let at = from;
  while (at < lines.length && /^\uFEFF?[ \t]*(#.*)?$/.test(lines[at] ?? "")) at++;
  return at;
}

function isMarker(line: string | undefined, marker: string): boolean {
  if (line === undefined || !line.startsWith(marker)) return false;
  const after = line.charAt(marker.length);
  return after === "" || after === " " || after === "\t";
}

/** Maximum nesting depth. No cloud-config is deeper, and deeper texts would exhaust the stack. */
const DEPTH_MAX = 200;

const CORE_TAG = "tag:yaml.org,2002:";

class TreeBuilder {
  readonly #counter: LineCounter;
  readonly #anchors = new Map<string, YamlNode>();
  #depth = 0;

  constructor(counter: LineCounter) {
    this.#counter = counter;
  }

  build(document: Document.Parsed): YamlTree {
    const root = document.contents === null ? null : this.#node(document.contents);
    return { root, anchors: this.#anchors };
  }

  #node(node: unknown): YamlNode {
    if (++this.#depth > DEPTH_MAX) throw new YamlError("exceeded the depth of nesting");
    const built = this.#withoutAnchor(node);
    this.#depth--;
    if ((isScalar(node) || isMap(node) || isSeq(node)) && node.anchor !== undefined) {
      this.#anchors.set(node.anchor, built);
    }
    return built;
  }

  #withoutAnchor(node: unknown): YamlNode {
    if (isAlias(node)) {
      return { kind: "alias", name: node.source, ...this.#place(node.range) };
    }
    if (isMap(node)) {
      const entries = node.items.map(
        (pair) => [this.#node(pair.key), this.#node(pair.value)] as const,
      );
      return { kind: "map", entries, ...this.#place(node.range) };
    }
    if (isSeq(node)) {
      return {
        kind: "seq",
        items: node.items.map((item) => this.#node(item)),
        ...this.#place(node.range),
      };
    }
    if (!isScalar(node)) return EMPTY;
    const plain = node.type === "PLAIN" || node.type === undefined;
    const tag = node.tag ?? "";
    return {
      kind: "scalar",
      text: typeof node.value === "string" ? node.value : (node.source ?? ""),
      plain,
      tag: tag.startsWith(CORE_TAG) ? `!!${tag.slice(CORE_TAG.length)}` : tag,
      ...this.#place(node.range),
    };
  }

  #place(range: readonly number[] | null | undefined): { line: number; column: number } {
    const { line, col } = this.#counter.linePos(range?.[0] ?? 0);
    return { line, column: col };
  }
}
