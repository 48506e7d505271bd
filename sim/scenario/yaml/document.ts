import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseDocument,
  visit,
  type YAMLMap,
} from "yaml";
import type { Diagnostic, DiagnosticCode, Position } from "../../../core/kernel/index.js";
import { lineBeyondDepth } from "../../../core/models/cloudconfig/index.js";
import { retiredWarning } from "../file-error.js";

/** Deepest nesting of lists and maps. */
export const DEPTH_MAX = 40;
const ALIAS_ADVICE = "Define the anchor before its first use, or quote the text.";

/** Most values in a file, with its aliases expanded. */
export const VALUES_MAX = 200_000;
/** Most problems reported at once. */
export const PROBLEMS_MAX = 50;

/** Keys and list indexes from the top of the document. */
export type Path = readonly PropertyKey[];

/** Returns the value of a node that another program reads in its own way, and undefined for any other node. */
type Dialect = (node: Node) => unknown;

/** A YAML text as plain values, with the position of each value in the text. */
export class SourceDocument {
  readonly problems: Diagnostic[] = [];
  readonly warnings: Diagnostic[] = [];
  readonly #document: Document.Parsed | null;
  readonly #lines = new LineCounter();
  /** The node of each alias. The library would search the whole document for each of them. */
  readonly #aliases = new Map<unknown, unknown>();
  readonly #file: string;
  readonly #text: string;
  /** Where the value at a path is written, while a variant is read. */
  #place: ((path: Path) => Path) | null = null;

  constructor(text: string, file: string) {
    this.#file = file;
    this.#text = text;
    this.#document = this.#parse(text);
  }

