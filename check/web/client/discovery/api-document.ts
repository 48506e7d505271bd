/** Reads an OpenAPI document, together with the files that its references name. */
import { posix } from "node:path";
import { parseDocument } from "yaml";
import { decodedPart } from "../../../../core/text/words/index.js";

/** Gives the text at a place that is relative to the document's folder; undefined if there is none. */
type Load = (place: string) => Promise<string | undefined>;

/** The key under which the document gets the other files. */
const FILES = "x-files";
const FILES_MAX = 2_000;
/** The parser counts what aliases expand to, so this still refuses a text that would fill the memory. */
const ALIASES_MAX = 100_000;

/**
 * YAML with a mistake still gives a document, which may lack a part. So the first mistake comes with it.
 *
 * @throws if it is neither JSON nor YAML
 */
export function parseApi(given: string): { document: unknown; mistake?: string | undefined } {
  const text = given.replace(/^\ufeff/, "");
  if (/^\s*\{\s*"/.test(text)) return { document: JSON.parse(text) };
  const yaml = parseDocument(text, { logLevel: "silent", merge: true });
  const mistake = yaml.errors[0]?.message.replace(/:?\n.*/s, "");
  return { document: yaml.toJS({ maxAliasCount: ALIASES_MAX }), mistake };
}

/** Each object with a reference, once. Aliases of YAML can form cycles. */
function referencesIn(root: unknown): { $ref: string }[] {
  const all = new Set<object>([Object(root)]);
  for (const node of all)
    for (const each of Object.values(node))
      if (typeof each === "object" && each !== null) all.add(each);
  return [...all].filter((node): node is { $ref: string } => typeof Object(node).$ref === "string");
}

/**
 * Moves the other files into the document, so that all references stay within it.
 *
 * @param name - of the document's own file, to which the others may refer
 * @returns the files that could not be read
 */
export async function bundle(document: unknown, name: string, load: Load): Promise<string[]> {
  const files: unknown[] = [];
  const pointers = new Map([[name, "#"]]);
  const queue = [{ place: name, root: document }];
  const unread = new Set<string>();
  for (const { place, root } of queue)
    for (const node of referencesIn(root)) {
      const [file = "", fragment = ""] = node.$ref.split("#");
      const isRemote = /^(?:\w+:|\/)/.test(file);
      const to =
        file === "" ? place : isRemote ? file : posix.join(posix.dirname(place), decodedPart(file));
      if (!pointers.has(to) && !unread.has(to)) {
        const content = isRemote || files.length >= FILES_MAX ? undefined : parsed(await load(to));
        if (content === undefined) unread.add(to);
        else {
          pointers.set(to, `#/${FILES}/${files.push(content) - 1}`);
          queue.push({ place: to, root: content });
        }
      }
      if (pointers.has(to)) node.$ref = pointers.get(to) + fragment;
    }
  if (files.length > 0) Object(document)[FILES] = files;
  return [...unread];
}

/** The caller names a file that gives nothing. */
function parsed(text: string | undefined): unknown {
  try {
    const { document, mistake } = parseApi(text ?? "");
    return mistake === undefined ? (document ?? undefined) : undefined;
  } catch {
    return undefined;
  }
}
