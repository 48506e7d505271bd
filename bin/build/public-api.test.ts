import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const read = (file: string): string => readFileSync(join(root, file), "utf8");

/** Each entry point of the package, with its source. */
const entryPoints = Object.entries<{ types?: string }>(
  JSON.parse(read("package.json")).exports,
).flatMap(([name, { types: built }]) =>
  built === undefined
    ? []
    : [[`orrery${name.slice(1)}`, built.replace(/^\.\/dist\/(.*)\.d\.ts$/, "$1.ts")] as const],
);

/** The names that a file of re-exports offers. The members of a namespace are `namespace.member`. */
function exportsOf(file: string): string[] {
  const statements = read(file).match(/^export [^;]*;/gm) ?? [];
  return statements.flatMap((statement) => {
    const [, namespace, path = ""] = /^export \* as (\w+) from "(.+)\.js"/.exec(statement) ?? [];
    if (namespace !== undefined) {
      const members = exportsOf(join(dirname(file), `${path}.ts`));
      return [namespace, ...members.map((member) => `${namespace}.${member}`)];
    }
    const list = /^export (?:type )?\{([^}]*)\}/.exec(statement)?.[1];
    return list?.match(/\w+(?=\s*(?:,|$))/g) ?? [statement];
  });
}

/** The names in the manual's lists, each after its entry point, such as `orrery/core kernel.SECOND`. */
const documented = read("docs/reference/library.md")
  .split(/^## /m)
  .flatMap((section) => {
    const entry = /^`(.+)`/.exec(section)?.[1];
    const items = section.match(/^- .*/gm) ?? [];
    return [...items.join().matchAll(/`(.+?)`/g)].map(([, name]) => `${entry} ${name}`);
  });

test("the package exports what docs/reference/library.md lists, and nothing else", () => {
  const exported = entryPoints.flatMap(([entry, file]) =>
    exportsOf(file).map((name) => `${entry} ${name}`),
  );
  expect(exported).toContain("orrery cluster");
  expect(exported.sort()).toEqual([...documented].sort());
});

/** Full names of the exports that a text imports, and of the members that it uses of imported namespaces. */
function namesUsedIn(text: string): string[] {
  const imports = [...text.matchAll(/import (?:type )?\{([^}]*)\} from "(orrery[^"]*)"/g)];
  return imports.flatMap(([, list = "", entry]) =>
    [...list.matchAll(/(?:type )?(\w+)(?: as \w+)?/g)].flatMap(([, name]) => {
      const members = entry === "orrery/core" ? text.match(RegExp(`\\b${name}\\.\\w+`, "g")) : [];
      return [name, ...(members ?? [])].map((used) => `${entry} ${used}`);
    }),
  );
}

test("the examples of the manual and of the entry points use only those exports", () => {
  const pages = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" }).filter(
    (name) => name.endsWith(".md"),
  );
  const files = [
    "README.md",
    ...pages.map((name) => `docs/${name}`),
    ...entryPoints.map(([, file]) => file),
  ];
  const used = files.flatMap((file) => namesUsedIn(read(file)));
  expect(used).toContain("orrery/core kernel.stepInPlace");
  expect(used.filter((name) => !documented.includes(name))).toEqual([]);
});
