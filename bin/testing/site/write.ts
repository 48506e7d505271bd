import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import {
  Application,
  Comment,
  type CommentDisplayPart,
  Converter,
  DefaultTheme,
  type DocumentReflection,
  JSX,
  type NavigationElement,
  type ProjectReflection,
  Renderer,
} from "typedoc";
import { navigationOf } from "./navigation.js";

// npm run docs. typedoc.json has the pages and the options. This file adds what those cannot say: titles, the navigation,
// the anchors that GitHub gives to headings, links to folders, and options in the search.

const fromRoot = (path: string): string => relative(".", path).replaceAll("\\", "/");

function fileOf(document: DocumentReflection): string {
  const path = document.project.files.getReflectionPath(document);
  if (path === undefined) throw new Error(`the page ${document.name} has no file`);
  return fromRoot(path);
}

/** TypeDoc would name a page after its file, unless it had front matter, which GitHub shows as a table. */
function titleOf(file: string): string {
  const title = /^# (.+)$/m.exec(readFileSync(file, "utf8"))?.[1];
  if (title === undefined) throw new Error(`${file} has no title`);
  return title.replaceAll("`", "");
}

class SiteTheme extends DefaultTheme {
  override buildNavigation(project: ProjectReflection): NavigationElement[] {
    const pages = (project.documents ?? [])
      .map((document) => ({
        file: fileOf(document),
        title: document.name,
        url: this.router.getFullUrl(document),
      }))
      .sort((one, other) => one.file.localeCompare(other.file, "en"));
    const api = super
      .buildNavigation(project)
      .filter(({ path }) => !pages.some(({ url }) => url === path));
    return navigationOf(pages, readFileSync("docs/README.md", "utf8"), api);
  }
}

/** The folders that pages link to, such as an example with several files. TypeDoc copies only single files. */
const folders = new Set<string>();

function withFolder(part: CommentDisplayPart, { files }: ProjectReflection): CommentDisplayPart {
  if (part.kind !== "relative-link" || part.target === undefined) return part;
  const path = files.resolvePath(part.target);
  if (path === undefined || !statSync(path, { throwIfNoEntry: false })?.isDirectory()) return part;
  folders.add(fromRoot(path));
  return { kind: "text", text: `../folders/${fromRoot(path)}/index.html` };
}

/** Copies a folder into the site, with a list of its files. */
function copyFolder(folder: string, site: string): void {
  const copy = join(site, "folders", folder);
  cpSync(folder, copy, { recursive: true });
  const items = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => !file.endsWith(".md") && statSync(join(folder, file)).isFile())
    .map((file) => JSX.createElement("li", null, JSX.createElement("a", { href: file }, file)));
  const list = JSX.renderElement(JSX.createElement("ul", null, items));
  writeFileSync(
    join(copy, "index.html"),
    `<!doctype html><meta charset="utf-8"><title>${folder}</title><h1>${folder}</h1>${list}`,
  );
}

/** What this file uses of markdown-it, whose types are not installed. */
interface MarkdownToken {
  readonly type: string;
  readonly content: string;
  children: MarkdownToken[] | null;
}

interface ParserState {
  readonly tokens: readonly MarkdownToken[];
  readonly Token: new (type: string, tag: string, nesting: 0) => MarkdownToken;
}

const app = await Application.bootstrap({
  theme: "site",
  markdownItLoader: (parser) => {
    // As on GitHub, `manage.py` in plain text is no address.
    parser.linkify.set({ fuzzyLink: false, fuzzyEmail: false });
    // TypeDoc makes a heading's anchor from its text alone, so code in a heading has to be text within a tag.
    parser.core.ruler.push("code-in-headings", ({ tokens, Token }: ParserState) => {
      const token = (type: string, content: string) =>
        Object.assign(new Token(type, "", 0), { content });
      for (const [i, inline] of tokens.entries()) {
        if (tokens[i - 1]?.type !== "heading_open") continue;
        inline.children = (inline.children ?? []).flatMap((child) =>
          child.type === "code_inline"
            ? [
                token("html_inline", "<code>"),
                token("text", child.content),
                token("html_inline", "</code>"),
              ]
            : [child],
        );
      }
    });
  },
});
app.renderer.defineTheme("site", SiteTheme);
app.converter.on(Converter.EVENT_CREATE_DOCUMENT, (_, document) => {
  document.name = titleOf(fileOf(document));
  document.content = document.content.map((part) => withFolder(part, document.project));
});
// The index splits words at dashes. So each page also lists its options without them, as search.js asks for them.
app.renderer.on(
  Renderer.EVENT_PREPARE_INDEX,
  ({ searchResults, searchFields, searchFieldWeights }) => {
    searchFieldWeights.options = 10;
    for (const [i, result] of searchResults.entries()) {
      if (!result.isDocument()) continue;
      const options = Comment.combineDisplayParts(result.content).match(/--[a-z][a-z0-9-]*/g) ?? [];
      const words = options.map((option) => `option${option.replaceAll("-", "")}`);
      Object.assign(searchFields[i] ?? {}, { options: words.join(" ") });
    }
  },
);
const project = await app.convert();
if (project !== undefined) {
  app.validate(project);
  await app.generateOutputs(project);
  for (const folder of folders) copyFolder(folder, app.options.getValue("out"));
}
if (project === undefined || app.logger.hasErrors()) process.exitCode = 1;
