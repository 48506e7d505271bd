/**
 * Which exports of the package are stable. docs/reference/library.md lists them, and the build marks all others as internal.
 *
 * The marks go on the declarations in `dist`, because editors don't show a comment on a re-export, and TypeDoc ignores one
 * on the re-export of a type.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** Where an export is declared: the file, and its name there. */
interface Declaration {
  readonly file: string;
  readonly name: string;
}

/** Exports by their full name: the entry point, a space and the name, such as `orrery/core kernel.SECOND`. */
type Exports = ReadonlyMap<string, Declaration>;

/** The full names in the first column of the tables of docs/reference/library.md. Each heading names an entry point. */
export function stableNames(): Set<string> {
  const sections = readFileSync(join(ROOT, "docs/reference/library.md"), "utf8").split(/^## /m);
  const names = sections.flatMap((section) => {
    const entry = /^`(.+)`/.exec(section)?.[1];
    const cells = section.match(/^\|[^|]*/gm) ?? [];
    return [...cells.join().matchAll(/`(.+?)`/g)].map(([, name]) => `${entry} ${name}`);
  });
  return new Set(names);
}

export const RELEASED_EXPORTS = join(ROOT, "bin/build/released-exports.txt");

/** The full names of the exports of all releases. */
export function releasedNames(): Set<string> {
  return new Set(readFileSync(RELEASED_EXPORTS, "utf8").match(/^orrery.*/gm));
}

/** The entry points of package.json, each with its path below `dist` and without an extension. */
export function entryPoints(): [name: string, path: string][] {
  const { exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
    readonly exports: Readonly<Record<string, string | { readonly types: string }>>;
  };
  return Object.entries(exports).flatMap(([name, target]) =>
    typeof target === "string"
      ? []
      : [[`orrery${name.slice(1)}`, target.types.replace(/^\.\/dist\/|\.d\.ts$/g, "")]],
  );
}

/** All exports of the package, read from the sources or from the declarations in `folder`. */
export function packageExports(folder: string = ROOT): Exports {
  const known = new Map<string, Exports>();
  const all = entryPoints().flatMap(([entry, path]) =>
    [...exportsOf(join(folder, path), known)].map(
      ([name, at]) => [`${entry} ${name}`, at] as const,
    ),
  );
  return new Map(all);
}

const DECLARES =
  "(?:declare |abstract |async )*(?:class|interface|type|function\\*?|const|let|enum|\\* as) ";

/** The exports of one module by name. Members of a namespace are `namespace.member`. */
function exportsOf(module: string, known: Map<string, Exports>): Exports {
  const cached = known.get(module);
  if (cached !== undefined) return cached;
  const file = [".d.ts", ".ts", ".tsx"].map((end) => module + end).find(existsSync);
  if (file === undefined) throw new Error(`cannot find the module ${module}`);
  const text = readFileSync(file, "utf8").replace(/^\s*\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm, "");
  const from = (path: string): Exports =>
    exportsOf(join(dirname(file), path.replace(/\.js$/, "")), known);
  const found = new Map<string, Declaration>();
  for (const [, namespace, path = ""] of text.matchAll(/^export \*(?: as (\w+))? from "(.+)"/gm)) {
    for (const [name, at] of from(path)) found.set(namespace ? `${namespace}.${name}` : name, at);
  }
  for (const [, name = ""] of text.matchAll(new RegExp(`^export ${DECLARES}(\\w+)`, "gm"))) {
    found.set(name, { file, name });
  }
  // Only imports that are exported again are followed, so that most files are never read.
  const passedOn = (text.match(/^export (?:type )?\{[^}]*\};/gm) ?? []).join().split(/\W+/);
  const imported = new Map<string, Declaration>();
  const lists = text.matchAll(/^(import|export) (?:type )?\{([^}]*)\}(?: from "(\..+)")?/gm);
  for (const [, keyword, list = "", path] of lists) {
    for (const [, name = "", alias = name] of list.matchAll(/(?:type )?(\w+)(?: as (\w+))?/g)) {
      const isImport = keyword === "import";
      if (isImport && !passedOn.includes(alias)) continue;
      const declaration = (path === undefined ? imported : from(path)).get(name);
      (isImport ? imported : found).set(alias, declaration ?? { file, name });
    }
  }
  known.set(module, found);
  return found;
}

/** Adds the tag to the comment of each declaration of `name` in the text of a `.d.ts` file. Null if it has none. */
export function withInternalTag(text: string, name: string): string | null {
  // The comment of a module can stand directly before its first declaration.
  const comment = "(/\\*\\*(?:(?!\\*/|@module)[\\s\\S])*)\\*/\\n";
  const declaration = new RegExp(`^(?:${comment})?((?:export )?${DECLARES}${name}\\b)`, "gm");
  if (!declaration.test(text)) return null;
  return text.replace(declaration, (whole: string, before: string | undefined, head: string) => {
    if (before === undefined) return `/** @internal */\n${head}`;
    return before.includes("@internal") ? whole : `${before.trimEnd()}\n * @internal\n */\n${head}`;
  });
}

/**
 * Marks each export in the `.d.ts` files of `folder` as internal, unless one of its names is stable.
 *
 * @throws Error if the declaration of an export is not found
 */
export function markInternal(folder: string): void {
  const stable = stableNames();
  const exports = [...packageExports(folder)];
  const key = ({ file, name }: Declaration): string => `${file} ${name}`;
  const kept = new Set(exports.filter(([name]) => stable.has(name)).map(([, at]) => key(at)));
  const texts = new Map<string, string>();
  for (const [, at] of exports.filter(([, at]) => !kept.has(key(at)))) {
    const text = withInternalTag(texts.get(at.file) ?? readFileSync(at.file, "utf8"), at.name);
    if (text === null) {
      throw new Error(`${at.file} does not declare ${at.name}. Use export { … } from "its file".`);
    }
    texts.set(at.file, text);
  }
  for (const [file, text] of texts) writeFileSync(file, text);
}
