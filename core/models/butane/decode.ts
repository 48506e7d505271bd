import {
  decodeContent,
  fromUtf8,
  readYaml,
  resolvePlain,
  YamlError,
  type YamlNode,
  type YamlTree,
} from "../cloudconfig/index.js";
import type { Field, KeyPath, Message, Shapes, Struct } from "../ignition/index.js";
import { follow, formatPath } from "../ignition/index.js";
import { snake } from "./dialect.js";

type ScalarNode = Extract<YamlNode, { kind: "scalar" }>;
type MapNode = Extract<YamlNode, { kind: "map" }>;

/** Most values that aliases may expand to. */
const VALUES_MAX = 200_000;

/**
 * Parses a text, with two differences of go-yaml: it refuses a line with only a tab, and it doesn't add a line break to a
 * block that ends the text without one.
 *
 * @throws YamlError
 */
export function readAsGo(written: string): YamlTree {
  // For YAML and go-yaml a lone CR ends a line, but not for our library.
  const text = written.replace(/\r(?!\n)/g, "\n");
  const tree = readYaml(text);
  const lines = text.split(/\r?\n/);
  const tab = /^\s*\{/.test(text) ? -1 : lines.findIndex((line) => /^\t\s*$/.test(line));
  if (tab >= 0) throw new YamlError("found a tab character that violates indentation", tab + 1);
  const last = lines.at(-1)?.trimStart() ?? "";
  const cut = (node: YamlNode): YamlNode => {
    if (node.kind === "scalar") {
      return node.text.endsWith(`${last}\n`) ? { ...node, text: node.text.slice(0, -1) } : node;
    }
    if (node.kind === "alias") return node;
    if (node.kind === "seq") {
      return { ...node, items: [...node.items.slice(0, -1), ...node.items.slice(-1).map(cut)] };
    }
    const end = node.entries.slice(-1).map(([key, value]) => [key, cut(value)] as const);
    return { ...node, entries: [...node.entries.slice(0, -1), ...end] };
  };
  return last === "" || tree.root === null ? tree : { ...tree, root: cut(tree.root) };
}

/** Reads YAML into the shapes of a config as go-yaml v3 does. Keys get Ignition's names. */
export class Decoder {
  /** Values of the wrong type, and keys that occur twice. */
  readonly errors: { readonly line: number; readonly text: string }[] = [];
  readonly #shapes: Shapes;
  readonly #anchors: YamlTree["anchors"];
  readonly #open = new Set<YamlNode>();
  #values = 0;

  constructor(shapes: Shapes, anchors: YamlTree["anchors"]) {
    this.#shapes = shapes;
    this.#anchors = anchors;
  }

  /**
   * Returns undefined for null, and after an error.
   *
   * @throws YamlError for an alias that cannot be expanded
   */
  value(written: YamlNode, type: string, isList = false): unknown {
    const node = this.#expand(written);
    if (node.kind === "scalar" && tagOf(node) === "!!null") return undefined;
    const fields = this.#shapes.get(type);
    if (isList) {
      if (node.kind === "seq") return node.items.flatMap((item) => this.value(item, type) ?? []);
    } else if (fields !== undefined) {
      if (node.kind === "map") return this.#struct(node, fields);
    } else if (node.kind === "scalar") {
      const value = scalar(node, type);
      if (value !== undefined) return value;
    }
    const text = node.kind === "scalar" ? node.text : "";
    const shown = text.length > 10 ? `${text.slice(0, 7)}...` : text;
    const found = node.kind === "scalar" ? `${tagOf(node)} \`${shown}\`` : `!!${node.kind}`;
    const into = isList ? `[]${type}` : type;
    this.errors.push({ line: node.line, text: `cannot unmarshal ${found} into ${into}` });
    return undefined;
  }

  #expand(node: YamlNode): YamlNode {
    if (++this.#values > VALUES_MAX) throw new YamlError("document contains excessive aliasing");
    if (node.kind !== "alias") return node;
    const target = this.#anchors.get(node.name);
    if (target === undefined || target.line > node.line) {
      throw new YamlError(`unknown anchor '${node.name}' referenced`, node.line, node.column);
    }
    return target;
  }

  #struct(node: MapNode, fields: readonly Field[]): Struct {
    const result: Record<string, unknown> = {};
    for (const { key, isRequired } of fields) if (isRequired) result[key] = "";
    const entries = this.#entries(node);
    for (const { key, type, isList } of fields) {
      const written = entries.get(snake(key));
      const value = written === undefined ? undefined : this.value(written, type, isList);
      if (value !== undefined) result[key] = value;
    }
    return result;
  }

  /** The values of a map by their keys, with those that `<<` adds. */
  #entries(node: MapNode): Map<string, YamlNode> {
    if (this.#open.has(node)) throw new YamlError("an anchor contains itself", node.line);
    const entries = new Map<string, YamlNode>();
    const lines = new Map<string, number>();
    for (const [name, value] of node.entries) {
      const key = this.value(name, "string");
      if (typeof key !== "string") continue;
      const first = lines.get(key);
      if (first !== undefined) {
        const text = `mapping key ${JSON.stringify(key)} already defined at line ${first}`;
        this.errors.push({ line: name.line, text });
      }
      lines.set(key, first ?? name.line);
      entries.set(key, value);
    }
    const merged = entries.get("<<");
    if (merged === undefined) return entries;
    this.#open.add(node);
    for (const item of merged.kind === "seq" ? merged.items : [merged]) {
      const map = this.#expand(item);
      if (map.kind !== "map") {
        throw new YamlError("map merge requires map or sequence of maps as the value", item.line);
      }
      for (const [key, value] of this.#entries(map)) if (!entries.has(key)) entries.set(key, value);
    }
    this.#open.delete(node);
    return entries;
  }
}

/** go-yaml v3 takes `yes` and `off` for texts, unless a boolean is expected. */
function tagOf({ tag, plain, text }: ScalarNode): string {
  if (tag.startsWith("!!")) return tag;
  if (!plain || tag !== "") return "!!str";
  const { kind } = resolvePlain(text);
  if (kind === "bool") return /^(?:true|false)$/i.test(text) ? "!!bool" : "!!str";
  return { nil: "!!null", int: "!!int", float64: "!!float", string: "!!str" }[kind];
}

function scalar(node: ScalarNode, type: string): unknown {
  const tag = tagOf(node);
  if (type === "string") {
    if (tag !== "!!binary") return node.text;
    const bytes = decodeContent(node.text, "base64");
    return bytes === null ? undefined : fromUtf8(bytes);
  }
  const resolved = resolvePlain(node.text);
  if (type === "bool") {
    const isQuotedWord = tag === "!!str" && /^(?:true|false)$/i.test(node.text);
    return resolved.kind === "bool" && !isQuotedWord ? resolved.value : undefined;
  }
  if (tag === "!!str" || (resolved.kind !== "int" && resolved.kind !== "float64")) return undefined;
  const number = Math.trunc(Number(resolved.value));
  return Math.abs(number) <= 2 ** 63 ? number : undefined;
}

/**
 * Warns of the keys that a shape doesn't have. Butane doesn't follow aliases here, and warns of them and of empty sections.
 */
export function unusedKeys(
  shapes: Shapes,
  value: Struct,
  root: YamlNode,
  shape = "Config",
  path: KeyPath = [],
): Message[] {
  const { node, isWhole } = follow(root, path);
  if (!isWhole) return [];
  if (node.kind !== "map") {
    const text = `context tree does not match content tree at ${formatPath(path)}. Line and column reporting may be inconsistent. Unused keys may not be reported`;
    return [{ severity: "warning", path, text }];
  }
  const fields = shapes.get(shape) ?? [];
  const unused = node.entries.flatMap(([name]): Message[] => {
    const key = name.kind === "scalar" ? name.text : "";
    if (fields.some((field) => snake(field.key) === key)) return [];
    return [
      { severity: "warning", path: [...path, key], text: `unused key ${key}`, isAboutKey: true },
    ];
  });
  const below = fields.flatMap(({ key, type, isList }) => {
    if (!shapes.has(type)) return [];
    const at = [...path, snake(key)];
    if (!isList) return unusedKeys(shapes, (value[key] ?? {}) as Struct, root, type, at);
    const items = (value[key] ?? []) as Struct[];
    return items.flatMap((item, i) => unusedKeys(shapes, item, root, type, [...at, i]));
  });
  return [...unused, ...below];
}
