import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import {
  entryPoints,
  markInternal,
  packageExports,
  releasedNames,
  stableNames,
} from "./public-api.js";

const root = fileURLToPath(new URL("../..", import.meta.url));
const read = (file: string): string => readFileSync(join(root, file), "utf8");
const exported = packageExports();
const released = releasedNames();
const stable = stableNames();

test("every name in docs/reference/library.md is exported by its entry point", () => {
  expect(stable).toContain("orrery cluster");
  expect([...stable].filter((name) => !exported.has(name))).toEqual([]);
});

test("no export of a release is lost", () => {
  expect(released).toContain("orrery/core cluster.tryFleet");
  expect([...released].filter((name) => !exported.has(name))).toEqual([]);
});

test("a new export is meant", () => {
  const added = [...exported.keys()].filter((name) => !released.has(name) && !stable.has(name));
  expect(added, 'see "New exports" in CONTRIBUTING.md').toEqual([]);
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

test("the examples of the manual and of the entry points use only stable exports", () => {
  const pages = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" }).filter(
    (name) => name.endsWith(".md"),
  );
  const files = [
    "README.md",
    ...pages.map((name) => `docs/${name}`),
    ...entryPoints().map(([, path]) => `${path}.ts`),
  ];
  const used = files.flatMap((file) => namesUsedIn(read(file)));
  expect(used).toContain("orrery/core kernel.stepInPlace");
  const unstable = used.filter((name) => !stable.has(name));
  expect(unstable, "add a row for each to docs/reference/library.md").toEqual([]);
});

test("the build marks every export that docs/reference/library.md doesn't list as internal", () => {
  const folder = mkdtempSync(join(tmpdir(), "orrery-types-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = {
    ...Object.fromEntries(entryPoints().map(([, path]) => [path, ""])),
    "core/index":
      '/** @module */\nexport * as other from "./time.js";\nexport * as kernel from "./time.js";',
    "core/time": "export declare const SECOND = 1;\nexport declare const SECONDS = 2;\n",
    "check/sim-exports": 'export * from "../sim/index.js";',
    "sim/index": [
      'import { long } from "./run.js";',
      'export { judge, judge as oldName, type Brief } from "./run.js";',
      "export { long };",
    ].join("\n"),
    "sim/run": [
      "/** Stable. */\nexport declare function judge(): void;",
      "/** One line. */\nexport interface Brief {\n}",
      "/**\n * Two\n * lines.\n */\nexport declare function long(): void;",
      "export declare function long(overload: 1): void;",
    ].join("\n"),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, `${path}.d.ts`), text);
  }
  // A build without types finds the marks of the last one.
  markInternal(folder);
  markInternal(folder);
  const marked = (path: string): string => readFileSync(join(folder, `${path}.d.ts`), "utf8");
  expect(marked("core/index")).toBe(
    '/** @module */\n/** @internal */\nexport * as other from "./time.js";\nexport * as kernel from "./time.js";',
  );
  expect(marked("core/time")).toBe(
    "export declare const SECOND = 1;\n/** @internal */\nexport declare const SECONDS = 2;\n",
  );
  expect(marked("sim/run")).toBe(
    [
      "/** Stable. */\nexport declare function judge(): void;",
      "/** One line.\n * @internal\n */\nexport interface Brief {\n}",
      "/**\n * Two\n * lines.\n * @internal\n */\nexport declare function long(): void;",
      "/** @internal */\nexport declare function long(overload: 1): void;",
    ].join("\n"),
  );
});
