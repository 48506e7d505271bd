import { countWhile } from "../../kernel/index.js";
import { type Strong, type Weak, zeroOf } from "./decode.js";
import type { Scalar } from "./scalar.js";
import type { Schema } from "./schema.js";

/** The value of a leaf; null if it is absent (Go's invalid reflect.Value). */
export type Leaf =
  | { readonly kind: "string"; readonly value: string }
  | { readonly kind: "bool"; readonly value: boolean }
  | { readonly kind: "int"; readonly value: bigint | number }
  | { readonly kind: "float64"; readonly value: number }
  | { readonly kind: "map" }
  | { readonly kind: "slice" }
  | { readonly kind: "struct" }
  | null;

/** A value of the configuration and the line where it probably is (0 if not found). */
export interface Node {
  readonly name: string;
  readonly line: number;
  readonly children: readonly Node[];
  readonly leaf: Leaf;
}

/** The node of an absent value. */
export const NOTHING: Node = { name: "", line: 0, children: [], leaf: null };

/** Returns a node's child by name, or `NOTHING`. */
export function child(node: Node, name: string): Node {
  return node.children.find((candidate) => candidate.name === name) ?? NOTHING;
}

/**
 * Lines of a text that could be keys or list items. The original searches for a key line by line,
 * from the line of its parent on and by text alone. This class finds the same lines with an index.
 */
export class Lines {
  readonly #byKey = new Map<string, number[]>();
  readonly #keys: number[] = [];
  readonly #items: number[] = [];

  constructor(text: string) {
    text
      .replaceAll("\r", "")
      .split("\n")
      .forEach((line, index) => {
        if (/^ *-/.test(line)) this.#items.push(index);
        const colon = line.indexOf(":");
        if (colon < 0) return;
        const prefix = /^ *-? ?/.exec(line.slice(0, colon))?.[0].length ?? 0;
        this.#keys.push(index);
        const key = line.slice(prefix, colon);
        const lines = this.#byKey.get(key);
        if (lines === undefined) this.#byKey.set(key, [index]);
        else lines.push(index);
      });
  }

  /** Returns the first line at or after `from` that begins with the key, or Infinity. */
  key(key: string, from: number): number {
    return firstFrom(key === "" ? this.#keys : (this.#byKey.get(key) ?? []), from);
  }

  /** Returns the first line at or after `from` that begins a list item, or Infinity. */
  item(from: number): number {
    return firstFrom(this.#items, from);
  }
}

function firstFrom(sorted: readonly number[], from: number): number {
  const place = countWhile(sorted.length, (i) => (sorted[i] ?? 0) < from);
  return sorted[place] ?? Number.POSITIVE_INFINITY;
}

const lineNumber = (index: number) => (index === Number.POSITIVE_INFINITY ? 0 : index + 1);

/** Returns the node of a weakly typed value. In names, `-` becomes `_`. */
export function weakNode(value: Weak, lines: Lines): Node {
  return toNode(value, "", "", 0, 0, lines);
}

function toNode(
  value: Weak,
  rawName: string,
  name: string,
  line: number,
  from: number,
  lines: Lines,
): Node {
  const normalised = name.replaceAll("-", "_");
  if (value.kind === "map") {
    const children = value.entries.map(([key, item]) => {
      const keyName = goText(key);
      const at = lines.key(keyName, from);
      return toNode(item, keyName, keyName, lineNumber(at), at, lines);
    });
    return { name: normalised, line, children, leaf: { kind: "map" } };
  }
  if (value.kind === "slice") {
    let at = from;
    const children = value.items.map((item, index) => {
      at = lines.item(at);
      const child = toNode(item, rawName, `${rawName}[${index}]`, lineNumber(at), at, lines);
      at += 1;
      return child;
    });
    return { name: normalised, line, children, leaf: { kind: "slice" } };
  }
  const leaf: Leaf = value.kind === "nil" ? null : value;
  return { name: normalised, line, children: [], leaf };
}

/** Formats a mapping's key as `%s` does: a text unchanged, anything else with Go's complaint. */
function goText(key: Scalar): string {
  switch (key.kind) {
    case "string":
      return key.value;
    case "nil":
      return "%!s(<nil>)";
    default:
      return `%!s(${key.kind}=${key.value})`;
  }
}

/**
 * Replaces a weakly typed value by the strongly typed one if both are leaves of compatible types.
 * `0644` is then checked as the text that was written and not as 420.
 */
export function coerce(weak: Node, strong: Strong | null, schema: Schema | null): Node {
  const children = weak.children.map((child, index) => {
    const [value, type] = strongChild(strong, schema, child.name, index, weak.name);
    return coerce(child, value, type);
  });
  const leaf =
    weak.children.length === 0 && strong !== null && schema !== null
      ? coercedLeaf(weak.leaf, strong, schema)
      : weak.leaf;
  return { name: weak.name, line: weak.line, children, leaf };
}

function strongChild(
  strong: Strong | null,
  schema: Schema | null,
  name: string,
  index: number,
  parent: string,
): readonly [Strong | null, Schema | null] {
  if (strong === null || schema === null) return [null, null];
  if (schema.kind === "struct" && strong.kind === "struct") {
    const field = schema.fields.find((candidate) => candidate.name === name);
    if (field === undefined) return [null, null];
    return [strong.fields.get(name) ?? zeroOf(field.schema), field.schema];
  }
  if (schema.kind === "slice" && strong.kind === "slice" && name === `${parent}[${index}]`) {
    const item = strong.items[index];
    return item === undefined ? [null, null] : [item, schema.of];
  }
  return [null, null];
}

function coercedLeaf(weak: Leaf, strong: Strong, schema: Schema): Leaf {
  if (weak === null || !isCompatible(weak.kind, schema)) return weak;
  if (strong.kind === "struct") return strong.fields.size === 0 ? { kind: "struct" } : weak;
  if (strong.kind === "slice") return strong.items.length === 0 ? { kind: "slice" } : weak;
  return strong.kind === "int" || strong.kind === "float64"
    ? { kind: strong.kind, value: strong.value }
    : strong;
}

/** Whether a value of a Go kind is acceptable for the schema's type. */
export function isCompatible(kind: string, schema: Schema): boolean {
  switch (schema.kind) {
    case "string":
      return kind === "string" || kind === "int" || kind === "float64" || kind === "bool";
    case "struct":
      return kind === "struct" || kind === "map";
    case "float64":
      return kind === "float64" || kind === "int";
    default:
      return kind === schema.kind;
  }
}

/**
 * Formats a leaf as reflect.Value.String does: a string unchanged, anything else by a description.
 */
export function reflectString(leaf: Leaf): string {
  if (leaf === null) return "<invalid Value>";
  switch (leaf.kind) {
    case "string":
      return leaf.value;
    case "map":
      return "<map[interface {}]interface {} Value>";
    case "slice":
      return "<[]interface {} Value>";
    default:
      return `<${leaf.kind} Value>`;
  }
}