  /** Returns the document as plain values, or undefined if there were problems. */
  values(dialect?: Dialect): unknown {
    if (this.#document === null || this.problems.length > 0) return undefined;
    this.#checkShape(this.#document.contents);
    if (this.problems.length > 0) return undefined;
    return this.#valueOf(this.#document.contents, dialect);
  }

  /**
   * Calls `read`, whose paths are those of a changed document: `place` returns where a value is written.
   */
  withChanges<T>(place: (path: Path) => Path, read: () => T): T {
    this.#place = place;
    try {
      return read();
    } finally {
      this.#place = null;
    }
  }

  /** Reports a problem with the value at `path`, or with its key. */
  report(
    path: Path,
    code: DiagnosticCode,
    found: string,
    expected: string,
    advice: string,
    at: "value" | "key" = "value",
  ): void {
    this.#push({
      code,
      severity: "error",
      position: this.position(path, at),
      found,
      expected,
      advice,
    });
  }

  /** Warns of the value at `path`, once however many hosts share it. */
  warn(path: Path, code: DiagnosticCode, found: string, expected: string, advice: string): void {
    const position = this.position(path);
    const isKnown = this.warnings.some(
      (each) => each.found === found && each.position.line === position.line,
    );
    if (!isKnown)
      this.warnings.push({ code, severity: "warning", position, found, expected, advice });
  }

  /** Warns that the name at `path` is no longer checked. */
  warnOfRetired(path: Path, name: string): void {
    const { code, found, expected, advice } = retiredWarning("", name);
    this.warn(path, code, found, expected, advice);
  }

  /** Whether the limit of reported problems is reached, so that the search can stop. */
  get isFull(): boolean {
    return this.problems.length >= PROBLEMS_MAX;
  }

  /** Returns the position of the value (or key) at `path`; if it is missing, that of its parent. */
  position(changed: Path, at: "value" | "key" = "value"): Position {
    const path = this.#place === null ? changed : this.#place(changed);
    let node: unknown = this.#document?.contents ?? null;
    let offset = offsetOf(node) ?? 0;
    for (let i = 0; i < path.length; i++) {
      const container = this.#follow(node);
      const step = path[i];
      if (isMap(container)) {
        const pair = container.items.find((item) => keyText(item.key) === String(step));
        if (pair === undefined) break;
        if (at === "key" && i === path.length - 1) return this.#at(offsetOf(pair.key) ?? offset);
        node = pair.value;
        offset = offsetOf(node) ?? offsetOf(pair.key) ?? offset;
      } else if (isSeq(container) && typeof step === "number") {
        node = container.items[step];
        offset = offsetOf(node) ?? offset;
      } else break;
    }
    return this.#at(offset);
  }

  /**
   * Returns the position in the file of a line and column of the text at `path`. This is exact for block
   * literals (`|`); for other texts it is the position where the text begins.
   */
  positionWithin(path: Path, line: number, column: number): Position {
    const start = this.position(path);
    const node = this.#nodeAt(path);
    if (!isScalar(node) || node.type !== "BLOCK_LITERAL") return start;
    const content = this.#text.split("\n").slice(start.line);
    const indent = content.find((each) => each.trim() !== "")?.search(/\S/) ?? 0;
    return { file: start.file, line: start.line + line, column: column + indent };
  }

  #nodeAt(changed: Path): unknown {
    const path = this.#place === null ? changed : this.#place(changed);
    let node: unknown = this.#document?.contents ?? null;
    for (const step of path) {
      const container = this.#follow(node);
      if (isMap(container)) {
        node = container.items.find((item) => keyText(item.key) === String(step))?.value ?? null;
      } else if (isSeq(container) && typeof step === "number") node = container.items[step];
      else return null;
    }
    return node;
  }

  #parse(text: string): Document.Parsed | null {
    let document: Document.Parsed;
    // The parser is recursive, so deeper texts would exhaust the stack.
    const deep = lineBeyondDepth(text, 5 * DEPTH_MAX);
    if (deep !== null) {
      let offset = 0;
      this.#lines.addNewLine(offset);
      for (let line = 1; line < deep; line++) {
        offset = text.indexOf("\n", offset) + 1;
        this.#lines.addNewLine(offset);
      }
      const found = "lists or maps that are nested too deeply";
      this.#problem(offset, "E_YAML_SYNTAX", found, `at most ${DEPTH_MAX} levels`, "Flatten it.");
      return null;
    }
    try {
      // These options avoid quadratic time in the library, which compares every key of a map with every
      // other one, searches the document for each alias, and quotes the line of each error.
      document = parseDocument(text, {
        lineCounter: this.#lines,
        uniqueKeys: false,
        prettyErrors: false,
      });
    } catch (error) {
      const found =
        error instanceof RangeError ? "lists or maps that are nested too deeply" : String(error);
      this.#problem(0, "E_YAML_SYNTAX", found, `at most ${DEPTH_MAX} levels`, "Flatten it.");
      return null;
    }
    for (const error of document.errors.slice(0, PROBLEMS_MAX)) {
      const cause = hiddenCause(text, this.#lines.linePos(error.pos[0]).line);
      if (cause !== null) {
        this.#problem(cause.offset, "E_YAML_SYNTAX", cause.found, "YAML 1.2", cause.advice);
        break;
      }
      const advice = syntaxAdvice(error.code);
      this.#problem(error.pos[0], "E_YAML_SYNTAX", excerpt(error.message), "YAML 1.2", advice);
    }
    if (this.problems.length === 0) this.#resolveAliases(document);
    return document;
  }

  #resolveAliases(document: Document.Parsed): void {
    const anchors = new Map<string, unknown>();
    visit(document, {
      Node: (_, node) => {
        if (isAlias(node)) this.#aliases.set(node, anchors.get(node.source));
        else if (node.anchor) anchors.set(node.anchor, node);
      },
    });
  }

  /** Checks depth and size with aliases expanded, and finds duplicate keys. */
  #checkShape(root: unknown): void {
    let values = 0;
    const stack: { node: unknown; depth: number }[] = [{ node: root, depth: 1 }];
    for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
      values++;
      const node = this.#follow(next.node);
      const offset = offsetOf(next.node) ?? 0;
      if (isAlias(node)) {
        this.#problem(
          offset,
          "E_YAML_ALIASES",
          "an alias without an anchor",
          "the name of an anchor in this file",
          ALIAS_ADVICE,
        );
        return;
      }
      if (next.depth > DEPTH_MAX || values > VALUES_MAX) {
        const code = isAlias(next.node) || values > VALUES_MAX ? "E_YAML_ALIASES" : "E_YAML_SYNTAX";
        const found =
          next.depth > DEPTH_MAX ? "values that are nested too deeply" : "too many values";
        const expected = `at most ${DEPTH_MAX} levels and ${VALUES_MAX} values, with aliases expanded`;
        this.#problem(offset, code, found, expected, "Use fewer values.");
        return;
      }
      if (isMap(node)) this.#checkKeys(node);
      if (!isCollection(node)) continue;
      for (let i = node.items.length - 1; i >= 0; i--) {
        const item = node.items[i];
        stack.push({ node: isPair(item) ? item.value : item, depth: next.depth + 1 });
      }
    }
  }

  /** Returns the plain value of a node that `#checkShape` has accepted. */
  #valueOf(written: unknown, dialect?: Dialect): unknown {
    const node = this.#follow(written);
    const own = dialect && isNode(node) ? dialect(node) : undefined;
    if (own !== undefined) return own;
    if (isScalar(node)) return node.value;
    if (isSeq(node)) return node.items.map((item) => this.#valueOf(item, dialect));
    if (!isMap(node)) return null;
    const entries = node.items.map(({ key, value }) => [
      keyText(key),
      this.#valueOf(value, dialect),
    ]);
    return Object.fromEntries(entries);
  }

  #checkKeys(map: YAMLMap): void {
    const seen = new Set<string>();
    for (const { key } of map.items) {
      const text = keyText(key);
      const offset = offsetOf(key) ?? offsetOf(map) ?? 0;
      if (text === null) {
        this.#problem(
          offset,
          "E_YAML_SYNTAX",
          "a list or map as a key",
          "a text",
          "Put the key in quotes.",
        );
      } else if (text === "__proto__") {
        // Schemas drop this key from maps without an error.
        const expected = "another name, because JavaScript reserves this one";
        this.#problem(
          offset,
          "E_SCENARIO_UNKNOWN_KEY",
          'the key "__proto__"',
          expected,
          "Rename it.",
        );
      } else if (seen.has(text)) {
        const found = `a second key "${excerpt(text)}"`;
        this.#problem(
          offset,
          "E_SCENARIO_DUPLICATE",
          found,
          "each key once",
          "Keep one of the two.",
        );
      }
      if (text !== null) seen.add(text);
    }
  }

  #follow(node: unknown): unknown {
    return isAlias(node) ? (this.#aliases.get(node) ?? node) : node;
  }

  #problem(
    offset: number,
    code: DiagnosticCode,
    found: string,
    expected: string,
    advice: string,
  ): void {
    const position = this.#at(offset);
    this.#push({ code, severity: "error", position, found, expected, advice });
  }

  #push(diagnostic: Diagnostic): void {
    if (!this.isFull) this.problems.push(diagnostic);
  }

  #at(offset: number): Position {
    const { line, col } = this.#lines.linePos(offset);
    return { file: this.#file, line: Math.max(line, 1), column: Math.max(col, 1) };
  }
}

