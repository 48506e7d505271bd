/** Names the route of a request. A name has no id, so it stays the same from one check to the next. */

import { decodedPart } from "../../../../core/text/words/index.js";
import type { Call } from "../recording/index.js";

const ID = /^\d+$|\d{3}|^[\da-f-]{16,}$/i;
const GRAPHQL_FIELD = /"query"\s*:\s*"[^{"]*\{(?:\s|\\[nrt])*(?:\w+\s*:\s*)?(\w+)/;

/** The fields of a body by which an application chooses its handler. In a query, any field may do that. */
const DISPATCHING = /^_?(?:action|method|cmd|command|op|operation|do|task|intent|controller)$/i;
const SECRET = /pass|token|secret|key|auth|csrf|nonce/i;
const WORD = /^[a-z][a-z_./:-]{0,59}$/i;

type Request = Pick<Call, "method" | "url" | "body">;

/**
 * @param templates - the paths of an OpenAPI document
 * @param stored - the values that requests have stored. A part of a path that is one of them names a thing, and not a route
 */
export function routeOf(
  { method, url, body }: Request,
  templates: readonly string[],
  stored: ReadonlySet<string>,
): string {
  const parts = url.replace(/\?.*/s, "").split("/");
  const fits = (template: readonly string[]): boolean =>
    template.length === parts.length &&
    template.every((part, i) => part === parts[i] || (part.includes("{") && parts[i] !== ""));
  const [template] = templates
    .filter((each) => fits(each.split("/")))
    .sort((a, b) => a.split("{").length - b.split("{").length);
  const guessed = parts.map((part, i) =>
    ID.test(part) || (i > 1 && part !== "" && stored.has(decodedPart(part))) ? "{id}" : part,
  );
  const field = GRAPHQL_FIELD.exec(body.toString("utf8", 0, 2000))?.[1];
  return `${method} ${template ?? guessed.join("/")}${field === undefined ? "" : ` ${field}`}`;
}

/** As `name=value`, the fields of a request that may choose its handler. */
function selectorsOf({ url, body }: Request, stored: ReadonlySet<string>): string[] {
  const text = body.toString("utf8", 0, 2000);
  const ofBody = /^\s*\{/.test(text)
    ? [...text.matchAll(/"(\w+)"\s*:\s*"([^"]*)"/g)].map(
        ([, name = "", value = ""]) => [name, value] as const,
      )
    : [...new URLSearchParams(text)];
  return [
    ...[...new URLSearchParams(/\?(.*)/s.exec(url)?.[1])].filter(
      ([name, value]) => DISPATCHING.test(name) || !stored.has(value),
    ),
    ...ofBody.filter(([name]) => DISPATCHING.test(name)),
  ]
    .filter(([name, value]) => WORD.test(value) && /^\w+$/.test(name) && !SECRET.test(name))
    .map(([name, value]) => `${name}=${value}`);
}

/**
 * Names the route of each request. Many applications have one path for all, so a field becomes a part of the name if the requests to
 * one path have different words in it, as in `POST /?action=book`.
 */
export function routesOfCalls(
  calls: readonly Request[],
  templates: readonly string[],
  stored: ReadonlySet<string>,
): string[] {
  const all = calls.map((call) => ({
    path: routeOf(call, templates, stored),
    // The words of a GET are mostly those of a search.
    selectors: selectorsOf(call, stored).filter(
      (each) => call.method !== "GET" || DISPATCHING.test(nameOf(each)),
    ),
  }));
  const words = new Map<string, Set<string>>();
  for (const { path, selectors } of all)
    for (const each of selectors) {
      const key = `${path} ${nameOf(each)}`;
      words.set(key, (words.get(key) ?? new Set()).add(each));
    }
  return all.map(({ path, selectors }) => {
    const telling = selectors.filter(
      (each) => (words.get(`${path} ${nameOf(each)}`)?.size ?? 0) > 1,
    );
    return telling.length === 0 ? path : `${path}?${telling.join("&")}`;
  });
}

const nameOf = (selector: string): string => selector.replace(/=.*/s, "");
