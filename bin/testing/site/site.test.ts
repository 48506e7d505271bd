import { expect, test } from "vitest";
import { deadLinks, elementsOf, type Site, unlistedPages } from "./flaws.js";
import { navigationOf } from "./navigation.js";

const siteOf = (pages: Record<string, string>, navigation: string[] = []): Site => ({
  files: new Set([...Object.keys(pages), "media/copied.md"]),
  pages: new Map(Object.entries(pages).map(([file, html]) => [file, elementsOf(html)])),
  navigation,
});

test("a link is dead without its file or its anchor", () => {
  const alive = ["#here", "../", "../index.html#top", "https://example.com/#x"];
  const dead = ["#top", "../index.html#here", "gone.html", "../media/copied.md"];
  const links = [...alive, ...dead].map((link) => `<a href="${link}"></a>`).join("");
  const pages = {
    "index.html": '<p id="top"><img src="gone.svg">',
    "documents/a.html": `<p id="here">${links}`,
  };
  expect(deadLinks(siteOf(pages, ["documents/a.html", "documents/b.html"]))).toEqual([
    "index.html: dead link gone.svg",
    ...dead.map((link) => `documents/a.html: dead link ${link}`),
    "navigation: dead link documents/b.html",
  ]);
});

test("a page must be in the navigation", () => {
  const site = siteOf({ "documents/a.html": "", "documents/b.html": "" }, ["documents/a.html"]);
  expect(unlistedPages(site)).toEqual(["documents/b.html: not in the navigation"]);
});

test("the navigation follows the index, and keeps a page that the index lacks", () => {
  const files = ["docs/README.md", "docs/a.md", "docs/b.md", "docs/x/c.md", "sim/quiet/README.md"];
  const pages = files.map((file) => ({ file, title: file, url: file }));
  const index = "## Try\nSee [A](a.md).\n## Guides\n| **[B](b.md)** |\n| [A](a.md#top) |";
  const entry = (file: string) => ({ text: file, path: file });
  expect(navigationOf(pages, index, [])).toEqual([
    entry("docs/README.md"),
    { text: "Guides", children: [entry("docs/b.md"), entry("docs/a.md")] },
    { text: "docs/x", children: [entry("docs/x/c.md")] },
    { text: "API", children: [] },
    { text: "Design notes", children: [{ text: "sim", children: [entry("sim/quiet/README.md")] }] },
  ]);
});
