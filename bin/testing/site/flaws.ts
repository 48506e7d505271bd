import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { inflateSync } from "node:zlib";
import { type DefaultTreeAdapterTypes, parse } from "parse5";
import type { NavigationElement } from "typedoc";

type Node = DefaultTreeAdapterTypes.Node;
type Element = DefaultTreeAdapterTypes.Element;

/** A site as it was written. Paths begin in its folder. */
export interface Site {
  readonly files: ReadonlySet<string>;
  /** The elements of each page, in the order of its text. */
  readonly pages: ReadonlyMap<string, readonly Element[]>;
  /** The targets of the navigation, which a script draws. */
  readonly navigation: readonly string[];
}

export function readSite(folder: string): Site {
  const read = (file: string): string => readFileSync(join(folder, file), "utf8");
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => statSync(join(folder, file)).isFile())
    .map((file) => file.replaceAll("\\", "/"));
  const [, packed = ""] = read("assets/navigation.js").split('"');
  const targetsOf = ({ path, children = [] }: NavigationElement): string[] => [
    ...(path === undefined ? [] : [path]),
    ...children.flatMap(targetsOf),
  ];
  const entries: NavigationElement[] = JSON.parse(
    inflateSync(Buffer.from(packed, "base64")).toString(),
  );
  return {
    files: new Set(files),
    pages: new Map(
      files.filter((file) => file.endsWith(".html")).map((file) => [file, elementsOf(read(file))]),
    ),
    navigation: entries.flatMap(targetsOf),
  };
}

export function elementsOf(html: string): Element[] {
  const elements: Element[] = [];
  const visit = (node: Node): void => {
    if ("tagName" in node) elements.push(node);
    if ("childNodes" in node) node.childNodes.forEach(visit);
  };
  visit(parse(html));
  return elements;
}

const attribute = ({ attrs }: Element, wanted: string): string | undefined =>
  attrs.find(({ name }) => name === wanted)?.value;

/** Links and pictures that lead to no file or no anchor of the site. Links to other sites are not followed. */
export function deadLinks({ files, pages, navigation }: Site): string[] {
  const anchors = new Map(
    [...pages].map(([file, elements]) => [file, new Set(elements.map((e) => attribute(e, "id")))]),
  );
  const isDead = (from: string, link: string): boolean => {
    if (/^[a-z]+:/.test(link)) return false;
    const [path = "", anchor = ""] = link.split("#").map(decodeURIComponent);
    const file =
      path === "" ? from : posix.join(posix.dirname(from), path.replace(/\/$/, "/index.html"));
    // A page that TypeDoc has only copied would show as its source.
    if (!files.has(file) || file.endsWith(".md")) return true;
    return anchor !== "" && anchors.get(file)?.has(anchor) === false;
  };
  const inPages = [...pages].flatMap(([file, elements]) =>
    elements
      .flatMap((element) => attribute(element, "href") ?? attribute(element, "src") ?? [])
      .filter((link) => isDead(file, link))
      .map((link) => `${file}: dead link ${link}`),
  );
  const inNavigation = navigation.filter((link) => isDead("index.html", link));
  return [...new Set(inPages), ...inNavigation.map((link) => `navigation: dead link ${link}`)];
}

/** The pages of Markdown that the navigation lacks. */
export function unlistedPages({ pages, navigation }: Site): string[] {
  return [...pages.keys()]
    .filter((file) => file.startsWith("documents/") && !navigation.includes(file))
    .map((file) => `${file}: not in the navigation`);
}
