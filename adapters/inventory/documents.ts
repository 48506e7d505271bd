import { loadAll } from "js-yaml";
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  parseAllDocuments,
  type YAMLError,
} from "yaml";
import { lineBeyondDepth } from "../../core/models/cloudconfig/index.js";
import { Field, isObject, type Path } from "./field.js";
import { refuseInvisible } from "./invisible.js";
import { offsetOf, startsOfValues } from "./json.js";
import { findJsonMistake } from "./json-mistake.js";
import { type Place, type Problems, placeOf, quoted, START } from "./problems.js";

/** Reads JSON or YAML, with any number of documents. Null if the text is neither. */
export function readDocuments(text: string, problems: Problems): Field[] | null {
  const documents = /^\s*[[{]/.test(text) ? readJson(text, problems) : readYaml(text, problems);
  const values = (): unknown => documents?.map(({ value }) => value);
  return refuseInvisible(text, values, problems) ? null : documents;
}

function readJson(text: string, problems: Problems): Field[] | null {
  try {
    return [jsonField(text, 0, JSON.parse(text), problems)];
  } catch {
    // Several values, or none.
  }
  try {
    const starts = startsOfValues(text);
    return starts.map((start, i) => {
      return jsonField(text, start, JSON.parse(text.slice(start, starts[i + 1])), problems);
    });
  } catch {
    const { offset, found, expected } = findJsonMistake(text);
    const advice = "Save the output of the command again, without changes.";
    problems.refuse(placeOf(text, offset), "E_INVENTORY_FORMAT", found, expected, advice);
    return null;
  }
}

function jsonField(text: string, start: number, value: unknown, problems: Problems): Field {
  const find = (path: Path): Place => placeOf(text, offsetOf(text, skipSpace(text, start), path))();
  return new Field({ problems, find }, value);
}

const skipSpace = (text: string, at: number): number => {
  const found = text.slice(at, at + 1_000).search(/\S/);
  return found < 0 ? at : at + found;
};

/** Largest YAML text that is read whole, in characters: the parser that keeps places needs 100 times as much memory as that of JSON. */
export const YAML_MAX = 32_000_000;
const DEPTH_MAX = 100;

function readYaml(text: string, problems: Problems): Field[] | null {
  if (text.length > YAML_MAX) {
    const found = `${Math.round(text.length / 1e6)} MB of YAML`;
    const expected = `at most ${YAML_MAX / 1e6} MB`;
    problems.refuse(START, "E_FILE_TOO_LARGE", found, expected, "Save it as JSON: -o json.");
    return null;
  }
  const finderOf = yamlFinder(text);
  const plain = plainDocuments(text);
  if (plain !== null)
    return plain.map((value, i) => new Field({ problems, find: finderOf(i) }, value));
  const deep = lineBeyondDepth(text, DEPTH_MAX);
  const documents = deep === null ? parse(text) : null;
  if (documents === null) {
    const spot = () => ({ line: deep ?? 1, column: 1 });
    const found = "lists or maps that are nested too deeply";
    problems.refuse(spot, "E_YAML_SYNTAX", found, `at most ${DEPTH_MAX} levels`, "Flatten them.");
    return null;
  }
  const errors = documents.flatMap((document) => document.errors);
  if (errors.length > 0) {
    refuseYaml(text, errors[0], problems);
    return null;
  }
  const budget = { left: ALIASED_MAX };
  return documents.map(({ contents }, i) => {
    return new Field(
      { problems, find: finderOf(i) },
      plainValue(contents, { text, problems, anchors: new Map(), values: 0, budget }, 0),
    );
  });
}

/**
 * The values of YAML as programs write it; null if it has a mistake, an alias, a merge, a tag or a key twice. This parser is many times
 * faster than the other, but keeps no places.
 */
function plainDocuments(text: string): unknown[] | null {
  if (/<<\s*:/.test(text)) return null;
  try {
    return loadAll(text, { maxAliases: 0, maxDepth: DEPTH_MAX });
  } catch {
    return null;
  }
}

/** Parses the text again if a place is needed, because the trees of all files of a folder would not fit in memory. */
export function yamlFinder(text: string): (document: number) => (path: Path) => Place {
  let documents: readonly Document.Parsed[] | null = null;
  return (i) => (path) => {
    documents ??= parse(text);
    return placeOf(text, offsetOfNode(documents?.[i]?.contents ?? null, path))();
  };
}

/** The messages of the parser quote the text, which may hold secrets, so only its codes are used. */
function refuseYaml(text: string, error: YAMLError | undefined, problems: Problems): void {
  // Text from web pages has spaces that YAML doesn't know, and the parser complains about something else.
  const space = text.search(/:\u00a0/);
  const offset = space >= 0 ? space + 1 : (error?.pos[0] ?? 0);
  const isTab = /^ *\t/.test(text.slice(text.lastIndexOf("\n", offset) + 1, offset + 1));
  const mistake = isTab ? "tab as indent" : (error?.code.toLowerCase().replaceAll("_", " ") ?? "");
  const found = space >= 0 ? "a no-break space" : `a mistake in the syntax (${mistake})`;
  const advice = "Save the output of the command again, without changes.";
  problems.refuse(placeOf(text, offset), "E_YAML_SYNTAX", found, "YAML", advice);
}

/** Null if the text is nested so deeply that the parser, which is recursive, gives up. */
function parse(text: string): readonly Document.Parsed[] | null {
  try {
    // These options avoid quadratic time in the library.
    const documents = parseAllDocuments(text, { uniqueKeys: false, prettyErrors: false });
    return "empty" in documents ? [] : documents;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Most values that the aliases of a file stand for. A few lines of nested aliases can stand for billions. */
const ALIASED_MAX = 1_000_000;

/** The state of turning one document into plain values. */
interface Conversion {
  readonly text: string;
  readonly problems: Problems;
  readonly anchors: Map<string, { readonly value: unknown; readonly size: number }>;
  readonly budget: { left: number };
  /** How many there are so far, with those of aliases. */
  values: number;
}

function plainValue(node: unknown, within: Conversion, depth: number): unknown {
  if (isAlias(node)) {
    const { size = 0, value = null } = within.anchors.get(node.source) ?? {};
    within.values += size;
    within.budget.left -= size;
    if (size > 0 && within.budget.left >= 0) return value;
    const [found, expected] =
      size === 0
        ? ["an alias without an anchor", "its anchor above it"]
        : ["aliases of too many values", `at most ${ALIASED_MAX}`];
    within.problems.refuse(
      placeOf(within.text, node.range?.[0] ?? 0),
      "E_YAML_ALIASES",
      found,
      expected,
      "Write the value itself.",
    );
    return null;
  }
  const before = within.values++;
  const value = contentOf(node, within, depth);
  if (isNode(node) && node.anchor)
    within.anchors.set(node.anchor, { value, size: within.values - before });
  return value;
}

function contentOf(node: unknown, within: Conversion, depth: number): unknown {
  if (isScalar(node)) return node.value;
  if (depth > DEPTH_MAX) return null;
  if (isSeq(node)) return node.items.map((item) => plainValue(item, within, depth + 1));
  if (!isMap(node)) return null;
  const pairs = node.items.map(
    (pair) => [keyOf(pair.key), plainValue(pair.value, within, depth + 1)] as const,
  );
  const map = Object.fromEntries(pairs);
  if (Object.keys(map).length < pairs.length)
    warnOfTwin(
      node.items.map(({ key }) => key),
      within,
    );
  if (!Object.hasOwn(map, "<<")) return map;
  // Its own keys override merged ones, and an earlier map a later one.
  const { "<<": merged, ...own } = map;
  const maps = [...[merged].flat().filter(isObject).reverse(), own];
  return Object.fromEntries(maps.flatMap((each) => Object.entries(each)));
}

/** A group that is written twice loses its first hosts, in Ansible too. */
function warnOfTwin(keys: readonly unknown[], { problems, text }: Conversion): void {
  const seen = new Set<string>();
  const twin = keys.find((key) => seen.size === seen.add(keyOf(key)).size);
  const spot = placeOf(text, isNode(twin) ? (twin.range?.[0] ?? 0) : 0);
  problems.warn(
    spot,
    "E_INVENTORY_DUPLICATE",
    `a second key ${quoted(keyOf(twin))}`,
    "each key once",
    "Only the last one counts.",
  );
}

const keyOf = (key: unknown): string => (isScalar(key) ? String(key.value) : "");

function offsetOfNode(root: Node | null, path: Path): number {
  let node: unknown = root;
  let offset = root?.range?.[0] ?? 0;
  for (const step of path) {
    if (isMap(node)) node = node.items.find(({ key }) => keyOf(key) === step)?.value;
    else if (isSeq(node) && typeof step === "number") node = node.items[step];
    else break;
    if (!isScalar(node) && !isMap(node) && !isSeq(node)) break;
    offset = node.range?.[0] ?? offset;
  }
  return offset;
}
