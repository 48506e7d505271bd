import { XMLParser, XMLValidator } from "fast-xml-parser";

/** An element of an XML document, without its text. Names have no namespace prefix. */
export interface Element {
  readonly name: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly children: readonly Element[];
}

const DECLARATION = "?xml";
const ATTRIBUTES = ":@";

/** Entities of a document type are never expanded: those that XML itself knows are decoded here. */
const PARSER = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: "",
  jPath: false,
  processEntities: false,
  parseTagValue: false,
  parseAttributeValue: false,
  trimValues: false,
});

const UTF8 = new TextDecoder("utf-8", { fatal: true });

const ENTITIES: ReadonlyMap<string, string> = new Map([
  ["lt", "<"],
  ["gt", ">"],
  ["amp", "&"],
  ["apos", "'"],
  ["quot", '"'],
]);

/** Everything but the characters that XML 1.0 allows. */
const ILLEGAL = /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;

/**
 * Parses a document in UTF-8 and returns its root. Returns null if Go's encoding/xml refuses it, and in a few cases more:
 * if an attribute is repeated, or if something follows the root.
 */
export function parseXml(bytes: Uint8Array): Element | null {
  try {
    const text = UTF8.decode(bytes).trimStart();
    if (ILLEGAL.test(text) || XMLValidator.validate(text) !== true) return null;
    const [first, ...rest] = elementsOf(PARSER.parse(text));
    if (first?.name !== DECLARATION) return first ?? null;
    const version = first.attributes.get("version") ?? "1.0";
    const encoding = first.attributes.get("encoding") ?? "utf-8";
    return version === "1.0" && encoding.toLowerCase() === "utf-8" ? (rest[0] ?? null) : null;
  } catch {
    // The parser throws at names like __proto__ and at deep nesting, the decoder at invalid UTF-8.
    return null;
  }
}

/** Reads the parser's output: a list of `{ NAME: children, ":@": attributes }`. */
function elementsOf(nodes: unknown): readonly Element[] {
  if (!Array.isArray(nodes)) return [];
  const elements: Element[] = [];
  for (const node of nodes) {
    const name = Object.keys(node).find((key) => key !== ATTRIBUTES);
    if (name === undefined || name.startsWith("#")) continue;
    const attributes = new Map<string, string>();
    for (const key in node[ATTRIBUTES]) {
      if (key === "xmlns" || key.startsWith("xmlns:")) continue;
      attributes.set(localName(key), decoded(String(node[ATTRIBUTES][key])));
    }
    elements.push({ name: localName(name), attributes, children: elementsOf(node[name]) });
  }
  return elements;
}

/** Removes a namespace prefix. The parser's own option for that takes a fifth of its time. */
function localName(name: string): string {
  const colon = name.indexOf(":");
  return colon < 0 || name.includes(":", colon + 1) ? name : name.slice(colon + 1);
}

/** Decodes the entities of an attribute's value. Throws at an unknown one. */
function decoded(value: string): string {
  if (value.includes("<")) throw new SyntaxError("unescaped < inside quoted string");
  if (!value.includes("&")) return value;
  return value.replace(/&([^;]*)(;?)/g, (_, name: string, end: string) => {
    const character = ENTITIES.get(name) ?? characterOf(name);
    if (character === null || end === "") throw new SyntaxError("invalid character entity");
    return character;
  });
}

function characterOf(reference: string): string | null {
  const [, decimal, hex] = /^#(?:(\d+)|x([0-9a-f]+))$/i.exec(reference) ?? [];
  if (decimal === undefined && hex === undefined) return null;
  const character = String.fromCodePoint(Number.parseInt(decimal ?? hex ?? "", hex ? 16 : 10));
  return ILLEGAL.test(character) ? null : character;
}

/** Writes an element like Go's encoding/xml. Attributes that are null are left out. */
export function writeElement(
  name: string,
  attributes: Readonly<Record<string, string | number | boolean | null>>,
  ...children: readonly string[]
): string {
  let written = "";
  for (const key in attributes) {
    if (attributes[key] !== null) written += ` ${key}="${escaped(String(attributes[key]))}"`;
  }
  return `<${name}${written}>${children.join("")}</${name}>`;
}

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ["&", "&amp;"],
  ["<", "&lt;"],
  [">", "&gt;"],
  ['"', "&#34;"],
  ["'", "&#39;"],
  ["\t", "&#x9;"],
  ["\n", "&#xA;"],
  ["\r", "&#xD;"],
]);

function escaped(text: string): string {
  return text.replace(/[&<>"'\t\n\r]/g, (character) => ESCAPES.get(character) ?? character);
}