/** Shortens a text for a message, and escapes its control characters. */
export function excerpt(text: string): string {
  const cut = text.length > 60 ? `${text.slice(0, 57)}...` : text;
  return JSON.stringify(cut).slice(1, -1);
}

/** Describes a value for a message. */
export function show(value: unknown): string {
  if (value === undefined) return "nothing";
  if (value === null) return "an empty value";
  if (typeof value === "string") return `"${excerpt(value)}"`;
  if (Array.isArray(value)) return "a list";
  if (value !== null && typeof value === "object") return "a map";
  return String(value);
}

function keyText(key: unknown): string | null {
  if (!isScalar(key)) return key === null ? "" : null;
  return key.value === null ? "" : String(key.value);
}

function offsetOf(node: unknown): number | null {
  const range = (node as Node | null | undefined)?.range;
  return range?.[0] ?? null;
}

interface HiddenCause {
  readonly offset: number;
  readonly found: string;
  readonly advice: string;
}

/** Causes of syntax errors that are hard to see in an editor. */
const HIDDEN_CAUSES: readonly (readonly [pattern: RegExp, found: string, advice: string])[] = [
  [/^ *\t/, "a tab in the indentation", "Indent with spaces."],
  [/\u00a0/, "a no-break space (U+00A0)", "Replace it with a normal space."],
  [/^\s*(?:```|~~~)/, "a Markdown code fence", "Remove the lines with the fence."],
];

/** Looks for such a cause from the beginning of the text to the line of the error, which may come later. */
export function hiddenCause(text: string, errorLine: number): HiddenCause | null {
  let offset = 0;
  for (const line of text.split("\n", Math.max(errorLine, 1))) {
    for (const [pattern, found, advice] of HIDDEN_CAUSES) {
      const match = pattern.exec(line);
      if (match !== null) return { offset: offset + match.index, found, advice };
    }
    offset += line.length + 1;
  }
  return null;
}

function syntaxAdvice(code: string): string {
  switch (code) {
    case "TAB_AS_INDENT":
      return "Indent with spaces.";
    case "BAD_INDENT":
    case "MISSING_CHAR":
      return "Check the indentation, brackets and quotes near this line.";
    case "MULTIPLE_DOCS":
      return "Keep one document, and remove the `---` and all that follows.";
    default:
      return "Correct the YAML near this line.";
  }
}
