import { mkdirSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { pruneDeclarations } from "./declarations.js";

const { folder, at, file } = scratch();

test("only the declarations that an entry point reaches are kept", () => {
  for (const name of ["used", "unused"]) mkdirSync(at(name));
  const entry = file("index.d.ts", 'export type { A } from "./used/a.js";');
  file("used/a.d.ts", 'export type A = import("../b.js").B;');
  file("b.d.ts", 'import "./index.js"; export type B = 1;');
  file("unused/c.d.ts", 'import "../b.js";');
  file("index.js", "");
  pruneDeclarations(folder, [entry]);
  expect(readdirSync(folder, { recursive: true }).sort()).toEqual([
    "b.d.ts",
    "index.d.ts",
    "index.js",
    "used",
    "used/a.d.ts",
  ]);
});
