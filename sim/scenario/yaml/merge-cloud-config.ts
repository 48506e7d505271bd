import { type Document, isMap, isScalar, isSeq, type Node, type Pair, parseDocument } from "yaml";
import { classifyUserData } from "../../../core/models/cloudconfig/index.js";

/** Keys that name an entry of a list in a cloud-config: of units and users, and of files. */
const NAMES = ["name", "path"];

/**
 * Adds a cloud-config to a host's user data. Maps are merged, and so are units, users, drop-ins and files with the same
 * name. Everything else is replaced. A script has no keys to add to, so it is replaced as a whole.
 */
export function mergeCloudConfig(userData: string, addition: string): string {
  const isScript = [userData, addition].some((text) => classifyUserData(text) === "script");
  if (userData.trim() === "" || isScript) return addition;
  const [old, added] = [parse(userData), parse(addition)];
  if (!isMap(old.contents) || !isMap(added.contents)) return addition;
  old.contents = merge(old.contents, added.contents) as typeof old.contents;
  return `#cloud-config\n${old.toString({ lineWidth: 0 }).replace(/^#cloud-config\s*\n/, "")}`;
}

/** Reads all values as texts, so that `0644` and `off` remain as they are written. */
function parse(text: string): Document.Parsed {
  return parseDocument(text, { schema: "failsafe", uniqueKeys: false });
}

function merge(old: unknown, added: unknown): unknown {
  if (isMap(old) && isMap(added)) {
    for (const pair of added.items) {
      const known = old.items.find(({ key }) => textOf(key) === textOf(pair.key));
      if (known === undefined) old.items.push(pair as Pair<Node, Node>);
      else known.value = merge(known.value, pair.value);
    }
    return old;
  }
  if (!isSeq(old) || !isSeq(added) || !added.items.every((item) => nameOf(item) !== null)) {
    return added;
  }
  for (const item of added.items) {
    const at = old.items.findIndex((each) => nameOf(each) === nameOf(item));
    if (at < 0) old.items.push(item);
    else old.items[at] = merge(old.items[at], item);
  }
  return old;
}

function nameOf(item: unknown): string | null {
  if (!isMap(item)) return null;
  const pair = item.items.find(({ key }) => NAMES.includes(textOf(key) ?? ""));
  return pair === undefined ? null : textOf(pair.value);
}

function textOf(node: unknown): string | null {
  return isScalar(node) ? String(node.value) : null;
}
