/** Names the route of a request. A name has no id, so it stays the same from one check to the next. */
import type { Call } from "../recording/index.js";

const ID = /^\d+$|\d{3}|^[\da-f-]{16,}$/i;
const GRAPHQL_FIELD = /"query"\s*:\s*"[^{"]*\{(?:\s|\\[nrt])*(?:\w+\s*:\s*)?(\w+)/;

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/**
 * @param templates - the paths of an OpenAPI document
 * @param stored - the values that requests have stored. A part of a path that is one of them names a thing, and not a route
 */
export function routeOf(
  { method, url, body }: Pick<Call, "method" | "url" | "body">,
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
    ID.test(part) || (i > 1 && part !== "" && stored.has(decoded(part))) ? "{id}" : part,
  );
  const field = GRAPHQL_FIELD.exec(body.toString("utf8", 0, 2000))?.[1];
  return `${method} ${template ?? guessed.join("/")}${field === undefined ? "" : ` ${field}`}`;
}
