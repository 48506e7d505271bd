import { posix } from "node:path";
import type { NavigationElement } from "typedoc";

/** A page of Markdown in the site. */
export interface Page {
  /** Its path from the project's root. */
  readonly file: string;
  readonly title: string;
  readonly url: string;
}

const INDEX = "docs/README.md";

/**
 * The manual in the parts of its index, then the API, the design notes and the pages at the root. A page that the index
 * lacks is listed under its folder.
 *
 * @param index - the text of docs/README.md
 */
export function navigationOf(
  pages: readonly Page[],
  index: string,
  api: NavigationElement[],
): NavigationElement[] {
  const entry = ({ title, url }: Page): NavigationElement => ({ text: title, path: url });
  const partOf = partsIn(index);
  const order = [...partOf.keys()];
  const rank = ({ file }: Page): number => (partOf.has(file) ? order.indexOf(file) : order.length);
  const manual = pages
    .filter(({ file }) => file.startsWith("docs/") && file !== INDEX)
    .sort((one, other) => rank(one) - rank(other));
  const notes = pages.filter(({ file }) => file.includes("/") && !file.startsWith("docs/"));
  const grouped = (some: readonly Page[], groupOf: (page: Page) => string): NavigationElement[] =>
    [...new Set(some.map(groupOf))].flatMap((text) => {
      const children = some.filter((page) => groupOf(page) === text).map(entry);
      return text === "" ? children : [{ text, children }];
    });
  return [
    ...pages.filter(({ file }) => file === INDEX).map(entry),
    ...grouped(manual, ({ file }) => partOf.get(file) ?? posix.dirname(file)),
    { text: "API", children: api },
    { text: "Design notes", children: grouped(notes, ({ file }) => file.replace(/\/.*/, "")) },
    ...pages.filter(({ file }) => !file.includes("/")).map(entry),
  ];
}

/**
 * The part of each page that the index links to, in the index's order; "" before the first part. A page belongs to the
 * first table or list that has it. A link in a sentence counts only if there is none.
 */
function partsIn(index: string): Map<string, string> {
  const links: { file: string; part: string; isListed: boolean }[] = [];
  let part = "";
  for (const line of index.split("\n")) {
    part = /^## (.+)/.exec(line)?.[1] ?? part;
    for (const [, target = ""] of line.matchAll(/\]\(([^)#]+\.md)[^)]*\)/g))
      links.push({ file: posix.join("docs", target), part, isListed: /^[|*-] /.test(line) });
  }
  const placeOf = (file: string) => {
    const own = links.filter((link) => link.file === file);
    return own.find(({ isListed }) => isListed) ?? own[0];
  };
  const places = links.filter((link) => link === placeOf(link.file));
  return new Map(places.map((link) => [link.file, link.part]));
}
