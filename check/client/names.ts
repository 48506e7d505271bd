/** Finds the values of names such as `{token}` in replies, and puts them into requests. */

import { parseJson } from "../../core/kernel/index.js";
import { isFormWithBrackets, type Reply, splitRequest, typeOf } from "./protocols.js";

/** The value of a name, if it has one. */
export type Names = (name: string) => string | undefined;

const NAME = /\{([A-Za-z_@$][\w.-]*)\}/g;
/** In GraphQL, braces after a field or its arguments select fields. */
const GRAPHQL_SELECTION = /(?:"query"\s*:|\bquery=|^query|^mutation)(?:.*[\w)])?[\s"+]*$/s;
const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"' };

/** A field of JSON, else a header, else an input of a form. `reply` is the whole body. */
export function valueIn(reply: Reply, name: string): string | undefined {
  const body = reply.body.trim();
  if (name === "reply") return body.replace(/^"([^"]*)"$/, "$1") || undefined;
  const header = reply.headers?.[name.toLowerCase()];
  return fieldIn(body, name) ?? (typeof header === "string" ? header : inputIn(body, name));
}

/** The field nearest to the top, so that the `id` of a note wins over that of its author. */
function fieldIn(body: string, name: string): string | undefined {
  // Numbers are read as text, because an id of 64 bits would be rounded.
  const quote = (token: string): string => (token.startsWith('"') ? token : `"${token}"`);
  const reply = parseJson(body.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, quote));
  const queue: [path: string, value: unknown][] = [[".reply", reply]];
  for (const [path, value] of queue) {
    if (typeof value === "string" && path.endsWith(`.${name}`)) return value;
    if (typeof value !== "object" || value === null) continue;
    for (const [key, each] of Object.entries(value)) queue.push([`${path}.${key}`, each]);
  }
  return undefined;
}

function inputIn(html: string, name: string): string | undefined {
  for (const [tag] of html.matchAll(/<(?:input|meta)\s[^<>]*>/gi)) {
    const pairs = [...tag.matchAll(/\s([\w-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]+))/g)];
    const attributes = new Map(
      pairs.map(([, key, ...value]) => [key?.toLowerCase(), value.join("")]),
    );
    const value = attributes.get("value") ?? attributes.get("content");
    if (attributes.get("name") !== name || value === undefined) continue;
    return value.replace(
      /&(?:#(\d+|x[\da-fA-F]+)|(amp|lt|gt|quot));/g,
      (_, code, word) => ENTITIES[word] ?? String.fromCharCode(Number(`0${code}`)),
    );
  }
  return undefined;
}

const isSelection = (text: string, at: number): boolean =>
  GRAPHQL_SELECTION.test(text.slice(0, at));

export const namesIn = (text: string): string[] =>
  [...text.matchAll(NAME)]
    .filter(({ index }) => !isSelection(text, index))
    .map(([word]) => word.slice(1, -1));

function fill(text: string, names: Names, encode: (value: string, at: number) => string): string {
  return text.replace(NAME, (word, name: string, at: number) => {
    const value = isSelection(text, at) ? undefined : names(name);
    return value === undefined ? word : encode(value, at);
  });
}

/** The buffer replaces lone surrogates, at which the encoding would throw. */
export const inUrl = (value: string): string => encodeURIComponent(Buffer.from(value).toString());

export const fillHeader = (header: string, names: Names): string =>
  fill(header, names, (value) => value.replace(/[^ -~]+/g, inUrl));

/** A name at the beginning is a URL, which may be relative to `base`. Its host is dropped, because each server is asked. */
export function fillPath(path: string, names: Names, base = "/"): string {
  return fill(path, names, (value, at) => {
    if (at > 0) return inUrl(value).replaceAll("%2F", "/");
    const url = value.replace(/^(?:https?:)?\/\/[^/]*/, "");
    if (!URL.canParse(url, `http://localhost${base}`)) return `/${inUrl(value)}`;
    const { pathname, search } = new URL(url, `http://localhost${base}`);
    return pathname.replace(/^\/?/, "/") + search;
  });
}

/** Fills the path and the body, each in its own encoding. A command of Redis stays as it is. */
export function fillRequest(line: string, names: Names): string {
  const parts = splitRequest(line);
  if (parts === null) return line;
  const type = typeOf(parts.body);
  const body = fill(parts.body, names, (value) => {
    if (type === "application/json") return JSON.stringify(value).slice(1, -1);
    return type === "text/plain" && !isFormWithBrackets(parts.body) ? value : inUrl(value);
  });
  return `${parts.method} ${fillPath(parts.path, names)} ${body}`;
}
